package gocmd

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
)

// A Progress shows what a command is doing. Each line that is written to it replaces the one before.
//
// A terminal has one line that is updated, and erased at the end. Any other output gets the first
// line at once, and then the current one at growing intervals, so that a log stays short.
type Progress struct {
	out      io.Writer
	terminal bool
	began    time.Time
	stop     chan struct{}

	mu       sync.Mutex
	line     string
	due      time.Duration // when a log gets its next line
	interval time.Duration // and the time from that one to the next
}

const (
	redrawInterval   = 200 * time.Millisecond
	firstLogInterval = 1500 * time.Millisecond
	lastLogInterval  = 2 * time.Minute

	eraseLine = "\r\x1b[K"
	noWrap    = "\x1b[?7l" // a line that wraps cannot be erased
	wrap      = "\x1b[?7h"
)

// NewProgress returns a Progress that writes to out until it is closed.
//
//dst:ignore wallclock a command, outside of worlds
func NewProgress(out io.Writer) *Progress {
	p := &Progress{out: out, terminal: isTerminal(out), began: time.Now(), stop: make(chan struct{}), interval: firstLogInterval}
	go func() {
		for ticks := time.Tick(redrawInterval); ; {
			select {
			case <-p.stop:
				return
			case <-ticks:
				p.update("", time.Since(p.began))
			}
		}
	}()
	return p
}

func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok || os.Getenv("TERM") == "dumb" {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// Write takes whole lines.
func (p *Progress) Write(data []byte) (int, error) {
	lines := strings.TrimSpace(string(data))
	p.update(lines[strings.LastIndexByte(lines, '\n')+1:], time.Since(p.began)) //dst:ignore wallclock a command, outside of worlds
	return len(data), nil
}

// update replaces the line unless the new one is "", and shows it if that is due.
func (p *Progress) update(line string, elapsed time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if line != "" {
		p.line = text.OneLine(line)
	}
	if p.line == "" || p.out == nil || elapsed < p.due {
		return
	}
	shown := p.line
	if elapsed >= time.Second {
		shown = fmt.Sprintf("[%v] %s", elapsed.Truncate(time.Second), shown)
	}
	if p.terminal {
		fmt.Fprint(p.out, eraseLine+noWrap+shown+wrap)
		p.due = elapsed + redrawInterval/2
		return
	}
	fmt.Fprintln(p.out, shown)
	p.due, p.interval = elapsed+p.interval, min(3*p.interval, lastLogInterval)
}

// Close erases the line of a terminal. Later lines are dropped.
func (p *Progress) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.terminal {
		fmt.Fprint(p.out, eraseLine)
	}
	p.out = nil
	close(p.stop)
}
