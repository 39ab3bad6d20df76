package sched

// A Host is a machine together with the process that it booted.
//
// Deprecated: Use [Machine] for the name and the clock, and [Process] for goroutines.
type Host = Machine

// KindHost marks trace entries about a host's process.
//
// Deprecated: Use [KindProcess].
const KindHost = KindProcess

// NewHost declares a machine and boots it, in kernel context.
//
// Deprecated: Use [World.NewMachine] and [Machine.Boot].
func (w *World) NewHost(name string) *Host {
	m := w.NewMachine(name)
	m.Boot()
	return m
}

// Hosts returns the world's machines.
//
// Deprecated: Use [World.Machines].
func (w *World) Hosts() []*Host { return w.Machines() }

// Base returns the machine of the test itself.
//
// Deprecated: Call [CurrentProcess] in the function given to [World.Run].
func (w *World) Base() *Host { return w.machines[0] }

// CurrentHost returns the machine of the calling goroutine, or nil outside of a world.
//
// Deprecated: Use [CurrentProcess] and [Process.Machine].
func CurrentHost() *Host {
	if p := CurrentProcess(); p != nil {
		return p.m
	}
	return nil
}

// booted returns the process that Boot started, or nil if it is dead. Callers may be outside of
// kernel context, where only the token orders the accesses.
//
//go:norace
func (m *Machine) booted() *Process {
	for _, p := range m.processes {
		if p.id == m.id {
			return p
		}
	}
	return nil
}

// Go starts f as a goroutine of the booted process, unless that is dead.
//
// Deprecated: Use [Process.Go].
func (m *Machine) Go(f func()) {
	if p := m.booted(); p != nil {
		p.Go(f)
	}
}

// Goroutines returns the number of goroutines in the booted process.
//
// Deprecated: Use [Process.Goroutines].
func (m *Machine) Goroutines() int {
	if p := m.booted(); p != nil {
		return p.Goroutines()
	}
	return 0
}

// Kill kills the booted process, in kernel context.
//
// Deprecated: Use [Process.Kill].
func (m *Machine) Kill() {
	if p := m.booted(); p != nil {
		p.Kill()
	}
}

// Dead reports whether the booted process was killed.
//
// Deprecated: Use [Process.Dead].
func (m *Machine) Dead() bool { return m.booted() == nil }

// Pause pauses the booted process, in kernel context.
//
// Deprecated: Use [Process.Pause].
func (m *Machine) Pause() {
	if p := m.booted(); p != nil {
		p.Pause()
	}
}

// Resume undoes Pause.
//
// Deprecated: Use [Process.Resume].
func (m *Machine) Resume() {
	if p := m.booted(); p != nil {
		p.Resume()
	}
}

// Paused reports whether the booted process is paused.
//
// Deprecated: Use [Process.Paused].
func (m *Machine) Paused() bool {
	p := m.booted()
	return p != nil && p.Paused()
}

// Incarnation counts the machine's boots, from 1.
//
// Deprecated: Use [Machine.Boots].
func (m *Machine) Incarnation() int { return m.Boots() }

// Machine returns m.
//
// Deprecated: Use [Process.Machine].
func (m *Machine) Machine() *Machine { return m }

// WallOffset returns how far the wall clock is ahead of the monotonic clock, in nanoseconds.
//
// Deprecated: Subtract [Machine.Monotonic] from [Machine.Wall].
func (m *Machine) WallOffset() int64 { return m.Wall() - m.Monotonic() }

// Own has no effect.
//
// Deprecated: Each process has its own package variables, except those of _test.go files.
func Own(p any) {}

// OwnNow has no effect.
//
// Deprecated: Each process has its own package variables, except those of _test.go files.
func (w *World) OwnNow(p any) {}
