//go:build dst

// Package ants shows bugs of github.com/panjf2000/ants.
package ants

import (
	"errors"
	"testing"
	"time"

	"github.com/panjf2000/ants/v2"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// Submit waits in a pool that was made larger, and has room.
func TestTune(t *testing.T) {
	finding.Shows(t, 100, func(w *dst.World) (wrong error) {
		w.Host("a").Do(func() {
			pool, err := ants.NewPool(1)
			if err != nil {
				w.Fatalf("%v", err)
			}
			pool.Submit(func() { time.Sleep(24 * time.Hour) })
			started := make(chan bool)
			go pool.Submit(func() { close(started) })
			pool.Tune(2)
			select {
			case <-started:
			case <-time.After(time.Hour):
				wrong = errors.New("an hour after Tune(2), one task runs and Submit waits with the other")
			}
		})
		return wrong
	})
}

// Submit waits in a pool that has room since a task panicked.
func TestPanic(t *testing.T) {
	finding.Shows(t, 200, func(w *dst.World) (wrong error) {
		w.Host("a").Do(func() {
			pool, err := ants.NewPool(2, ants.WithPanicHandler(func(any) {}))
			if err != nil {
				w.Fatalf("%v", err)
			}
			pool.Submit(func() { time.Sleep(24 * time.Hour) })
			pool.Submit(func() { panic("a task that fails") })
			started := make(chan bool)
			go pool.Submit(func() { close(started) })
			select {
			case <-started:
			case <-time.After(time.Hour):
				wrong = errors.New("an hour after a task panicked, one task of two runs and Submit waits with another")
			}
		})
		return wrong
	}, dst.AllowPanics())
}
