//go:build dst

package dque

import (
	"errors"
	"fmt"
	"testing"

	"github.com/joncrlsn/dque"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchEnqueue(t *testing.T) {
	finding.Search(t, `^after a kill: open: .*is corrupted: error reading`, workload)
}

func TestSearchDequeue(t *testing.T) {
	finding.Search(t, `^after a kill: Dequeue: ErrEmpty`, workload)
}

type message struct{ Text string }

// workload enqueues and dequeues at random. The queue must not be empty while it has items.
func workload(w *dst.World) error {
	segment := 1 + w.Rand().IntN(50) // there is no default; the README uses 50
	enqueued, taken := 0, 0          // taken includes the calls whose outcome is unknown
	step := func(q *dque.DQue) error {
		if w.Rand().IntN(2) == 0 {
			if err := q.Enqueue(&message{finding.Value(w)}); err != nil {
				return fmt.Errorf("Enqueue: %w", err)
			}
			enqueued++
			return nil
		}
		before := enqueued
		taken++
		_, err := q.Dequeue()
		if errors.Is(err, dque.ErrEmpty) {
			if taken--; before > taken {
				return fmt.Errorf("Dequeue: ErrEmpty, but the size is at least %d", before-taken)
			}
			return nil
		}
		return err
	}
	return finding.Service{Clients: 3, Open: func(bool) (finding.Session, error) {
		q, err := dque.NewOrOpen("q", finding.Dir, segment, func() any { return new(message) })
		if err != nil {
			return finding.Session{}, err
		}
		return finding.Session{Step: func(int) error { return step(q) }, Close: q.Close}, nil
	}}.Run(w)
}
