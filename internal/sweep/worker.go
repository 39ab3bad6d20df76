package sweep

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Job is a run that is requested from a worker.
type Job struct {
	Seed    uint64
	Seeds   Seeds           `json:",omitzero"` // of which the worker runs those that it takes from the queue
	Listed  []cause.Symptom `json:",omitzero"` // that the sweep has had before them
	Place   uint64          `json:",omitzero"` // of the first of them
	Rerun   *trial.Input    `json:",omitzero"` // nil for the first runs of Seeds
	Plan    *planFields     `json:",omitzero"` // carries Rerun.Plan
	Until   int64           `json:",omitzero"` // that of the sweep, in Unix milliseconds
	Digests []uint32        `json:",omitzero"` // of the steps with which to compare a rerun
	Memory  int64           `json:",omitzero"` // see [trial.Request]
}

// A Result is what a job returns.
type Result struct {
	Run         report.Seed
	Probes      []trial.Reached `json:",omitzero"`
	Notices     notice.List     `json:",omitzero"`
	Points      *report.Points  `json:",omitzero"`
	Faults      trial.Faults    `json:",omitzero"`
	Work        trial.Work      `json:",omitzero"`
	Took        time.Duration
	OwnSteps    uint64        `json:",omitzero"` // of the body, without the load of checks
	LongestWait time.Duration `json:",omitzero"` // see [trial.Facts]
	Busy        bool          `json:",omitzero"` // likewise
	Output      []byte        `json:",omitzero"` // that the worker printed
	Announced   bool          `json:",omitzero"` // the worker has shown the failure to the user
	CutOff      string        `json:",omitzero"` // if the seed has outlasted -dst.time, how far it came
	LogTail     string        `json:",omitzero"` // of a failed run, which the test process may not be able to repeat

	Asked []Question `json:",omitzero"` // by the run, which is valid only if the test process has the same answers

	Outgrown bool   `json:",omitzero"` // a run has needed more than Job.Memory, so there is no result
	Next     uint64 `json:",omitzero"` // the place in Job.Seeds that the worker has taken next

	Summary    trial.Summary `json:",omitzero"` // of a rerun
	Difference Difference    `json:",omitzero"` // from Job.Digests
}

// A Question is a call of [trial.Hooks.Listed]. A worker answers it from Job.Listed and its own seeds.
type Question struct {
	Symptom cause.Symptom
	Listed  bool
}

// planFields is encoded field by field, since the text form of a plan omits some.
type planFields trial.Plan

// workVar holds the [artifact.Test] that a worker serves, as JSON.
const workVar = "DST_WORK"

// A worker's descriptors. Its standard output and error go to a file, to be shown in seed order.
const (
	jobsFD = 3 + iota
	resultsFD
	screenFD  // the standard output of the test process
	tokenFD   // a pipe with at most one byte, which entitles its reader to use the screen
	cleanupFD // for the log of cleanups that have failed
	queueFD   // see [queue]
)

// stdout is the standard output, even if tests replace os.Stdout.
var stdout = os.Stdout

// Assignment returns the call of dst.Run that this process serves, if it is a worker.
func Assignment() (t artifact.Test, ok bool) {
	value, ok := syscall.Getenv(workVar) // os.Getenv would make it part of go test's cache key
	return t, ok && json.Unmarshal([]byte(value), &t) == nil
}

// Serve runs jobs in a worker until it is dismissed. The first announcement that any worker of a
// sweep returns is printed at once, ahead of its turn.
func Serve(run func(Job) (r *Result, announcement string)) {
	jobs, results := json.NewDecoder(os.NewFile(jobsFD, "jobs")), json.NewEncoder(os.NewFile(resultsFD, "results"))
	respond := func(r *Result) (goesOn bool) {
		return results.Encode(r) == nil && !r.Outgrown // its memory is for the test process
	}
	TakeOutput()
	for j := (Job{}); jobs.Decode(&j) == nil; j = (Job{}) {
		if j.Rerun == nil {
			serveSeeds(j, run, respond)
			return
		}
		j.Rerun.Plan = (*trial.Plan)(j.Plan)
		r, _ := run(j)
		TakeOutput()
		if j.Rerun.Future != 0 {
			r.Summary.Decisions = nil // no plan reproduces them, and decoding them can cost as much as a run
		}
		if !respond(r) {
			return
		}
	}
}

// serveSeeds runs seeds of a job until the queue or the time of the sweep has ended.
func serveSeeds(j Job, run func(Job) (*Result, string), respond func(*Result) (goesOn bool)) {
	screen, token := os.NewFile(screenFD, "screen"), os.NewFile(tokenFD, "token")
	q := queue{counter: os.NewFile(queueFD, "queue")}
	for j.Place < min(j.Seeds.Len(), noPlace) {
		j.Seed, _ = j.Seeds.At(j.Place)
		r, announcement := run(j)
		if announcement != "" {
			if n, _ := token.Read(make([]byte, 1)); n > 0 {
				fmt.Fprintln(screen, announcement)
				r.Announced = true
			}
		}
		r.Output = TakeOutput()
		if j.Until > 0 && time.Now().UnixMilli() > j.Until { //dst:ignore wallclock outside of worlds
			q.end()
		}
		j.Place = q.take()
		r.Next = j.Place
		if !respond(r) {
			return
		}
	}
}

