//go:build dst

package smtppool_test

import (
	"fmt"
	"io"
	"log"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/emersion/go-smtp"
	"github.com/knadh/smtppool/v2"
)

var control = os.Getenv("CONTROL") != ""

// sink is an SMTP session that accepts every message.
type sink struct{}

func (sink) NewSession(*smtp.Conn) (smtp.Session, error) { return sink{}, nil }
func (sink) Mail(string, *smtp.MailOptions) error        { return nil }
func (sink) Rcpt(string, *smtp.RcptOptions) error        { return nil }
func (sink) Data(io.Reader) error                        { return nil }
func (sink) Reset()                                      {}
func (sink) Logout() error                               { return nil }

func TestCampaignEnds(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		relay := w.Host("relay", func() error {
			s := smtp.NewServer(sink{})
			s.Addr = ":25"
			return s.ListenAndServe()
		})
		time.Sleep(time.Second)
		done := make(chan struct{})
		w.Host("mailer").Go(func() {
			defer close(done)
			pool, err := smtppool.New(smtppool.Opt{Host: "relay", Port: 25, MaxConns: 2, IdleTimeout: 10 * time.Second, PoolWaitTimeout: 3 * time.Second, SSL: smtppool.SSLNone})
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range 10 {
				to := []string{fmt.Sprintf("user%d@example.com", i)}
				if err := pool.Send(smtppool.Email{From: "news@example.com", To: to, Text: []byte("Hello")}); err != nil {
					log.Print(err)
				}
				time.Sleep(time.Second)
			}
		})
		time.Sleep(time.Duration(w.Rand().IntN(8000)) * time.Millisecond)
		if control {
			relay.Crash()
		} else {
			relay.Pause()
		}
		select {
		case <-done:
		case <-time.After(5 * time.Minute):
			w.Failf("the campaign is still running after five minutes")
		}
	})
}
