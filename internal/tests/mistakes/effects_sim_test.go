//go:build dst

package mistakes_test

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// exerciseEffects requests an effect in each operation, and checks them after the workload.
func exerciseEffects(w *dst.World, chaos dst.Chaos, effects *oracle.Effects[int], o dst.Op) {
	exercise(w, chaos, dst.Op{Name: o.Name, Do: func(ctx context.Context, c dst.Call) error {
		return effects.Request(c.ID, func() error { return o.Do(ctx, c) })
	}})
	w.Eventually("the promise holds", time.Minute, effects.Check)
}

// retryWithoutKey retries a charge that the bank does not deduplicate.
func retryWithoutKey(w *dst.World, bug bool) {
	charges := oracle.NewEffects[int](oracle.ExactlyOnce)
	startHTTP(w, "bank", func() http.Handler {
		var mu sync.Mutex
		seen := map[int]bool{}
		return routes{"charge": func(_ context.Context, id int) error {
			mu.Lock()
			defer mu.Unlock()
			if bug || !seen[id] {
				charges.Observe(id)
			}
			seen[id] = true
			return nil
		}}
	})
	pay := startEndpoint(w, "pay", func(ctx context.Context, id int) error {
		if request(ctx, "bank/charge", id) == nil {
			return nil
		}
		return request(ctx, "bank/charge", id)
	})
	exerciseEffects(w, dst.Chaos{Hosts: []string{"api"}}, charges, pay)
}

// batchResentOnStop sends its whole buffer at shutdown, including the part that it has sent.
func batchResentOnStop(w *dst.World, bug bool) {
	events := oracle.NewEffects[int](oracle.AtMostOnce)
	w.Host("api", func() error {
		var mu sync.Mutex
		var buffer []int
		var sent int
		flush := func(from int) {
			for _, id := range buffer[from:] {
				events.Observe(id)
			}
			sent = len(buffer)
		}
		err := serve(newServer(routes{"track": func(_ context.Context, id int) error {
			mu.Lock()
			defer mu.Unlock()
			buffer = append(buffer, id)
			if len(buffer)-sent >= 10 {
				flush(sent)
			}
			return nil
		}}))
		mu.Lock()
		defer mu.Unlock()
		if bug {
			flush(0)
		} else {
			flush(sent)
		}
		return err
	}).WaitTCP(80)
	exerciseEffects(w, dst.Chaos{Kinds: dst.DefaultKinds &^ dst.Restarts}, events, op("track"))
}

// jobNeverAcknowledged finishes a job without acknowledging it, so the queue delivers it again
// after a minute.
func jobNeverAcknowledged(w *dst.World, bug bool) {
	mails := oracle.NewEffects[int](oracle.AtMostOnce)
	send := startEndpoint(w, "send", func(_ context.Context, id int) error {
		redelivery := time.AfterFunc(time.Minute, func() { mails.Observe(id) })
		mails.Observe(id)
		if !bug {
			redelivery.Stop()
		}
		return nil
	})
	exerciseEffects(w, dst.Chaos{}, mails, send)
}
