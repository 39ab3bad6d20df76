//go:build dst

package rueidis_test

import (
	"context"
	"os"
	"strconv"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/redis/rueidis"
)

var control = os.Getenv("CONTROL") != ""

const countRequest = `
local n = redis.call("INCR", KEYS[1])
if n == 1 then redis.call("EXPIRE", KEYS[1], 10) end
return n`

func TestRateLimit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{})
		var sha string
		app := dst.Embed(w.Host("gateway"), func() (rueidis.Client, error) {
			r, err := rueidis.NewClient(rueidis.ClientOption{InitAddress: []string{"redis:6379"}})
			if err != nil {
				return nil, err
			}
			sha, err = r.Do(context.Background(), r.B().ScriptLoad().Script(countRequest).Build()).ToString()
			return r, err
		}, func(r rueidis.Client) error { r.Close(); return nil })
		admit := func(ctx context.Context, c dst.Call) error {
			return app.Do(func(r rueidis.Client) error {
				key := "rate:" + strconv.Itoa(c.Client)
				if control {
					return rueidis.NewLuaScript(countRequest).Exec(ctx, r, []string{key}, nil).Error()
				}
				return r.Do(ctx, r.B().Evalsha().Sha1(sha).Numkeys(1).Key(key).Build()).Error()
			})
		}
		ping := func(ctx context.Context, _ dst.Call) error {
			return app.Do(func(r rueidis.Client) error { return r.Do(ctx, r.B().Ping().Build()).Error() })
		}
		clients := w.Host("gateway").Clients(dst.Workload{Checks: dst.Returns | dst.Recovers},
			dst.Op{Name: "admit", Weight: 4, Do: admit}, dst.Op{Name: "health", Do: ping})
		w.Chaos(dst.Chaos{Clients: []string{"gateway"}})
		clients.Wait()
	})
}
