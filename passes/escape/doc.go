// Package escape defines an Analyzer that reports what even a simulator of the
// operating system cannot make deterministic, or refuses.
//
// # Analyzer escape
//
// escape: report what the simulator cannot make deterministic, or refuses
//
// The analyzer reports:
//
//   - other programs (os/exec, os.StartProcess, syscall.Exec), plugins, cgo, and
//     system call instructions in assembly, with the chain of calls if another module uses them;
//   - iteration over maps whose keys are or contain pointers, if the order has an effect: it
//     depends on addresses;
//   - addresses as text or numbers: %p; pointers, channels and functions that are printed; a pointer
//     converted to a number that is kept or computed with; the raw bytes of a value that
//     holds a pointer;
//   - runtime.ReadMemStats, NumCPU, GOMAXPROCS and NumGoroutine in decisions, goroutine ids parsed out of
//     stacks, and finalizers and cleanups that do more than release something: when they run is up
//     to the garbage collector.
//
// With -sim, it omits what follows from the seed in a simulation: map order, pointers printed by
// fmt, the last item, and the system call instructions of amd64.
package escape