// maxCleanupLog fits into the smallest pipe, which is read only when the worker has ended.
const maxCleanupLog = 4000

// FailCleanup tells the test process that a cleanup of this worker's runs has failed.
func FailCleanup(log string) {
	fmt.Fprintln(os.NewFile(cleanupFD, "cleanups"), text.Shorten(log, maxCleanupLog))
}

// cleanupLog returns what a worker that has ended has passed to [FailCleanup], or "".
//
//dst:ignore wallclock outside of worlds
func (w *worker) cleanupLog() string {
	_ = w.cleanups.SetReadDeadline(time.Now().Add(time.Second)) // a child of the worker may hold the pipe
	log := make([]byte, maxCleanupLog)
	n, _ := w.cleanups.Read(log)
	return string(log[:n])
}

// TakeOutput returns what a worker has printed, and empties the file.
func TakeOutput() []byte {
	output := Output()
	if output != nil {
		_ = stdout.Truncate(0) // at worst, output is repeated
	}
	return output
}

// Output returns what this process, which must be a worker, has printed during its current job.
func Output() []byte {
	size, err := stdout.Seek(0, io.SeekEnd)
	if err != nil || size == 0 {
		return nil
	}
	output := make([]byte, size)
	n, _ := stdout.ReadAt(output, 0)
	return output[:n]
}

// A worker is another process of the test binary that runs jobs in order. One that failed to start
// behaves like one that crashed: it returns no results.
type worker struct {
	process       *os.Process
	jobs, results *os.File
	lines         *bufio.Reader // of results
	cleanups      *os.File      // see cleanupFD
	place         uint64        // in the queue, of its next result

	lastRead  time.Time     // when awaitBatch last returned to an empty buffer
	batchTime time.Duration // that the worker needs for a batch of results
}

// startWorker starts a worker for a call of dst.Run. A worker for reruns needs no token or queue.
func startWorker(binary string, t artifact.Test, token, queue *os.File) *worker {
	pipe := os.Pipe
	if token != nil { // see awaitBatch
		pipe = blockingPipe
	}
	jobsIn, jobs, err1 := pipe()
	results, resultsOut, err2 := pipe()
	output, err3 := memory.NewFile()
	cleanups, cleanupsOut, err4 := os.Pipe()
	defer closeAll(jobsIn, resultsOut, output, cleanupsOut)
	w := &worker{jobs: jobs, results: results, cleanups: cleanups, lines: bufio.NewReaderSize(results, 4*batchBytes)}
	if test, err := json.Marshal(t); errors.Join(err, err1, err2, err3, err4) == nil {
		env := append(os.Environ(), workVar+"="+string(test))
		w.process, _ = testbin.Start(binary, workerArgs(t.Name), env, os.Stdin, output, output, jobsIn, resultsOut, stdout, cmp.Or(token, output), cleanupsOut, cmp.Or(queue, output))
	}
	return w
}

// closeAll closes files that have nothing to flush.
func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close()
	}
}

// workerArgs returns this process's arguments, restricted to one test.
func workerArgs(test string) []string {
	flags := testbin.Args[:max(len(testbin.Args)-flag.NArg(), 1)]
	if last := len(flags) - 1; flags[last] == "--" {
		flags = flags[:last]
	}
	return slices.Concat(flags, []string{
		"-test.run=" + rerun.RunPattern(test), "-test.skip=", "-test.list=", "-test.bench=", "-test.fuzz=", "-test.v=" + strconv.FormatBool(testing.Verbose()),
		"-test.count=1", "-test.cpu=", "-test.failfast=false", "-test.timeout=0", testbin.WorkerLogFlag(), "--",
	}, flag.Args())
}

func (j Job) encode() []byte {
	data, _ := json.Marshal(j) // jobs hold plain data
	return data
}

// send queues an encoded job. If the worker has ended, receive reports it.
func (w *worker) send(job []byte) { _, _ = w.jobs.Write(job) }

// receive waits for the next result. It returns nil if the worker has ended.
func (w *worker) receive() (r *Result) {
	line, err := w.lines.ReadBytes('\n')
	if err != nil || json.Unmarshal(line, &r) != nil || r == nil {
		return nil
	}
	w.batchTime = min(r.Took*time.Duration(min(batchSeeds, batchBytes/len(line))), batchDelay)
	return r
}

// A batch of results is small enough that the worker does not fill its pipe.
const (
	batchSeeds = 32
	batchBytes = 16 << 10
	batchDelay = 10 * time.Millisecond
)

// awaitBatch lets results accumulate before they are read. With short runs, waking this process for
// each one would cost several percent of the sweep's CPU time.
//
//dst:ignore wallclock outside of worlds
func (w *worker) awaitBatch() {
	if w.lines.Buffered() == 0 {
		time.Sleep(w.batchTime - time.Since(w.lastRead))
		w.lastRead = time.Now()
	}
}
