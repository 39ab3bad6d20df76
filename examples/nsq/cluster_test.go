//go:build dst

package nsq_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// After any faults, nsqadmin finds both brokers through nsqlookupd and counts their messages.
func TestCluster(t *testing.T) {
	const apps = "github.com/nsqio/nsq/apps/"
	publish := func(broker int, topic string) error {
		resp, err := http.Post(fmt.Sprintf("http://nsqd%d:4151/pub?topic=%s", broker, topic), "", strings.NewReader("hello"))
		if err == nil && (resp.Body.Close() != nil || resp.StatusCode != http.StatusOK) {
			return errors.New(resp.Status)
		}
		return err
	}
	dst.Run(t, func(w *dst.World) {
		w.Host("lookupd", dst.Main(apps+"nsqlookupd@v1.3.0")).WaitTCP(4160)
		w.Host("admin", dst.Main(apps+"nsqadmin@v1.3.0", "-lookupd-http-address=lookupd:4161"))
		for _, name := range []string{"nsqd0", "nsqd1"} {
			w.Host(name, dst.Main(apps+"nsqd@v1.3.0", "-lookupd-tcp-address=lookupd:4160", "-mem-queue-size=10")).WaitTCP(4151)
		}
		// publish takes no context.
		clients := w.Host("producer").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks &^ dst.Deadlines}, dst.Op{Name: "publish", Do: func(context.Context, dst.Call) error {
			return publish(w.Rand().IntN(2), "orders")
		}})
		w.Chaos(dst.Chaos{Down: 2, Split: true})
		clients.Wait()
		w.Host("operator").Do(func() {
			for _, broker := range []int{0, 1, 1} {
				w.Eventually("a broker accepts a message", time.Minute, func() error { return publish(broker, "final") })
			}
			w.Eventually("nsqadmin counts 3 messages", 6*time.Minute, func() error {
				resp, err := http.Get("http://admin:4171/api/topics/final")
				if err != nil {
					return err
				}
				var topic struct{ Depth int }
				if err := errors.Join(json.NewDecoder(resp.Body).Decode(&topic), resp.Body.Close()); topic.Depth != 3 {
					return fmt.Errorf("%s, depth %d, error %v", resp.Status, topic.Depth, err)
				}
				return nil
			})
		})
	}, dst.KnownFailure("host lookupd is still running 10s after SIGTERM")) // see the README
}
