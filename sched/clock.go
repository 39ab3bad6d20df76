package sched

// A rate is by how much a machine's clock runs faster than the world's, in parts per
// billion; it is negative if it runs slower.
type rate struct {
	drift int64 // the error of its oscillator
	slew  int64 // due to a correction that is under way
	event Event // the end of that correction
}

// slewRate is how much a clock is sped up or slowed down to correct it, in parts
// per billion: what adjtime(3) and ntpd use, 500 parts per million.
const slewRate = 500_000

// Monotonic returns the machine's monotonic clock. It starts at the world's time and
// moves away from it by the machine's drift.
func (m *Machine) Monotonic() int64 {
	d := m.w.rt.now - m.clock.base
	return m.clock.mono0 + d + scale(d, m.clock.ppb)
}

// Wall returns the machine's wall clock in nanoseconds since the Unix epoch.
func (m *Machine) Wall() int64 { return m.Monotonic() + m.clock.wall }

// StepWall moves the machine's wall clock; the monotonic clock and timers go on.
func (m *Machine) StepWall(d int64) {
	m.w.note(KindFault, m.id, uint64(d))
	m.clock.wall += d
	if m.Stepped != nil {
		m.Stepped(d)
	}
}

// SetDrift lets the machine's clock run faster, in parts per billion, from now on. Timers
// that are set already fire at the virtual time that they were given: the runtime computed
// it from the rate of that moment.
func (m *Machine) SetDrift(ppb int64) {
	m.w.note(KindFault, m.id, uint64(ppb))
	m.rate.drift = ppb
	m.setRate()
}

// Slew corrects the machine's clock by d nanoseconds, little by little: it runs
// faster or slower by slewRate until that is done. A correction that is under
// way ends.
func (m *Machine) Slew(d int64) {
	m.w.note(KindFault, m.id, uint64(d)^slewRate)
	m.w.Cancel(&m.rate.event)
	m.rate.slew = 0
	if d != 0 {
		m.rate.slew = slewRate
		lasts := d * (1e9 / slewRate)
		if d < 0 {
			m.rate.slew, lasts = -slewRate, -lasts
		}
		m.w.Schedule(&m.rate.event, m.w.rt.now+lasts, slewed{m})
	}
	m.setRate()
}

// slewed is the end of a correction.
type slewed struct{ m *Machine }

func (s slewed) Fire() {
	s.m.rate.slew = 0
	s.m.setRate()
}

// Slewing returns how much is left of a correction, in nanoseconds.
func (m *Machine) Slewing() int64 {
	if m.rate.slew == 0 {
		return 0
	}
	return scale(m.rate.event.when-m.w.rt.now, m.rate.slew)
}

// setRate makes the clock run as its rate says, from now on. What it shows now becomes its
// new base, or the new rate would count for the time before as well, and the clock would jump.
func (m *Machine) setRate() {
	m.clock.mono0 = m.Monotonic()
	m.clock.base = m.w.rt.now
	m.clock.ppb = m.rate.drift + m.rate.slew
}

// Drift returns what SetDrift set.
func (m *Machine) Drift() int64 { return m.rate.drift }

// Rate returns how much faster the clock runs now, in parts per billion.
func (m *Machine) Rate() int64 { return m.clock.ppb }

// scale returns d × ppb / 1e9 without overflow.
func scale(d, ppb int64) int64 { return d/1e9*ppb + d%1e9*ppb/1e9 }

// ObserveClock has read called in kernel context whenever Go code reads the wall clock.
func (w *World) ObserveClock(read func()) { w.rt.readClock = read }
