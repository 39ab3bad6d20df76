//go:build dst

package diagnosis

import (
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dstkit/dst"
)

// lostResponse returns a test that fails if a request is handled but its client gets an error.
// The server runs onTerm, if it is not nil, after SIGTERM.
func lostResponse(kinds dst.Kinds, onTerm func()) func(*dst.World) {
	return func(w *dst.World) {
		var handled atomic.Bool
		w.Host("api", func() error {
			if onTerm != nil {
				term := make(chan os.Signal, 1)
				signal.Notify(term, syscall.SIGTERM)
				go func() { <-term; onTerm() }()
			}
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				handled.Store(true)
				if kinds == 0 {
					w.Net().Connections("api", "shop")[0].Reset() // @scriptedReset
				}
				time.Sleep(5 * time.Millisecond)
			}))
		})
		time.Sleep(time.Second)
		if kinds != 0 {
			w.Chaos(dst.Chaos{Kinds: kinds, Until: 5 * time.Second})
		}
		w.Host("shop").Do(func() {
			for client := (http.Client{Timeout: time.Second}); w.Elapsed() < 6*time.Second; time.Sleep(300 * time.Millisecond) {
				handled.Store(false)
				if response, err := client.Post("http://api/charge", "", nil); err == nil {
					_ = response.Body.Close()
				} else if handled.Load() {
					w.Fatalf("charged without a receipt")
				}
			}
		})
	}
}

func init() {
	const connection, sigterm = "It fails because a connection from shop to api:80 ", "It fails because api received SIGTERM"
	add("scripted reset", scenario{body: lostResponse(0, nil), want: []string{connection + "was reset (@scriptedReset); …POST /charge"}})
	add("reset", scenario{body: lostResponse(dst.Resets, nil), want: []string{connection + "…POST /charge"}})
	add("black hole", scenario{body: lostResponse(dst.BlackHoles, nil), want: []string{connection + `was black-holed; the response to "POST /charge"…dropped`}})
	add("interface outage", scenario{body: lostResponse(dst.InterfaceOutages, nil), want: []string{"It fails because …'s network interface was down for …POST /charge"}})
	add("SIGTERM without a handler", scenario{body: lostResponse(dst.Restarts, nil), want: []string{sigterm + ` after "POST /charge" arrived…no handler`, "POST /charge → no response"}})
	add("exit without draining", scenario{body: lostResponse(dst.Restarts, func() { os.Exit(143) }), want: []string{sigterm + "…it ended … later", "without a receipt"}})
	add("panic during shutdown", scenario{body: lostResponse(dst.Restarts, func() { panic("closed twice") }), want: []string{sigterm + "…still shutting down", "closed twice"}})
}
