package sweep

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A progress is a line on the terminal that tells how far a long sweep has come. Without a terminal,
// the dst command prints the line at growing intervals.
type progress struct {
	began, last time.Time
	resumed     time.Time // when other work than seeds was last shown, or zero
	ran         uint64    // seeds since then, or since it began
	shown       bool
}

const (
	quiet = 2 * time.Second        // before there is a line
	often = 250 * time.Millisecond // it changes

	firstLogInterval = 10 * time.Second
	lastLogInterval  = 5 * time.Minute
)

// terminal returns the terminal of whoever runs the tests, or nil. Go test reads what tests
// print, so the dst command says which one that is.
var terminal = sync.OnceValue(func() *os.File {
	if path, ok := syscall.Getenv(rerun.Terminal); ok && path != "" {
		if f, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil && testbin.IsTerminal(f) {
			return f
		}
		return nil
	}
	if testbin.IsTerminal(os.Stdout) && testbin.IsTerminal(os.Stderr) {
		return os.NewFile(os.Stderr.Fd(), "terminal") // one that no test waits for
	}
	return nil
})

// ShowProgress updates the progress line after a seed.
func (s *Sweep) ShowProgress() {
	p := &s.progress
	p.ran++
	p.show(func(now time.Time) string { return p.text(s, now) })
}

// ShowStatus puts a text on the progress line, and reports whether the user can see that line.
func (s *Sweep) ShowStatus(text string) bool {
	s.progress.resumed, s.progress.ran = time.Now(), 0 //dst:ignore wallclock outside of worlds
	s.progress.show(func(time.Time) string { return s.Test.Name + ": " + text })
	return terminal() != nil || testbin.Relay() != nil
}

// show updates the line if that is due.
func (p *progress) show(text func(now time.Time) string) {
	now := time.Now() //dst:ignore wallclock outside of worlds
	if p.began.IsZero() {
		p.began, p.last = now, now
	}
	switch {
	case now.Sub(p.began) < quiet || now.Sub(p.last) < often:
	case terminal() != nil:
		p.last, p.shown = now, true
		fmt.Fprintf(terminal(), "\r\x1b[K%s", text(now))
	case p.logIsDue(now) && testbin.Relay() != nil:
		p.last = now
		fmt.Fprintf(testbin.Relay(), "dst: running %s %s\n", testbin.Package(), text(now))
	}
}

// logIsDue reports whether a log gets another line. The sweep's age triples from one to the next.
func (p *progress) logIsDue(now time.Time) bool {
	interval := max(2*p.last.Sub(p.began), firstLogInterval)
	return now.Sub(p.last) >= min(interval, lastLogInterval)
}

func (p *progress) text(s *Sweep, now time.Time) string {
	all, left := s.Seeds.Len(), s.Left().Len()
	text := fmt.Sprintf("%s: %d of %d seeds", s.Test.Name, all-left, all)
	if s.timed() {
		text = fmt.Sprintf("%s: %d seeds", s.Test.Name, all-left)
	}
	if n := len(s.Failed); n > 0 {
		text += fmt.Sprintf(", %d failed", n)
	}
	rate := float64(p.ran) / now.Sub(cmp.Or(p.resumed, p.began)).Seconds()
	if rate < 100 {
		text += fmt.Sprintf(", %.3g a second", rate)
	} else { // without an exponent
		text += fmt.Sprintf(", %.0f a second", rate)
	}
	seconds := float64(left) / rate
	if !s.Until.IsZero() {
		seconds = min(seconds, max(0, s.Until.Sub(now).Seconds()))
	}
	if s.Budget > 0 {
		return text + fmt.Sprintf(", %v of CPU time left", max(0, s.Budget-s.CPU).Round(time.Second))
	}
	if seconds < 1e9 {
		text += fmt.Sprintf(", %v left", time.Duration(seconds)*time.Second)
	}
	return text
}

// ClearProgress removes the progress line before other output.
func (s *Sweep) ClearProgress() {
	if p := &s.progress; p.shown {
		fmt.Fprint(terminal(), "\r\x1b[K")
		p.shown = false
	}
}
