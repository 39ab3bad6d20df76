//go:build dst

package protocols

import (
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

func TestLostResponse(t *testing.T) {
	r := record(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(10 * time.Millisecond)})
		w.Host("s", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, in *http.Request) {
				if string(must(io.ReadAll(in.Body))) == "first" {
					w.Net().Cut("s", "c")
				}
			}))
		})
		w.Host("c").Do(func() {
			client := http.Client{Timeout: time.Second}
			if _, err := client.Post("http://s/charge", "", strings.NewReader("first")); err == nil {
				w.Failf("the first request succeeded")
			}
			w.Net().Heal()
			must(client.Post("http://s/charge", "", strings.NewReader("second")))
		})
		time.Sleep(time.Minute) // for retransmissions
	})
	r.expect(t,
		"c>s http POST /charge | first",
		"s>c http 200 OK <- POST /charge LOST",
		"c>s http POST /charge | second",
		"s>c http 200 OK <- POST /charge")
	if m := r.messages[0]; time.Duration(m.Arrived-m.Sent).Round(time.Millisecond) != 10*time.Millisecond {
		t.Errorf("the request took %v, want 10ms", time.Duration(m.Arrived-m.Sent))
	}
	if p := r.messages[1].Packets; len(p) < 2 || !r.dropped[p[0]] || !r.dropped[p[1]] {
		t.Errorf("the lost response has packets %v, want at least two of the dropped %v", p, r.dropped)
	}
}

// sink reads from the first connection to port 7.
func sink() error {
	_, err := io.Copy(io.Discard, must(must(net.Listen("tcp", ":7")).Accept()))
	return err
}

func TestUnknownProtocolOnBadLink(t *testing.T) {
	const large = 300_000 // more than a send buffer
	r := record(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond), Loss: 0.05, Duplicate: 0.1})
		w.Net().Describe(7, func(b []byte) string {
			if b[0] == 1 {
				return "vote"
			}
			return ""
		})
		server := w.Host("s", sink)
		w.Host("c").Do(func() {
			c := must(net.Dial("tcp", "s:7"))
			for _, s := range []string{"\x01", "put k v\n", strings.Repeat("x", large), "bye"} {
				must(io.WriteString(c, s))
			}
			time.Sleep(time.Minute)
			server.PowerLoss()
			must(io.WriteString(c, "too late"))
		})
		time.Sleep(time.Second)
	})
	r.expect(t, "c>s tcp vote", "c>s tcp put k v", "c>s tcp xxx…", "c>s tcp bye", "c>s tcp too late LOST")
	if m := r.messages[2]; m.Size != large || len(m.Packets) <= large/1460+1 {
		t.Errorf("the large write has %d bytes in %d packets, want %d and retransmissions", m.Size, len(m.Packets), large)
	}
}

func TestResolver(t *testing.T) {
	r := record(t, func(w *dst.World) {
		w.Host("c").Do(func() {
			if _, err := net.LookupTXT("db.internal."); err == nil {
				w.Failf("found an unknown name")
			}
		})
	})
	want := []string{"DNS query TXT db.internal", "DNS response NXDOMAIN for TXT db.internal"}
	if !slices.Equal(r.datagrams, want) {
		t.Errorf("datagrams are %q, want %q", r.datagrams, want)
	}
}
