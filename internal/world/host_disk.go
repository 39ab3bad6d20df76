package world

import (
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/fault/point"
)

func (h *Host) LoseDisk() { h.scriptLoss("its disk", h.loseDisk) }

// loseDisk is called in kernel context.
func (h *Host) loseDisk() {
	if h.w.request.Change.KeepPower {
		h.crash()
		return
	}
	h.end(life.Ending{Cause: life.PowerLost, Text: "lost its disk"})
	if exit := h.current.exit; exit != nil && h.m.Process() != nil {
		exit.LostDisk = true
	}
	h.m.LoseDisk()
	if !h.w.faults.chaos.Acting() {
		h.w.out.Faults.Scripted |= point.LostDisks
	}
	if guard := h.diskGuard; guard != nil && guard.Lost() {
		h.main = nil
		h.repurpose()
	}
}

// keepGivenFiles is called in kernel context when a task begins. Until a main has begun, tasks may be
// preparing its files.
func (h *Host) keepGivenFiles(t *task) {
	isMain := t.kind == taskMain
	if !h.ranTask || isMain && !h.ranMain {
		h.m.Disk().KeepGiven()
	}
	h.ranTask = true
	h.ranMain = h.ranMain || isMain
}
