//go:build linux && (amd64 || arm64)

package kernel

import (
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/simfs"
)

// use adds n to the machine's use of r over all boots, and ends the run if that exceeds the limit.
func (m *Machine) use(r limit.Resource, n int64) {
	m.used[r] += n
	m.sm.Uses(r, m.used[r])
}

// account charges the machine for a system call that has returned result, which is -1 on failure.
func (m *Machine) account(trap uintptr, result int64) {
	switch spec := specOf(trap); {
	case spec.has(sendsBytes):
		m.use(limit.Writes, 1)
		m.use(limit.Traffic, max(result, 0))
	case spec.has(sendsMessages):
		m.use(limit.Writes, max(result, 1))
	}
	// Measuring the disk visits every file, so it waits until the disk may have filled up.
	most := m.k.w.ResourceLimit(limit.Disk)
	if added := m.used[limit.Traffic] + m.fs.Created()*simfs.InodeCost; added-m.notStored > most {
		stored := m.fs.Stored()
		m.sm.Uses(limit.Disk, stored)
		m.notStored = added - min(stored, most-most/16)
	}
}

// noteWrite tells the world if a system call has sent data or written to a file. Printing does not
// count, since a loop that only burns time often logs each iteration.
func (p *Process) noteWrite(c *Call, result int64) {
	if result <= 0 || !specOf(c.Trap).has(sendsBytes|sendsMessages) {
		return
	}
	if f := p.lookup(c.Arg[0]); f != nil && f.kind != kindConsole {
		p.k.w.Wrote()
	}
}
