package dst

import (
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/fault/point"
)

// LoseDisk is like [Host.PowerLoss], and also replaces the host's disk. The new one has only the files
// that the test gave the host: those from before its main first began, and those that the test has since
// written through [Host.Disk], [Host.CopyDir] and the like.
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
		hook.Of(h.m.Disk()).KeepGiven(h.m.Disk())
	}
	h.ranTask = true
	h.ranMain = h.ranMain || isMain
}
