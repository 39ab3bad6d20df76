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
	fewSeeds = 10 // are not worth a process
	maxLost  = 3  // consecutive workers that end without a result, after which none is replaced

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
	ahead   []*worker // that run seeds; nil if not started
	queue   queue     // of those workers
	seeds   Seeds     // in the queue
	first   uint64    // the position of its first seed in the sweep
	token   *os.File  // see tokenFD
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
	i := slices.IndexFunc(p.ahead, func(w *worker) bool { return p.first+w.place == at })
	if i < 0 {
		return nil
	}
	w := p.ahead[i]
	w.awaitBatch()
	r := w.receive()
	if r != nil && r.Outgrown {
		p.Close()
		p.size /= 2
		return nil
	}
	if r != nil {
		p.lost = 0
		w.place = r.Next
		return r
	}
	p.dismiss(w)
	p.ahead = slices.Delete(p.ahead, i, i+1)
	if p.lost++; p.lost < maxLost {
		p.addWorker()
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
	counter, err := memory.NewFile()
	if p.size == 0 || err != nil {
		closeAll(counter)
		distributing.Unlock()
		return false
	}
	if p.sweep.Seeds.Len() > maxCached {
		testbin.BypassCache()
	}
	token, fill, err := os.Pipe()
	if err == nil && len(p.sweep.Reports) == 0 {
		fmt.Fprint(fill, "!")
	}
	closeAll(fill)
	p.token = token
	p.queue = queue{counter: counter}
	p.seeds, p.first = p.sweep.Left(), p.sweep.Done
	for range p.size {
		p.addWorker()
	}
	return true
}

// addWorker starts a worker that takes seeds from the queue.
func (p *Pool) addWorker() {
	w := startWorker(p.binary, p.sweep.Test, p.token, p.queue.counter)
	w.place = p.queue.take()
	w.send(Job{Seeds: p.seeds, Listed: p.sweep.Listed(), Place: w.place, Until: max(p.sweep.Until.UnixMilli(), 0), Memory: p.memory}.encode())
	p.ahead = append(p.ahead, w)
}

// Drain lets the workers begin no further seed. It reports whether they have begun any that [Pool.Next] has
// yet to return.
func (p *Pool) Drain() bool {
	if p.ahead == nil {
		return false
	}
	p.queue.end()
	if slices.ContainsFunc(p.ahead, func(w *worker) bool { return w.place < min(p.seeds.Len(), noPlace) }) {
		return true
	}
	p.stop()
	return false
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
		closeAll(p.token, p.queue.counter)
		p.ahead = nil
		distributing.Unlock()
	}
}

// dismiss makes workers exit after their current job, with some time for the test's cleanups.
func (p *Pool) dismiss(workers ...*worker) {
	for _, w := range workers {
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

// CPU returns the CPU time of this process and of the workers that run seeds.
func (p *Pool) CPU() time.Duration {
	total := cpu.Total()
	for _, w := range p.ahead {
		if w.process != nil {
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
