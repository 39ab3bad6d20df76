//go:build dst

package cron_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/robfig/cron/v3"
)

var control = os.Getenv("CONTROL") != ""

// The job appends one line for each minute to a ledger. A time daemon corrects the clock twice.
func TestMetering(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		host := w.Host("billing")
		dst.Embed(host, func() (*cron.Cron, error) {
			c := cron.New()
			_, err := c.AddFunc("* * * * *", func() {
				f, err := os.OpenFile("/var/lib/ledger", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
				if err != nil {
					w.Fatalf("%v", err)
				}
				defer f.Close()
				fmt.Fprintln(f, time.Now().Round(time.Minute).Format("15:04"))
			})
			c.Start()
			return c, err
		}, func(c *cron.Cron) error { <-c.Stop().Done(); return nil })
		for range 2 {
			time.Sleep(time.Duration(60+w.Rand().IntN(120)) * time.Second)
			offset := time.Duration(w.Rand().IntN(180)-90) * time.Second
			if control {
				host.Clock().Slew(offset)
			} else {
				host.Clock().Step(offset)
			}
		}
		time.Sleep(3 * time.Minute)
		host.Do(func() {
			data, _ := os.ReadFile("/var/lib/ledger")
			lines := strings.Fields(string(data))
			for i, line := range lines {
				if want := fmt.Sprintf("00:%02d", i+1); line != want {
					w.Fatalf("line %d of the ledger is for %s, want %s", i+1, line, want)
				}
			}
		})
	})
}
