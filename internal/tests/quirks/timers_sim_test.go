//go:build dst

package quirks

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

const timeout = 20 * time.Millisecond

// longer returns a timeout that is meant to expire second.
func longer(v variant) time.Duration {
	if v == buggy {
		return timeout + 30*time.Microsecond
	}
	return 2 * timeout
}

func renewsLease(v variant) bool {
	renewed := make(chan bool, 2)
	time.AfterFunc(timeout, func() { renewed <- true })
	time.AfterFunc(longer(v), func() { renewed <- false })
	return <-renewed
}

func reportsContext(v variant) bool {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	select {
	case <-ctx.Done():
		return true
	case <-time.After(longer(v)):
		return false
	}
}

func readsUntilDeadline(v variant) bool {
	c := must(net.ListenPacket("udp", ":53"))
	check(c.SetDeadline(time.Now().Add(timeout)))
	watchdog := time.AfterFunc(longer(v), func() {})
	_, _, err := c.ReadFrom(make([]byte, 1))
	return err != nil && watchdog.Stop()
}

func countsSleeps(v variant) bool { return keepsTime(v, time.Sleep) }

func countsNanosleeps(v variant) bool {
	return keepsTime(v, func(d time.Duration) {
		check(syscall.Nanosleep(new(syscall.NsecToTimespec(int64(d))), nil))
	})
}

// keepsTime reports whether a periodic loop ends on time. The bug lets the errors add up.
func keepsTime(v variant, sleep func(time.Duration)) bool {
	next := time.Now()
	for range 100 {
		next = next.Add(timeout)
		if v == buggy {
			sleep(timeout)
		} else {
			sleep(time.Until(next))
		}
	}
	late := time.Since(next)
	return 0 <= late && late < 2*time.Millisecond
}

// The runtime fires timers in order, so the earlier channel wins a select that waits for both.
func TestChannelTimersKeepOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			select {
			case <-time.After(timeout):
			case <-time.After(timeout + time.Microsecond):
				w.Failf("the later timer won")
			}
		})
	}, dst.Seeds(seeds))
}

func TestBodyIsPunctual(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a", func() error {
			for {
				time.Sleep(300 * time.Microsecond)
			}
		})
		timer := time.NewTimer(time.Hour)
		for range 20 {
			start := time.Now()
			time.Sleep(time.Millisecond)
			timer.Reset(time.Millisecond)
			<-timer.C
			if took := time.Since(start); took > 2030*time.Microsecond {
				w.Failf("two waits of 1ms took %v", took)
			}
		}
	}, dst.Seeds(seeds))
}
