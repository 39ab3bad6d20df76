//go:build dst

package protocols

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/simnet"
	"github.com/google/go-cmp/cmp"
)

type written []byte

func (w written) Peek(limit int) []byte { return w[:min(limit, len(w))] }

// labelWrites appends the labels of the messages on the connection that the host "c" dials.
func labelWrites(w *dst.World, labels *[]string) (stop func()) {
	namer := protocol.Namer{Plaintexts: protocol.NewPlaintexts(w.Net().World())}
	network, hosts := w.Net(), map[int64]string{}
	tap := network.StreamTap
	network.StreamTap = func(e simnet.StreamEvent) {
		if tap != nil {
			tap(e)
		}
		if e.Verb == simnet.StreamOpened {
			hosts[e.Stream] = e.Host
		}
		if e.Verb == simnet.StreamWritten {
			for _, l := range namer.Name(hosts[e.Stream] == "c", len(e.Payload), written(e.Payload)) {
				if !l.Continued {
					*labels = append(*labels, string(l.Role)+" "+l.Text)
				}
			}
		}
	}
	return namer.Plaintexts.Close
}

func TestLabelsInTLS(t *testing.T) {
	for name, http2 := range map[string]bool{"HTTP1": false, "HTTP2": true} {
		t.Run(name, func(t *testing.T) {
			var runs [][]string // without and with a tap
			record(t, func(w *dst.World) {
				var labels []string
				defer labelWrites(w, &labels)()
				w.Host("s").Do(func() {
					s := &httptest.Server{
						Listener: must(net.Listen("tcp", ":7")), EnableHTTP2: http2, Config: &http.Server{Handler: http.HandlerFunc(shop)},
					}
					s.StartTLS()
				})
				w.Host("c").Do(func() {
					c := http.Client{Transport: &http.Transport{ForceAttemptHTTP2: http2, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
					must(io.Copy(io.Discard, must(c.Post("https://s:7/charge?key=hunter2", "", strings.NewReader(strings.Repeat("x", 50_000)))).Body))
					must(io.Copy(io.Discard, must(c.Get("https://s:7/events")).Body))
					must(io.Copy(io.Discard, must(c.Get("https://s:7/")).Body))
				})
				runs = append(runs, labels)
			})
			want := []string{"request POST /charge", "response POST /charge", "request GET /events", "response GET /events", "request GET /", "response GET /"}
			for _, labels := range runs {
				if diff := cmp.Diff(runs[0], labels); diff != "" {
					t.Errorf("labels (-without a tap +with one):\n%s", diff)
				}
				messages := slices.DeleteFunc(slices.Clone(labels), func(l string) bool { return strings.HasSuffix(l, " TLS handshake") })
				if diff := cmp.Diff(want, messages); diff != "" {
					t.Errorf("labels (-want +got):\n%s", diff)
				}
			}
		})
	}
}
