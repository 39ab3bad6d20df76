package sched

// CollectGarbage lets hosts see garbage collections. When one of their processes calls
// [runtime.GC], the finalizers and cleanups of what it cannot reach any more are called, on
// goroutines of that process. Without it they are never called: when the garbage collector
// runs by itself depends on the machine. It is called before the world runs.
func (w *World) CollectGarbage() { rtSetCollect(w.rt, collect) }

// Attachments counts the finalizers, cleanups and weak pointers that programs have asked for, in all worlds so far.
func Attachments() uint64 { return rtAttachments() }

// collect is runtime.GC on a host. It is a scheduling point.
func collect() {
	found, start := rtCollect()
	p := CurrentProcess()
	EnterCall()
	p.m.w.note(KindProcess, p.id, uint64(found)<<8|processCollected)
	// As in the runtime, finalizers wait for each other, and so do cleanups.
	for kind, run := range [...]func(){runFinalizers, runCleanups} {
		if start[kind] {
			p.Go(run)
		}
	}
	LeaveCall()
	p.m.w.Point()
}

func runFinalizers() { rtRunDue(0) }
func runCleanups()   { rtRunDue(1) }
