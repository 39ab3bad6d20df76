package sweep

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const (
	fewSeeds = 10  // are not worth a process
	runAhead = 128 // seeds queued for each worker; their jobs fit into the smallest pipe
	maxLost  = 3   // consecutive workers that end without a result, after which none is replaced

	// maxCached bounds the seeds of a sweep whose result go test may cache. For that, workers log
	// each access to a real file, which takes disk space in proportion to the seeds.
	maxCached = 1000
)

// distributing is held by the one test whose seeds run in workers, so that parallel tests do not
// start more processes than there are cores.
var distributing sync.Mutex

// AvailableMemory is what the processes of a sweep share. Tests replace it.
var AvailableMemory = memory.Real.Available

// A Pool owns the worker processes of a sweep.
type Pool struct {
	sweep   *Sweep
	binary  string // that the workers run
	size    int
	memory  int64     // for each run in a worker: see divideMemory
	few     uint64    // seeds that start no workers
	local   uint64    // the seeds before this position run in the test process
	ahead   []*worker // the seed at position i is queued at ahead[i%size]; nil if not started
	token   *os.File  // see tokenFD
	offered bool      // the token has been put there, and not taken back
	lost    int       // see maxLost
	exiting sync.WaitGroup

	failedCleanup atomic.Pointer[string]
}

// NewPool returns a pool without processes. The test process runs as many seeds as it does by
// default, so that the checks that follow dst.Run see as much as they do without a sweep.
func NewPool(s *Sweep, set *setting.Settings, byDefault uint64) *Pool {
	p := &Pool{sweep: s, binary: testbin.Self, size: runtime.GOMAXPROCS(0), local: s.Done + byDefault, few: fewSeeds} //dst:ignore escape outside of worlds
	if set.Workers != setting.Unset {
		p.size, p.local = set.Workers, s.Done+min(byDefault, s.Left().Len()/uint64(set.Workers+1))
	}
	// Workers need a supervisor, and go test measures only this process.
	profiles := []string{"cpuprofile", "memprofile", "blockprofile", "mutexprofile", "trace"}
	wantsCoverage := testing.CoverMode() != "" && !rerun.RecordedClients().AddsCoverage
	if s.record == nil || s.record.file == nil || wantsCoverage || slices.ContainsFunc(profiles, func(name string) bool { return testbin.Flag(name) != "" }) {
		p.size = 0
	}
	if p.size == 0 || testbin.FiltersSubtests(s.Test.Name) || set.Events != "" || set.Compare != "" {
		p.local = math.MaxUint64
	}
	return p
}

// Delegate makes workers run all seeds, however few.
func (p *Pool) Delegate() {
	p.local = 0
	p.few = 0
}

// divideMemory gives equal shares to the workers and this process, and drops the workers that do not fit.
// A run may keep half of a share reachable. The rest is for its garbage and the process itself.
func (p *Pool) divideMemory() {
	available := AvailableMemory()
	p.size = int(min(int64(p.size), max(available/memory.MinShare-1, 0)))
	p.memory = available / int64(p.size+1) / 2
}

// Next returns a worker's result for the sweep's next seed, or nil if the seed has to run in this
// process. A seed that ended its worker has to, so that the supervisor reports the crash. So does one that
// needs more than a worker's share of memory.
func (p *Pool) Next(warn func(notice.Notice)) *Result {
	at := p.sweep.Done
	if at < p.local || p.ahead == nil && !p.start() {
		return nil
	}
	size := uint64(len(p.ahead))
	w := p.ahead[at%size]
	if w == nil {
		return nil
	}
	w.awaitBatch()
	r := w.receive()
	if r != nil && r.Outgrown {
		p.Close()
		p.size /= 2
		return nil
	}
	if r != nil {
		p.lost = 0
		p.queue(w, at+runAhead*size)
		return r
	}
	p.dismiss(w)
	p.ahead[at%size] = nil
	if p.lost++; p.lost < maxLost {
		p.startAt(at + size)
	} else if p.lost == maxLost {
		warn(notice.DoubtfulSetting.With("continuing with fewer workers, since they exit before running a seed; " +
			"if two processes of this test cannot run at once, set -dst.workers=0"))
	}
	return nil
}

