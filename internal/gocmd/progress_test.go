package gocmd

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestProgressKeepsLogShort(t *testing.T) {
	var log strings.Builder
	p := &Progress{out: &log, interval: firstLogInterval}
	for second := range 300 {
		line := ""
		if second < 20 {
			line = fmt.Sprint("step ", second)
		}
		p.update(line, time.Duration(second)*time.Second)
	}
	want := "step 0\n[2s] step 2\n[7s] step 7\n[21s] step 19\n[1m2s] step 19\n[3m2s] step 19\n"
	if log.String() != want {
		t.Errorf("got:\n%swant:\n%s", &log, want)
	}
}

func TestProgressUpdatesOneLine(t *testing.T) {
	var screen strings.Builder
	p := &Progress{out: &screen, terminal: true, stop: make(chan struct{})}
	p.update("building \x1b[2J", 0)
	p.update("running", 3*time.Second)
	p.Close()
	p.update("late", 4*time.Second)
	want := eraseLine + noWrap + `building \x1b[2J` + wrap + eraseLine + noWrap + "[3s] running" + wrap + eraseLine
	if screen.String() != want {
		t.Errorf("got %q, want %q", &screen, want)
	}
}
