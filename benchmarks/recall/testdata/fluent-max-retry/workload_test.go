//go:build dst

package workload

import (
	"errors"
	"log"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/fluent/fluent-logger-golang/fluent"
)

// TestLogging checks that an application survives outages of its log collector.
func TestLogging(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var received atomic.Bool
		w.Host("collector", func() error { return collect(&received) })
		w.Host("app", postEvents)
		w.Chaos(dst.Chaos{}).Wait()
		received.Store(false)
		// Without acknowledgments, a dead connection lasts until TCP gives up.
		w.Eventually("logging resumes", 20*time.Minute, func() error {
			if !received.Load() {
				return errors.New("no event arrived")
			}
			return nil
		})
	})
}

func postEvents() error {
	config := fluent.Config{
		FluentHost: "collector", Timeout: time.Second, WriteTimeout: time.Second,
		MaxRetry: 3, // the default retries for minutes
	}
	logger, err := fluent.New(config)
	for err != nil {
		time.Sleep(time.Second)
		logger, err = fluent.New(config)
	}
	for {
		time.Sleep(250 * time.Millisecond)
		if err := logger.Post("app", map[string]string{"event": "login"}); err != nil {
			log.Print(err)
		}
	}
}

func collect(received *atomic.Bool) error {
	listener, err := net.Listen("tcp", ":24224")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			for buffer := make([]byte, 4096); ; received.Store(true) {
				if _, err := conn.Read(buffer); err != nil {
					return
				}
			}
		}()
	}
}
