//go:build dst

// Package cron shows bugs of github.com/robfig/cron.
package cron

import (
	"fmt"
	"testing"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// A job that panics once is never run again, though panics are recovered.
func TestSkip(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		runs := 0
		w.Host("a", func() error {
			c := cron.New(cron.WithChain(cron.Recover(cron.DiscardLogger), cron.SkipIfStillRunning(cron.DiscardLogger)))
			c.AddFunc("@every 1m", func() {
				if runs++; runs == 3 {
					panic("no connection")
				}
			})
			c.Run()
			return nil
		})
		time.Sleep(12 * time.Hour)
		if runs < 12*60-1 {
			return fmt.Errorf("the job ran %d times in twelve hours, once a minute was asked for", runs)
		}
		return nil
	}, dst.AllowPanics())
}
