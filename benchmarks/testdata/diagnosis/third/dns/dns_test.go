//go:build dst

package dns_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/miekg/dns"
)

var control = os.Getenv("CONTROL") != ""

func answer(rw dns.ResponseWriter, q *dns.Msg) {
	m := new(dns.Msg).SetReply(q)
	rr, _ := dns.NewRR(q.Question[0].Name + " 60 IN A 192.0.2.1")
	m.Answer = []dns.RR{rr}
	rw.WriteMsg(m)
}

// A forwarder keeps one TCP connection to its upstream server, and replaces it when it breaks.
type forwarder struct{ conn *dns.Conn }

func (f *forwarder) resolve(ctx context.Context, c dst.Call) (err error) {
	client := &dns.Client{Net: "tcp", Timeout: time.Second}
	if f.conn == nil {
		if f.conn, err = client.DialContext(ctx, "upstream:53"); err != nil {
			return err
		}
	}
	q := new(dns.Msg).SetQuestion(fmt.Sprintf("host%d.example.", c.ID), dns.TypeA)
	_, _, err = client.ExchangeWithConnContext(ctx, q, f.conn)
	intact := errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, dns.ErrId)
	if err != nil && (control || !intact) {
		f.conn.Close()
		f.conn = nil
	}
	return err
}

func TestForwarder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("upstream", func() error {
			s := &dns.Server{Addr: ":53", Net: "tcp", Handler: dns.HandlerFunc(answer), MaxTCPQueries: -1,
				IdleTimeout: func() time.Duration { return 2 * time.Minute }}
			return s.ListenAndServe()
		}).WaitTCP(53)
		var f forwarder
		clients := w.Host("forwarder").Clients(dst.Workload{Clients: 1, Checks: dst.Deadlines | dst.Recovers},
			dst.Op{Name: "resolve", Do: f.resolve})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
