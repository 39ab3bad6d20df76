package dst

import (
	"time"
)

// Failf marks the seed as failed, as [testing.T.Errorf] marks a test. The run
// goes on. It may be called from any goroutine of the world. The failure has the line of the call,
// or of its caller if the calling function has called [testing.T.Helper].
func (w *World) Failf(format string, args ...any) { w.impl().Failf(format, args...) }

// Fatalf marks the seed as failed and ends its world. The calling goroutine
// exits: its deferred calls run as far as they do not wait.
func (w *World) Fatalf(format string, args ...any) { w.impl().Fatalf(format, args...) }

// Always fails the seed, and ends its world, as soon as f returns an error. F is
// called after every step that could have changed something, and once more when
// body has returned. Name says what holds, such as "one leader at most".
// The world goes on after a violation that matches [KnownFailure].
//
// F runs on a goroutine of the world that belongs to no host. It looks at the
// program's state, which stands still meanwhile, and must not wait; state that
// the program keeps under a lock may be locked, but not for longer than a look.
func (w *World) Always(name string, f func() error) { w.impl().Always(name, f) }

// Eventually waits until f returns nil. If that takes longer than within, in
// virtual time, the seed fails with f's last error, and the body ends. The
// ready-made checks still run, unless the test has left a host down or the
// network faulty. Name says what is waited for, such as "replicas agree". F is
// called on the calling goroutine, a hundred times in that time (at least each
// second, at most each millisecond), the last time when it is over.
//
// A call of f that is running by then may finish, and its result counts. The seed fails with f's stack
// if that takes 20 minutes more, or after a second if f waits for the open function of [Embed].
func (w *World) Eventually(name string, within time.Duration, f func() error) {
	w.impl().Eventually(name, within, f)
}

// Within calls f, and fails the seed as [World.Fatalf] does if f has not returned after d of virtual
// time. The failure shows where f is blocked. Name says what f does, such as "Close":
//
//	w.Within("Close", time.Minute, func() { client.Close() })
//
// It is no failure if the caller's process ends first.
func (w *World) Within(name string, d time.Duration, f func()) { w.impl().Within(name, d, f) }
