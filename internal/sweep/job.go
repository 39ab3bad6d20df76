package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/text"
)

// A job is what a worker runs: every parts-th of the seeds of one call of Run.
type job struct {
	call        int // of Run by that test, from 0
	part, parts uint64
	from        uint64 // seeds below are done
	seeds       []span
	first       string // a file: whoever removes it is the first to find a failure
	test        string
}

// workVar tells a worker its job.
const workVar = "DST_WORK"

// Descriptors of a worker, beside the standard ones. What its tests print goes to a file, to
// be shown in order of seeds.
const (
	resultsFD = 3 // takes a result after each seed
	screenFD  = 4 // the standard output of the tests
)

func (j job) String() string {
	return fmt.Sprintf("%d %d %d %d %s %q %s", j.call, j.part, j.parts, j.from, spansText(j.seeds), j.first, j.test)
}

// readJob returns what this process runs if it is a worker.
var readJob = sync.OnceValues(func() (j job, ok bool) {
	text, ok := syscall.Getenv(workVar) // package os would have go test remember it
	if !ok {
		return j, false
	}
	var seeds string
	_, err := fmt.Sscanf(text, "%d %d %d %d %s %q %s", &j.call, &j.part, &j.parts, &j.from, &seeds, &j.first, &j.test)
	if err == nil {
		j.seeds, err = parseSeeds(seeds)
	}
	if err != nil {
		panic(fmt.Sprintf("dst: %s=%s: %v", workVar, text, err))
	}
	return j, true
})

// each calls f with the job's seeds, until it returns false.
func (j job) each(f func(seed uint64) bool) {
	n := uint64(0)
	for seed := range eachSeed(j.seeds) {
		if n%j.parts == j.part && seed >= j.from && !f(seed) {
			return
		}
		n++
	}
}

// A result is what a sweep has to know of a seed that ran in a worker.
type result struct {
	Seed    uint64
	Failed  string        `json:",omitempty"` // what failed
	Skipped bool          `json:",omitempty"`
	Output  string        `json:",omitempty"` // what was printed
	Probes  []Reached     `json:",omitempty"`
	Took    time.Duration `json:",omitempty"`

	Expected bool `json:",omitempty"` // it failed as the test expects
}

// work runs the job of this process, and ends the test: what follows Run is for the test's
// own process.
func (r *runner) work(t *testing.T, j job) {
	t.Helper()
	results := os.NewFile(resultsFD, "results")
	takeOutput()
	j.each(func(seed uint64) bool {
		text, err := json.Marshal(r.result(t, seed, j))
		if err == nil {
			_, err = results.Write(append(text, '\n'))
		}
		return err == nil // otherwise nobody wants to know any more
	})
	t.SkipNow()
}

// result runs a seed in a worker.
func (r *runner) result(t *testing.T, seed uint64, j job) *result {
	t.Helper()
	start, before := time.Now(), r.flags.Get() //dst:ignore wallclock outside of worlds
	w, skipped, _ := r.judge(t, seed, nil)
	r.line(t, w, skipped)
	r.flags.forget(before)
	o := &result{Seed: seed, Skipped: skipped, Output: takeOutput(), Probes: w.Probes, Took: time.Since(start)} //dst:ignore wallclock outside of worlds
	o.Expected = w.expected != nil
	if len(w.Failures) > 0 {
		f := w.Failures[0]
		o.Failed = fmt.Sprintf("seed %d failed at %s of virtual time: %s", seed, text.Seconds(f.At), text.Printable(f.Message))
		if os.Remove(j.first) == nil {
			fmt.Fprintf(os.NewFile(screenFD, "screen"), "%s: %s\n    rerun: %s -dst.seed=%d\n", t.Name(), o.Failed, r.command(), seed)
		}
	}
	return o
}

// takeOutput returns what a worker's tests have printed, and empties the file.
func takeOutput() string {
	size, err := stdout.Seek(0, io.SeekEnd)
	if err != nil || size == 0 {
		return ""
	}
	text := make([]byte, size)
	n, _ := stdout.ReadAt(text, 0)
	stdout.Truncate(0)
	return string(text[:n])
}

// stdout is where tests print to, whatever they make of the variable.
var stdout = os.Stdout

// firstFile makes the file that the first process removes which finds a failure.
func firstFile() (string, error) {
	dir, err := reportDir()
	if err != nil {
		return "", err
	}
	f, err := os.CreateTemp(dir, "first-*")
	if err != nil {
		return "", err
	}
	return f.Name(), f.Close()
}

// outputFile opens a file without a name that is written to at its end only, so that it can be
// emptied between two writes.
func outputFile() (*os.File, error) {
	path, err := firstFile()
	if err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0)
	if rm := os.Remove(path); err == nil && !errors.Is(rm, fs.ErrNotExist) {
		err = rm
	}
	return f, err
}
