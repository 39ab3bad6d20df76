//go:build dst

package diagnosis

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/dstkit/dst"
)

// The minimized run has no fault point before its partition, and a failed dial is none.
func init() {
	add("a handler panics after a failed dial", scenario{want: []string{"to script its faults"}, not: []string{"left blocked"}, body: func(w *dst.World) {
		serve := func(host string, h http.HandlerFunc) {
			w.Host(host, func() error { return http.ListenAndServe(":80", h) }).WaitTCP(80)
		}
		serve("db", http.NotFound)
		serve("api", func(http.ResponseWriter, *http.Request) {
			c, _ := net.DialTimeout("tcp", "db:80", time.Second)
			_ = c.Close()
		})
		clients := w.Host("c").Clients(dst.Workload{}, dst.Op{Name: "get", Do: func(context.Context, dst.Call) error {
			resp, err := http.Get("http://api/")
			if err != nil {
				return err
			}
			return resp.Body.Close()
		}})
		w.Chaos(dst.Chaos{Hosts: []string{"db"}, Kinds: dst.Partitions})
		clients.Wait()
	}})
}
