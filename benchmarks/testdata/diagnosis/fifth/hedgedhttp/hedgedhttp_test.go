//go:build dst

package hedgedhttp_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/cristalhq/hedgedhttp"
	"github.com/dstkit/dst"
)

var control = os.Getenv("CONTROL") != ""

// One controller raises a setpoint step by step. PUT is idempotent, so slow requests are hedged.
func TestSetpoint(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var setpoint, acknowledged int // the first is in the oven's flash memory
		w.Host("oven", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if n, _ := strconv.Atoi(r.FormValue("to")); n > setpoint || !control {
					setpoint = n
				}
			}))
		}).WaitTCP(80)
		app := dst.Embed(w.Host("controller"), func() (*http.Client, error) {
			return hedgedhttp.NewClient(50*time.Millisecond, 3, &http.Client{})
		}, func(*http.Client) error { return nil })
		raise := func(ctx context.Context, _ dst.Call, client *http.Client) error {
			next := acknowledged + 1
			req, _ := http.NewRequestWithContext(ctx, "PUT", fmt.Sprint("http://oven/setpoint?to=", next), nil)
			resp, err := client.Do(req)
			if err != nil {
				return err
			}
			acknowledged = next
			return resp.Body.Close()
		}
		w.Always("the setpoint does not fall", func() error {
			if setpoint < acknowledged {
				return fmt.Errorf("it is %d after %d was acknowledged", setpoint, acknowledged)
			}
			return nil
		})
		clients := w.Host("controller").Clients(dst.Workload{Clients: 1, Checks: dst.AllChecks}, app.Op("raise", raise))
		w.Chaos(dst.Chaos{Clients: []string{"controller"}})
		clients.Wait()
	})
}
