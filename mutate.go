package dst

import (
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// mutate makes the world wrong on purpose.
func (w *World) mutate(m trial.Mutation) {
	w.mutation = m
	if m == trial.DuplicateUDP {
		hook.Of(w.net).Twice = func() bool { w.out.Noticed++; return true }
	}
}

// mutate is called when the host boots with a main, in kernel context.
func (h *Host) mutate() {
	w := h.w
	deafen := func(kind simfs.Kind) {
		hook.Of(h.Disk()).Deafen = func(k simfs.Kind) bool {
			if k == kind {
				w.out.Noticed++
			}
			return k == kind
		}
	}
	switch w.mutation {
	case trial.NoFileSync:
		deafen(simfs.Regular)
	case trial.NoDirSync:
		deafen(simfs.Directory)
		h.Disk().SetModel(simfs.Any)
	case trial.ResetDisk:
		if h.first == nil || h.Disk().Snapshot().Digest() == h.first.Digest() {
			return
		}
		w.out.Noticed++
		h.Disk().Restore(h.first)
	}
}

// remember is called when main is about to begin.
func (h *Host) remember() {
	if h.w.mutation == trial.ResetDisk && h.first == nil {
		sched.Enter()
		h.first = h.Disk().Snapshot()
		sched.Leave()
	}
}
