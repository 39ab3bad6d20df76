package dst

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
)

// A RestartPolicy says when a host boots again by itself, as a service does under systemd or
// Kubernetes. The delay doubles from 100 ms to 5 s, and is reset once a process has stayed up for 10 s.
type RestartPolicy uint8

const (
	// RestartOnFailure, the default, restarts a program that exits with a nonzero status, if it has
	// lived while a fault was in effect or another host was recovering. Otherwise the exit fails the
	// seed. Once the test has called [World.Chaos], the same applies to functions that call os.Exit.
	RestartOnFailure = RestartPolicy(life.OnFailure)

	// RestartAlways restarts the host after any exit, and after [Host.Crash] or a fatal signal. A
	// nonzero status in a healthy world fails the seed only as the fifth quick exit in a row.
	RestartAlways = RestartPolicy(life.Always)

	// RestartNever leaves the host down after it exits, even when the world heals. A nonzero status
	// fails the seed, during faults too, unless the test calls [Host.Err].
	RestartNever = RestartPolicy(life.Never)
)

// RestartPolicy sets when the host boots again by itself. Under any policy, a panic or an error
// that a function main returns fails the seed. It panics if p is not one of the constants.
func (h *Host) RestartPolicy(p RestartPolicy) *Host {
	if p > RestartNever {
		panic(fmt.Sprintf("dst: RestartPolicy of host %q: expected RestartOnFailure, RestartAlways or RestartNever, found %d", h.name, p))
	}
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.service.Policy = life.Policy(p)
	return h
}

// restartByItself ends a backoff. Like the rest of this file, it runs in kernel context.
func (h *Host) restartByItself() {
	if h.w.chaos == nil || h.w.chaos.Restarts(chaosHost{h.m, h}) {
		h.w.event(h, "restarts, since it %s", h.current.End.Text)
		h.boot()
	}
}

// keepDown cancels the restart of a host that is down.
func (h *Host) keepDown() {
	if b := h.current; b.Restarting() {
		h.w.sw.Cancel(&b.timer)
		b.KeepDown()
	}
}

// supervised implements [life.World].
type supervised struct{ *World }

func (w supervised) Faulty() bool {
	diskFails := func(h *Host) bool { return hook.Of(h.m.Disk()).Faulty() }
	return w.chaos.Faulty() || w.injector.scripted && (hook.Of(w.net).Faulty() || slices.ContainsFunc(w.hosts, diskFails))
}

func (w supervised) Hiccups() uint64 {
	if w.chaos == nil {
		return 0
	}
	return uint64(w.sw.Stalled()) + w.net.Total().Lost
}

// awaitRecovery blocks until all hosts have come back after Chaos. It is called outside kernel context.
func (w *World) awaitRecovery() {
	for deadline := w.sw.Elapsed() + life.Patience; !w.recovered(deadline); {
		time.Sleep(100 * time.Millisecond) //dst:ignore wallclock virtual: it runs in a world
	}
}

// recovered reports whether awaitRecovery is over, and then names the hosts that it gives up on.
func (w *World) recovered(deadline time.Duration) bool {
	sched.Enter()
	defer sched.Leave()
	if w.chaos.Running() { // a later call
		return true
	} else if w.sw.Elapsed() < deadline && w.supervisor.Pending() {
		return false
	}
	for _, notice := range w.supervisor.Missing() {
		w.warn(notice)
	}
	return true
}

// concludeEndings reports the endings that the test has not examined, when the run is over.
func (w *World) concludeEndings() {
	failures, notices := w.supervisor.Conclude()
	for _, f := range failures {
		w.out.Fail(f)
	}
	if len(w.out.Failures) == 0 {
		for _, n := range notices {
			w.warn(n)
		}
	}
}

// suggestAllowPanics is called when a panic fails the seed. Some programs call panic in place of
// os.Exit, which a fault would have excused.
func (h *Host) suggestAllowPanics(e life.Ending) {
	if !e.RuntimeError && h.circumstances(e).Exposure >= life.Recovery {
		h.w.note("if " + h.name + " panics on purpose when a server is down, and production restarts it, pass dst.AllowPanics() to dst.Run")
	}
}

// outputTail returns a clause that quotes the host's last line of output, for a failure's message,
// and its last few lines if there are several.
func (h *Host) outputTail() (last, tail string) {
	var lines []string
	h.w.out.Journal.Written(h.name, func(_ journal.Line, s string) { lines = append(lines, text.WithoutColors(s)) })
	n := len(lines)
	if n > 0 && h.reason != nil {
		last = fmt.Sprintf("; last output: %.300s", h.reason(lines))
	} else if n > 0 {
		last = fmt.Sprintf("; last output: %.200q", lines[n-1])
	}
	if n > 1 {
		tail = strings.Join(lines[max(0, n-10):], "\n")
	}
	return last, tail
}
