package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point/track"
)

// A style says which of the faults that need much of a run to themselves it has.
type style uint8

const (
	ordinary      style = iota
	withLines           // following lines takes time, and their faults use up the limit Down
	onlySequences       // if any is possible; other faults would get in their way
	onlyPauses          // one pause at a line follows another, while the other replicas are healthy
	undecided           // ordinary, unless noteStore changes it to onlyPauses
)

func (e *Engine) drawStyle() style {
	if !e.has(profiles) {
		return ordinary
	}
	const fewKinds = 4
	styles := []style{ordinary, onlySequences, withLines, withLines, withLines, withLines}
	switch {
	case mayReplicate(e):
		styles = []style{undecided, onlySequences, withLines, withLines, withLines, undecided}
	case len(timed(e.possible())) > fewKinds: // most bugs need one of those, which faults at lines keep away
		styles = []style{ordinary, ordinary, ordinary, withLines}
	}
	return styles[e.draws("style", 0).N(len(styles))]
}

// noteStore is called when the Go program of h changes a file. Three such targets are probably
// replicas with a leader, which a pause can depose.
func (e *Engine) noteStore(h Host) {
	faultFree := e.mix.interval == 0
	if e.style != undecided || faultFree {
		return
	}
	if slices.Contains(e.stores, h) || !e.IsTarget(h) {
		return
	}
	e.stores = append(e.stores, h)
	mayPause := slices.ContainsFunc(e.possible(), func(k *kind) bool { return k.aim == pauseAtLine })
	asksForMore := e.config.Kinds&^Default() != 0
	if len(e.stores) < 3 || !mayPause || asksForMore {
		return
	}
	e.world.Logf("chaos: selected only pauses at lines")
	e.style = onlyPauses
	e.mix.selection = selection{}
	e.selectExtras()
	e.aiming.current = false
}

// A wakeup is the end of a fault that has held a goroutine.
type wakeup struct {
	host Host
	at   int64
}

// passesOver reports whether a run with only pauses saves its time for a better visit of a line.
//
// A pause changes most if its host has a role of its own, such as the leader's, so it avoids the
// lines that other hosts are running too, for a while. It also avoids a host that has just woken,
// whose late goroutine would otherwise be paused at one line after another.
func (e *Engine) passesOver(t *target, h Host, v *track.Visit) bool {
	if e.style != onlyPauses {
		return false
	}
	now := e.sim.Now()
	idle := time.Duration(now - max(e.woken.at, e.start))
	if idle > e.length(election) {
		return false
	}
	if h == e.woken.host && idle < e.length(startup) {
		return true
	}
	return slices.ContainsFunc(e.aiming.lines[v.Subject], func(other *target) bool {
		return other != t && time.Duration(now-other.latest) < e.length(shortTimeout)
	})
}
