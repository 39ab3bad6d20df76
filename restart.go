package dst

import (
	"fmt"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/check/life"
)

// Crash ends the host's process where it stands, as kill -9 does: no deferred
// call runs, sockets are closed and ports free. What the process wrote to files is
// there, synced or not, since the machine stays up. If the host is down already,
// it stays down. With [RestartAlways], it boots again in both cases.
func (h *Host) Crash() { h.impl().Crash() }

// PowerLoss cuts the host's power: the process is gone as with Crash, the
// network meets silence instead of closed ports until the host boots, and what
// was not synced to disk is kept or lost as the seed decides (see package simfs).
// A host that is down, but not for this reason, loses power too.
func (h *Host) PowerLoss() { h.impl().PowerLoss() }

// LoseDisk is like [Host.PowerLoss], and also replaces the host's disk. The new one has only the files
// that the test gave the host: those from before its main first began, and those that the test has since
// written through [Host.Disk], [Host.CopyDir] and the like.
func (h *Host) LoseDisk() { h.impl().LoseDisk() }

// Stop ends the host's process as an operator does: it sends SIGTERM and waits
// until the process has ended. A program that does not handle the signal ends at
// once; one that is still there after its [Host.StopTimeout] is killed. Only the check
// [Stops] judges how it has ended. If the host is down, it stays down.
//
// A ready-made server gets the signal that its usual deployment sends, such as SIGINT for PostgreSQL.
func (h *Host) Stop() { h.impl().Stop() }

// StopTimeout sets how long the host's process may take to end after SIGTERM, before it is killed. It
// applies to [Host.Stop], to the [Restarts] of Chaos and to the check [Stops]. The default is 10
// seconds, as for docker stop. It panics if d is not positive.
func (h *Host) StopTimeout(d time.Duration) *Host {
	h.impl().StopTimeout(d)
	return h
}

// Signal sends a signal to the host's process, as kill(1) does, from outside: it
// gets to os/signal if the program asked for it there, or has the effect that it
// has on a Go program which did not. SIGHUP, SIGINT and SIGTERM end the process
// then, with an [*ExitError] that names the signal; SIGQUIT and its kin end it with
// status 2; SIGKILL ends it whatever it asked for; SIGSTOP and SIGCONT are [Host.Pause]
// and [Host.Resume]; SIGUSR1 and the rest do nothing. If the host is down, nothing
// happens.
//
// An exit does not fail the seed if the signal itself ends the process, or if it comes within 30
// seconds of SIGTERM, SIGINT or SIGQUIT. The check [Stops] judges such an exit as a stop.
func (h *Host) Signal(sig syscall.Signal) { h.impl().Signal(sig) }

// Pause stops the host from running, as SIGSTOP or a long garbage collection
// does, until Resume: time goes on, packets arrive, timers expire, and the
// process finds all that when it goes on. A host that is down does not notice.
func (h *Host) Pause() { h.impl().Pause() }

// Resume ends Pause.
func (h *Host) Resume() { h.impl().Resume() }

// Restart boots the host again, with the main that it had: on the same disk and
// clock, with fresh memory. A host that is running is crashed first. Restart
// panics if the host has no main; [Host.Boot] gives it one.
func (h *Host) Restart() { h.impl().Restart() }

// Boot is Restart with another main: to give a program to a host that was
// declared without one, or to run a newer version. With nil the host is empty.
func (h *Host) Boot(main func() error) *Host {
	h.impl().Boot(main)
	return h
}

// Upgrade stops the host gracefully and boots it with main, as one step of a rolling upgrade or
// rollback:
//
//	for _, h := range replicas {
//		h.Upgrade(dst.Main("../cmd/store")).WaitTCP(7000)
//	}
//
// Unlike [Host.Stop] followed by [Host.Boot], it cooperates with [World.Chaos]. It first waits until
// no fault has paused the host or taken it down, and until stopping it stays within [Chaos.Down].
// The host counts as down during its shutdown, and then until [Chaos.Ready] succeeds. After Chaos
// has ended, these limits delay an upgrade by at most a minute.
//
// Upgrade must be called from the test's body. It panics if main is nil.
func (h *Host) Upgrade(main func() error) *Host {
	h.impl().Upgrade(main)
	return h
}

// A RestartPolicy says when a host boots again by itself, as a service does under systemd or
// Kubernetes. The delay doubles from 100 ms to 5 s, and is reset once a process has stayed up for 10 s.
type RestartPolicy uint8

const (
	// RestartOnFailure, the default, restarts a process whose abnormal ending is excused: a host that it
	// depends on was down, unreachable or failing, its own disk or clock was faulty, or it was paused.
	// Otherwise the ending fails the seed. So it does if a run without faults has it too, or if the
	// process does not come back.
	RestartOnFailure = RestartPolicy(life.OnFailure)

	// RestartAlways restarts the host after any exit, and after [Host.Crash] or a fatal signal. A
	// nonzero status without an excuse fails the seed only as the fifth quick exit in a row.
	RestartAlways = RestartPolicy(life.Always)

	// RestartNever leaves the host down after it exits, even when the world heals. A nonzero status
	// fails the seed, during faults too, unless the test calls [Host.Err].
	RestartNever = RestartPolicy(life.Never)
)

// RestartPolicy sets when the host boots again by itself. No policy accepts a panic, or an error
// that a function main returns. RestartPolicy panics if p is not one of the constants.
func (h *Host) RestartPolicy(p RestartPolicy) *Host {
	if p > RestartNever {
		panic(fmt.Sprintf("dst: RestartPolicy of host %q: expected RestartOnFailure, RestartAlways or RestartNever, found %d", h.Name(), p))
	}
	h.impl().RestartPolicy(life.Policy(p))
	return h
}
