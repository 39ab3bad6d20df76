//go:build dst

package eventbus_test

import (
	"log"
	"os"
	"testing"
	"time"

	"github.com/asaskevich/EventBus"
	"github.com/dstkit/dst"
)

var control = os.Getenv("CONTROL") != ""

func TestSignups(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			bus := EventBus.New()
			bus.Subscribe("welcome", func(user int) { log.Print("welcome, user ", user) })
			bus.SubscribeAsync("signup", func(user int) {
				time.Sleep(10 * time.Millisecond)
				bus.Publish("welcome", user)
			}, false)
			bus.Subscribe("flush", bus.WaitAsync)
			for user := range 5 {
				bus.Publish("signup", user)
				time.Sleep(time.Duration(w.Rand().IntN(50)) * time.Millisecond)
			}
			if control {
				bus.WaitAsync()
			}
			bus.Publish("flush")
		})
	})
}
