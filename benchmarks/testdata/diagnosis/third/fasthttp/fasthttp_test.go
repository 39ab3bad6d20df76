//go:build dst

package fasthttp_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/valyala/fasthttp"
)

var control = os.Getenv("CONTROL") != ""

// The gateway sends a text message for each GET request, as many SMS providers do.
func TestTextMessages(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		texts := oracle.NewEffects[int](oracle.ExactlyOnce)
		w.Host("sms", func() error {
			return fasthttp.ListenAndServe(":80", func(c *fasthttp.RequestCtx) {
				texts.Observe(c.QueryArgs().GetUintOrZero("code"))
				c.WriteString("sent")
			})
		}).WaitTCP(80)
		app := dst.Embed(w.Host("login"), func() (*fasthttp.HostClient, error) {
			client := &fasthttp.HostClient{Addr: "sms:80", ReadTimeout: 2 * time.Second, WriteTimeout: 2 * time.Second}
			if control {
				client.MaxIdemponentCallAttempts = 1
			}
			return client, nil
		}, nil)
		send := func(_ context.Context, c dst.Call) error {
			return texts.Request(c.ID, func() error {
				return app.Do(func(client *fasthttp.HostClient) error {
					_, _, err := client.Get(nil, fmt.Sprintf("http://sms/send?code=%d", c.ID))
					return err
				})
			})
		}
		clients := w.Host("login").Clients(dst.Workload{Checks: dst.Returns | dst.Recovers}, dst.Op{Name: "send", Do: send})
		w.Chaos(dst.Chaos{Clients: []string{"login"}})
		clients.Wait()
		if err := texts.Check(); err != nil {
			w.Failf("%v", err)
		}
	})
}
