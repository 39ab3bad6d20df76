//go:build dst

package fluent_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/fluent/fluent-logger-golang/fluent"
)

var control = os.Getenv("CONTROL") != ""

// collect starts a collector for the JSON form of the forward protocol, and returns its count of
// events. It closes connections that are idle for ten seconds.
func collect(w *dst.World) *atomic.Int64 {
	events := new(atomic.Int64)
	w.Host("collector", func() error {
		l, err := net.Listen("tcp", ":24224")
		if err != nil {
			return err
		}
		for {
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			go func() {
				defer conn.Close()
				for decoder := json.NewDecoder(conn); ; {
					conn.SetReadDeadline(time.Now().Add(10 * time.Second))
					var event [4]json.RawMessage
					if decoder.Decode(&event) != nil {
						return
					}
					events.Add(1)
					var option struct{ Chunk string }
					if json.Unmarshal(event[3], &option) == nil && option.Chunk != "" {
						fmt.Fprintf(conn, `{"ack":%q}`, option.Chunk)
					}
				}
			}()
		}
	})
	time.Sleep(time.Second)
	return events
}

func TestEventsArrive(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 5*time.Millisecond)})
		events := collect(w)
		w.Host("app").Go(func() {
			logger, err := fluent.New(fluent.Config{FluentHost: "collector", MarshalAsJSON: true, RequestAck: control})
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range 50 {
				if err := logger.Post("signup", map[string]int{"user": i}); err != nil {
					w.Fatalf("%v", err)
				}
				time.Sleep(time.Second)
			}
		})
		time.Sleep(5500 * time.Millisecond)
		w.Net().Partition([]string{"app"}, []string{"collector"})
		time.Sleep(time.Duration(1+w.Rand().IntN(15)) * time.Second)
		w.HealAll()
		w.Eventually("all events are collected", 2*time.Minute, func() error {
			if n := events.Load(); n < 50 {
				return fmt.Errorf("got %d, want 50", n)
			}
			return nil
		})
	})
}
