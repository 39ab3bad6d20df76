//go:build dst

package statsd_test

import (
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/DataDog/datadog-go/v5/statsd"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

var control = os.Getenv("CONTROL") != ""

func TestUsageTotal(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		link := simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond), Loss: 0.02}
		if control {
			link.Loss = 0
		}
		w.Net().SetDefault(link)
		var total atomic.Int64
		w.Host("agent", func() error {
			conn, err := net.ListenPacket("udp", ":8125")
			if err != nil {
				return err
			}
			buf := make([]byte, 8192)
			for {
				n, _, err := conn.ReadFrom(buf)
				if err != nil {
					return err
				}
				for line := range strings.Lines(string(buf[:n])) {
					var count int64
					if _, err := fmt.Sscanf(line, "api.calls:%d|c", &count); err == nil {
						total.Add(count)
					}
				}
			}
		})
		w.Host("api").Do(func() {
			client, err := statsd.New("agent:8125")
			if err != nil {
				w.Fatalf("%v", err)
			}
			for range 100 {
				client.Incr("api.calls", nil, 1)
				client.Timing("api.latency", 12*time.Millisecond, nil, 1)
				time.Sleep(230 * time.Millisecond)
			}
			time.Sleep(5 * time.Second)
		})
		if got := total.Load(); got != 100 {
			w.Failf("billed %d calls, want 100", got)
		}
	})
}
