package sweep

import (
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Difference is the first step at which a run departs from another. It is zero if there is none.
type Difference struct {
	Index int
	Step  string // what the run did there, for the user
}

// CompareFresh makes a rerun the first run of a new process, which compares it with the digests of
// another run's steps, if there are any. It returns nil if the sweep may not use workers, or if the
// process ends or has no result by the deadline.
func (p *Pool) CompareFresh(seed uint64, in trial.Input, digests []uint32, deadline time.Time) *Result {
	if p.size == 0 {
		return nil
	}
	w := startWorker(testbin.Self, p.sweep.Test, nil, nil)
	defer p.dismiss(w)
	if w.process == nil || w.jobs.SetDeadline(deadline) != nil || w.results.SetDeadline(deadline) != nil {
		return nil
	}
	job := rerunJob(seed, in)
	job.Digests = digests
	w.send(job.encode())
	return w.receive()
}
