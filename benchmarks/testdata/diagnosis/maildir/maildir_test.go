//go:build dst

package maildir_test

import (
	"errors"
	"io"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/emersion/go-maildir"
)

var control = os.Getenv("CONTROL") != ""

const inbox = maildir.Dir("/var/lib/inbox")

func deliver() error {
	if err := inbox.Init(); err != nil {
		return err
	}
	d, err := maildir.NewDelivery(string(inbox))
	if err != nil {
		return err
	}
	if _, err := io.WriteString(d, "Subject: help\r\n\r\nThe printer is broken.\r\n"); err != nil {
		return errors.Join(err, d.Abort())
	}
	return d.Close()
}

func TestTickets(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		desk := w.Host("desk", func() error {
			for {
				for range 3 {
					if err := deliver(); err != nil {
						return err
					}
				}
				messages, err := inbox.Unseen()
				if control {
					messages, err = inbox.Messages()
				}
				if err != nil {
					return err
				}
				for _, m := range messages {
					if err := os.WriteFile("/var/lib/ticket-"+m.Key(), []byte("open"), 0o600); err != nil {
						return err
					}
					if err := m.Remove(); err != nil {
						return err
					}
				}
				time.Sleep(time.Second)
			}
		})
		w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 10 * time.Second}).Wait()
		time.Sleep(2500 * time.Millisecond)
		desk.Do(func() {
			if left, err := inbox.Messages(); err != nil || len(left) > 0 {
				w.Failf("%d messages are unprocessed (error: %v)", len(left), err)
			}
		})
	})
}

func TestDeliveries(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var accepted atomic.Int64
		mail := w.Host("mail", func() error {
			for {
				if err := deliver(); err != nil {
					return err
				}
				if control {
					syscall.Sync()
				}
				accepted.Add(1)
				time.Sleep(time.Second)
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		time.Sleep(time.Second)
		mail.Do(func() {
			want := int(accepted.Load())
			if got, err := inbox.UnseenCount(); got < want {
				w.Failf("found %d messages, %v; want %d", got, err, want)
			}
		})
	})
}