// start starts the workers that run seeds ahead of the sweep, and reports whether it did.
func (p *Pool) start() bool {
	if p.size == 0 || p.sweep.Left().Len() <= p.few || !distributing.TryLock() {
		return false
	}
	p.divideMemory()
	if p.size == 0 {
		distributing.Unlock()
		return false
	}
	if p.sweep.Seeds.Len() > maxCached {
		testbin.BypassCache()
	}
	token, fill, err := os.Pipe()
	p.offered = err == nil && len(p.sweep.Reports) == 0
	if p.offered {
		fmt.Fprint(fill, "!")
	}
	closeAll(fill)
	p.token, p.ahead = token, make([]*worker, p.size)
	for i := range uint64(p.size) {
		p.startAt(p.sweep.Done + i)
	}
	return true
}

// startAt starts the worker whose first seed is at the given position.
func (p *Pool) startAt(at uint64) {
	w, size := startWorker(p.binary, p.sweep.Test, p.token), uint64(p.size)
	p.ahead[at%size] = w
	for i := range uint64(runAhead) {
		p.queue(w, at+i*size)
	}
}

func (p *Pool) queue(w *worker, at uint64) {
	if seed, ok := p.sweep.Seeds.At(at); ok {
		w.send(Job{Seed: seed, Until: max(p.sweep.Until.UnixMilli(), 0), Memory: p.memory}.encode())
	}
}

// OwesFailure reports whether a worker has printed a failure, while the sweep has yet to count one.
// If not, no worker prints one any more.
func (p *Pool) OwesFailure() bool {
	if p.ahead == nil || !p.offered || p.sweep.Count.Failed > 0 {
		return false
	}
	n, _ := p.token.Read(make([]byte, 1)) // it has no writer, so it does not block
	p.offered = n == 0
	return p.offered
}

// Use makes the workers for further seeds run a binary, which has the tests of this one.
func (p *Pool) Use(binary string) {
	if binary != p.binary {
		p.Close()
		p.binary = binary
	}
}

// stop dismisses the workers that run ahead. Next starts new ones.
func (p *Pool) stop() {
	if p.ahead != nil {
		p.dismiss(p.ahead...)
		closeAll(p.token)
		p.ahead = nil
		distributing.Unlock()
	}
}

// dismiss makes workers exit after their current job, with some time for the test's cleanups.
func (p *Pool) dismiss(workers ...*worker) {
	for _, w := range workers {
		if w == nil {
			continue
		}
		if closeAll(w.jobs, w.results); w.process != nil {
			p.exiting.Go(func() {
				defer closeAll(w.cleanups)
				defer time.AfterFunc(5*time.Second, func() { _ = w.process.Kill() }).Stop() //dst:ignore wallclock outside of worlds
				if state, err := w.process.Wait(); err != nil || !state.Success() {
					testbin.BypassCache() // the log of its inputs may be incomplete
					if log := w.cleanupLog(); log != "" {
						p.failedCleanup.CompareAndSwap(nil, &log)
					}
				}
			})
		}
	}
}

// Size returns the number of workers that run seeds.
func (p *Pool) Size() int { return p.size }

// CPU returns the CPU time of this process and of the workers that run seeds.
func (p *Pool) CPU() time.Duration {
	total := cpu.Total()
	for _, w := range p.ahead {
		if w != nil && w.process != nil {
			total += cpu.Of(w.process.Pid)
		}
	}
	return total
}

// Close ends all workers and waits for them.
func (p *Pool) Close() {
	p.stop()
	p.exiting.Wait()
}

// FailedCleanup ends all workers. It returns the log of one whose runs had a cleanup that failed, or nil.
func (p *Pool) FailedCleanup() *string {
	p.Close()
	return p.failedCleanup.Load()
}
