//go:build dst

package radix_test

import (
	"context"
	"errors"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/mediocregopher/radix/v4"
)

var control = os.Getenv("CONTROL") != ""

// admit allows each user five requests in a window of two seconds.
func admit(ctx context.Context, c dst.Call) error {
	conn, err := radix.Dial(ctx, "tcp", "redis:6379")
	if err != nil {
		return err
	}
	defer conn.Close()
	key := "quota:" + strconv.Itoa(c.Client)
	var n int
	if err := conn.Do(ctx, radix.Cmd(&n, "INCR", key)); err != nil {
		return err
	}
	if n == 1 || control {
		if err := conn.Do(ctx, radix.Cmd(nil, "EXPIRE", key, "2", "NX")); err != nil {
			return err
		}
	}
	if n > 5 {
		return errors.New("too many requests")
	}
	return nil
}

func TestQuota(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{})
		clients := w.Host("api").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "request", Do: admit})
		w.Chaos(dst.Chaos{Clients: []string{"api"}})
		clients.Wait()
	})
}
