package sched

// A Class says which part of a world a fault affects.
type Class uint8

// The classes of faults.
const (
	ClassNetwork Class = iota + 1 // partitions, interfaces, the name server
	ClassLink                     // link settings and rules, which act through random decisions
	ClassKill
	ClassPause
	ClassClock
	ClassDisk       // errors, latency and space
	ClassFile       // the test damages a file
	ClassConnection // breaks one TCP connection
	ClassShutdown   // a SIGTERM from Chaos
)

// An Observer follows the faults of a run in order to diagnose it. Its methods are called in kernel
// context.
type Observer interface {
	// Decided is called before the draws of a recorded decision.
	Decided(Decision)
	// Injects is called before a scripted fault, and reports whether the fault is to take effect.
	Injects(c Class, hosts []string, clause string) bool
}

// Observe sets the world's observer. It is called before Run.
func (w *World) Observe(o Observer) { w.observer, w.NoClauses = o, false }

// Injects reports whether a fault that the test requests is to take effect. It does, except in a
// rerun that tests whether a failure needs the fault. Clause describes it in the past tense.
func (w *World) Injects(c Class, clause func() string, hosts ...string) bool {
	if w.NoClauses {
		return w.observer.Injects(c, append([]string(nil), hosts...), "")
	}
	return w.observer == nil || w.observer.Injects(c, append([]string(nil), hosts...), clause())
}

// InKernel reports whether the calling goroutine is in kernel context, where it cannot block.
func InKernel() bool { return rtInKernel() }

// Firing reports whether an event is running, so that the current goroutine is not the one acting.
func (w *World) Firing() bool { return w.firing }
