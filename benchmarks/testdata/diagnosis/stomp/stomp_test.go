//go:build dst

package stomp_test

import (
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/go-stomp/stomp/v3"
	"github.com/go-stomp/stomp/v3/server"
)

var control = os.Getenv("CONTROL") != ""

func serve() error { return server.ListenAndServe(":61613") }

// receive handles alerts until the connection fails.
func receive(handle func()) error {
	c, err := stomp.Dial("tcp", "broker:61613", stomp.ConnOpt.HeartBeat(2*time.Second, 2*time.Second))
	if err != nil {
		return err
	}
	defer c.MustDisconnect()
	sub, err := c.Subscribe("/topic/alerts", stomp.AckAuto)
	if err != nil {
		return err
	}
	for {
		if _, err := sub.Read(); err != nil {
			return err
		}
		handle()
	}
}

func send(text string) error {
	c, err := stomp.Dial("tcp", "broker:61613")
	if err != nil {
		return err
	}
	defer c.Disconnect()
	return c.Send("/topic/alerts", "text/plain", []byte(text), stomp.SendOpt.Receipt)
}

func TestAlerts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("broker", serve)
		time.Sleep(time.Second)
		var got atomic.Int64
		w.Host("pager", func() error {
			for {
				log.Print(receive(func() { got.Add(1) }))
				time.Sleep(time.Second)
			}
		})
		w.Host("monitor").Go(func() {
			for i := range 15 {
				time.Sleep(10 * time.Second)
				if err := send(fmt.Sprint("alert", i)); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
		time.Sleep(25 * time.Second)
		if !control {
			w.Net().Cut("broker", "pager")
		}
		time.Sleep(time.Duration(w.Rand().IntN(100)) * time.Second)
		w.Net().Heal()
		time.Sleep(4 * time.Minute)
		if n := got.Load(); n != 15 {
			w.Failf("received %d alerts, want 15", n)
		}
	})
}

func TestDrill(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("broker", serve)
		time.Sleep(time.Second)
		pager := w.Host("pager")
		alerts := make(chan struct{}, 1)
		pager.Go(func() {
			for {
				log.Print(receive(func() { alerts <- struct{}{} }))
				if !control {
					return
				}
				time.Sleep(time.Second)
			}
		})
		time.Sleep(time.Second)
		w.Chaos(dst.Chaos{}).Wait()
		time.Sleep(2 * time.Minute)
		w.Host("monitor").Do(func() {
			if err := send("drill"); err != nil {
				w.Fatalf("%v", err)
			}
		})
		pager.Do(func() { <-alerts })
	}, dst.Limit(10*time.Minute))
}
