//go:build dst

package protocols

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/simnet"
)

func shop(out http.ResponseWriter, in *http.Request) {
	must(io.Copy(io.Discard, in.Body))
	switch in.URL.Path {
	case "/charge":
		http.Error(out, "card declined", http.StatusConflict)
	case "/events":
		must(io.WriteString(out, "first"))
		check(http.NewResponseController(out).Flush())
		time.Sleep(time.Second)
		must(io.WriteString(out, "second"))
	default:
		_, _ = io.WriteString(out, strings.Repeat("x", 10_000)) // HTTP/2 returns an error for HEAD
	}
}

// A wrappedListener hides the sockets of its connections.
type wrappedListener struct{ net.Listener }

func (l wrappedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return struct{ net.Conn }{c}, err
}

func TestHTTP(t *testing.T) {
	cbc := []uint16{tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA}
	for _, test := range []struct {
		name     string
		protocol protocol.Name
		tls      *tls.Config
	}{
		{"HTTP1", protocol.HTTP, nil},
		{"HTTP2", protocol.HTTP2, nil},
		{"HTTP1-TLS13", protocol.HTTP, &tls.Config{}},
		{"HTTP1-TLS12-CBC", protocol.HTTP, &tls.Config{MaxVersion: tls.VersionTLS12, CipherSuites: cbc}},
		{"HTTP2-TLS13", protocol.HTTP2, &tls.Config{}},
		{"HTTP2-TLS12", protocol.HTTP2, &tls.Config{MaxVersion: tls.VersionTLS12}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var versions http.Protocols
			versions.SetHTTP1(test.protocol == protocol.HTTP)
			versions.SetHTTP2(test.protocol == protocol.HTTP2)
			versions.SetUnencryptedHTTP2(test.protocol == protocol.HTTP2 && test.tls == nil)
			r := record(t, func(w *dst.World) {
				w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(10 * time.Millisecond), Loss: 0.05})
				url := "http://s:7"
				w.Host("s").Do(func() {
					s := &httptest.Server{
						Listener: wrappedListener{must(net.Listen("tcp", ":7"))}, TLS: test.tls, EnableHTTP2: versions.HTTP2(),
						Config: &http.Server{Handler: http.HandlerFunc(shop), Protocols: &versions},
					}
					if test.tls == nil {
						s.Start()
					} else {
						s.StartTLS()
						url = "https://s:7"
					}
				})
				w.Host("c").Do(func() {
					transport := &http.Transport{Protocols: &versions, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
					for _, r := range [][3]string{{"POST", "/charge", "amount=5"}, {"HEAD", "/"}, {"GET", "/events"}, {"GET", "/"}} {
						request := must(http.NewRequest(r[0], url+r[1], strings.NewReader(r[2])))
						request.SetBasicAuth("alice", "hunter2")
						must(io.Copy(io.Discard, must(transport.RoundTrip(request)).Body))
					}
				})
			})
			request, response := "c>s "+string(test.protocol), "s>c "+string(test.protocol)
			r.expect(t,
				request+" POST /charge | amount=5",
				response+" 409 Conflict | card declined <- POST /charge",
				request+" HEAD /",
				response+" 200 OK <- HEAD /",
				request+" GET /events",
				response+" 200 OK | first <- GET /events",
				response+" 200 OK (continued) | second <- GET /events",
				request+" GET /",
				response+" 200 OK | xxx… <- GET /")
			if got := r.messages[0].Text + ", " + r.messages[1].Text; test.tls != nil && got != "TLS ClientHello, TLS ServerHello" {
				t.Errorf("the connection starts with %s, want the two TLS hellos", got)
			}
		})
	}
}
