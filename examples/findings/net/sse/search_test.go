//go:build dst

package sse

import (
	"net/http"
	"testing"
	"time"

	"github.com/r3labs/sse/v2"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchUnsubscribeHangs(t *testing.T) { finding.Search(t, `Unsubscribe hangs`, workload) }

// workload subscribes and unsubscribes at random, while the server is under Chaos. No call may hang.
func workload(w *dst.World) (wrong error) {
	w.Host("server", func() error {
		events := sse.New()
		events.CreateStream("news")
		go func() {
			for range 60 {
				events.Publish("news", &sse.Event{Data: []byte("event")})
				time.Sleep(time.Second)
			}
		}()
		return http.ListenAndServe(":80", events)
	})
	host := w.Host("client")
	w.Chaos(dst.Chaos{})
	host.Do(func() {
		client := sse.NewClient("http://server/")
		subscriptions := make(chan chan *sse.Event, 100) // more than Calls can make
		wrong = finding.Calls(w,
			finding.Call{Name: "SubscribeChan", Do: func() {
				events := make(chan *sse.Event)
				go func() {
					for range events {
					}
				}()
				if client.SubscribeChan("news", events) == nil {
					subscriptions <- events
				}
			}},
			finding.Call{Name: "Unsubscribe", Do: func() {
				select {
				case events := <-subscriptions:
					client.Unsubscribe(events)
				default:
				}
			}},
		)
	})
	return wrong
}
