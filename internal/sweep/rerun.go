package sweep

import (
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Rerunner reruns a failed seed in this process and in workers. It uses a worker only after that
// has reproduced the failure, and never waits for one to start.
type Rerunner struct {
	pool   *Pool
	failed *trial.Outcome
	base   trial.Input
	local  func(trial.Request) *trial.Outcome

	all, trusted []*worker
	responded    chan *worker // their first result can be read
}

// Rerunner gives the pool's cores to the reruns of a failure, until the result is closed. Base is
// the input that reproduces the failure, and local runs a request in this process.
func (p *Pool) Rerunner(failed *trial.Outcome, base trial.Input, local func(trial.Request) *trial.Outcome) *Rerunner {
	p.Close() // the CPU time of a worker is added to that of the run during which it exits
	r := &Rerunner{pool: p, failed: failed, base: base, local: local, responded: make(chan *worker, p.size)}
	if p.sweep.Budget > 0 { // many of their runs would turn out to be needless
		return r
	}
	if failed.MemoryLimit > 0 { // each of them would grow to that
		return r
	}
	p.divideMemory()
	for range p.size - 1 {
		r.start()
	}
	return r
}

func (r *Rerunner) start() {
	w, job := startWorker(testbin.Self, r.pool.sweep.Test, nil, nil), r.job(r.base)
	r.all = append(r.all, w)
	// This runs beside a world, so it must not share locks with the test, as encoding/json would.
	r.pool.exiting.Go(func() {
		w.send(job)
		_, _ = w.lines.Peek(1)
		r.responded <- w
	})
}

func (r *Rerunner) job(req trial.Input) []byte {
	req.Mode = r.base.Mode
	job := rerunJob(r.failed.Seed(), req)
	job.Memory = r.pool.memory
	return job.encode()
}

func rerunJob(seed uint64, req trial.Input) Job {
	return Job{Seed: seed, Rerun: &req, Plan: (*planFields)(req.Plan)}
}

// Width counts this process and the workers that have reproduced the failure so far.
func (r *Rerunner) Width() int {
	for len(r.responded) > 0 {
		w := <-r.responded
		if got := w.receive(); got != nil && got.Run.Fingerprint == r.failed.Fingerprint() && got.Summary.Symptom.Same(cause.Of(&r.failed.Failures[0])) {
			r.trusted = append(r.trusted, w)
		}
	}
	return 1 + len(r.trusted)
}

// Run runs a request in this process.
func (r *Rerunner) Run(req trial.Request) *trial.Outcome { return r.local(req) }

// RunAll runs the first request in this process and the others in workers. A request that ends its
// worker has the zero Summary, and the worker is replaced. One that outgrows its worker runs here.
func (r *Rerunner) RunAll(list []trial.Input) []trial.Summary {
	workers := r.trusted[:len(list)-1]
	r.trusted = r.trusted[len(workers):]
	for i, w := range workers {
		w.send(r.job(list[i+1]))
	}
	summaries := make([]trial.Summary, len(list))
	summaries[0] = r.Run(trial.Request{Input: list[0]}).Summary()
	for i, w := range workers {
		switch got := w.receive(); {
		case got == nil:
			r.start()
		case got.Outgrown:
			summaries[i+1] = r.Run(trial.Request{Input: list[i+1]}).Summary()
		default:
			summaries[i+1], r.trusted = got.Summary, append(r.trusted, w)
		}
	}
	return summaries
}

// Close dismisses the workers.
func (r *Rerunner) Close() { r.pool.dismiss(r.all...) }
