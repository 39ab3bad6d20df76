package sweep

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Long sweeps use all processors. The test's own process runs as many seeds as the test
// does by default; the rest is dealt out to workers, which are processes of the same test
// binary. They tell how each seed went, in order of seeds. One that fails there runs once
// more in the test's own process, where it is told, made smaller and kept as always.
//
// So a check that follows Run has in the test's variables what it has in a run by default,
// and all else that this package does with a failure needs to know nothing of workers.

const (
	fewSeeds    = 10 // are not worth a process
	maxNoResult = 3  // workers in a row that end without a result, until there are no more
)

// dealing is held by the test whose sweep has workers: with several, parallel tests would
// have more of them than there are processors.
var dealing sync.Mutex

// workers run the seeds of a sweep ahead of it.
type workers struct {
	job      job // without a part
	all      []*worker
	next     int // the worker that has the next seed
	noResult int // workers in a row
}

// A worker is a process that runs seeds.
type worker struct {
	pid     int
	results *os.File
	lines   *bufio.Reader
}

// countWorkers returns how many processes run the seeds of a long sweep, and whether
// somebody asked for that.
func countWorkers() (n int, asked bool, err error) {
	text, source := working.value()
	if text == "" {
		return runtime.GOMAXPROCS(0), false, nil //dst:ignore escape outside of worlds
	}
	n, err = strconv.Atoi(text)
	if err != nil || n < 0 || n > 1<<10 {
		return 0, true, fmt.Errorf("%s: expected a number of processes, or 0 to run all seeds in the test's own", source)
	}
	return n, true, nil
}

// plan decides how many of the sweep's seeds run in the test's own process, before others
// are dealt out.
func (r *runner) plan() error {
	n, asked, err := countWorkers()
	if err != nil {
		return err
	}
	all := count(r.sweep.left())
	r.own, r.workers = r.c.Seeds, n
	if asked {
		r.own = min(r.own, all/uint64(n+1))
	}
	// Workers need somebody who looks after what ends this process; and what is measured
	// or filtered by flags of go test is so in this process alone.
	if n == 0 || sweeps.f == nil || testing.CoverMode() != "" || measured() || filtered(r.t.Name()) {
		r.own = all
	}
	return nil
}

func measured() bool {
	for _, name := range []string{"cpuprofile", "memprofile", "blockprofile", "mutexprofile", "trace"} {
		if testFlag(name) != "" {
			return true
		}
	}
	text, _ := recording.value() // one process writes the file of events
	other, _ := comparing.value()
	stream, _ := streaming.value()
	return stream != "" || text != "" || other != ""
}

// filtered reports whether -run or -skip may be about the seeds of a test.
func filtered(test string) bool {
	for _, name := range []string{"run", "skip"} {
		if strings.Count(testFlag(name), "/") > strings.Count(test, "/") {
			return true
		}
	}
	return false
}

// elsewhere returns how a seed went in a worker; nil if it has to run in this process.
func (r *runner) elsewhere(seed uint64) *result {
	if r.own > 0 {
		r.own--
		return nil
	}
	if r.dealt == nil {
		left := r.sweep.from(seed)
		if count(left) <= fewSeeds || !dealing.TryLock() {
			return nil
		}
		r.dealt = &workers{job: job{call: r.call, parts: uint64(r.workers), seeds: left, test: r.t.Name()}}
		r.dealt.start()
	}
	return r.dealt.take(seed)
}

func (ws *workers) start() {
	ws.job.first, _ = firstFile()
	ws.all = make([]*worker, ws.job.parts)
	for i := range ws.all {
		ws.all[i] = ws.worker(i, 0)
	}
}

// take returns how the next seed went; nil if its worker does not say.
func (ws *workers) take(seed uint64) *result {
	i := ws.next
	ws.next = (i + 1) % len(ws.all)
	w := ws.all[i]
	if w == nil {
		return nil
	}
	line, err := w.lines.ReadBytes('\n')
	o := new(result)
	if err == nil {
		err = json.Unmarshal(line, o)
	}
	if err == nil && o.Seed == seed {
		ws.noResult = 0
		return o
	}
	// The seed may have ended the process. If it does so here as well, that is told.
	w.end()
	ws.all[i] = nil
	if ws.noResult++; ws.noResult < maxNoResult {
		ws.all[i] = ws.worker(i, seed+1)
	} else if ws.noResult == maxNoResult {
		running.Lock() // nobody may wait for the standard error in a world
		fmt.Fprintf(os.Stderr, "dst: %s goes on with fewer workers: they end before they have run a seed. Can two processes of this test run at once?\n", ws.job.test)
		running.Unlock()
	}
	return nil
}

// worker starts the worker of a part; nil if that is not possible.
func (ws *workers) worker(part int, from uint64) *worker {
	j := ws.job
	j.part, j.from = uint64(part), from
	results, into, err := os.Pipe()
	if err != nil {
		return nil
	}
	defer into.Close()
	output, err := outputFile()
	if err != nil {
		results.Close()
		return nil
	}
	defer output.Close()
	env := append(os.Environ(), workVar+"="+j.String())
	pid, err := startTests(workerArgs(j.test), env, os.Stdin, output, output, into, stdout)
	if err != nil {
		results.Close()
		return nil
	}
	return &worker{pid, results, bufio.NewReader(results)}
}

// end ends the worker, which notices that nobody reads what it says.
func (w *worker) end() {
	w.results.Close()
	p, err := os.FindProcess(w.pid)
	if err != nil {
		return
	}
	ended := make(chan bool)
	go func() {
		p.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(5 * time.Second): //dst:ignore wallclock outside of worlds
		p.Kill()
		<-ended
	}
}

// dismiss ends the sweep's workers.
func (r *runner) dismiss() {
	if r.dealt == nil {
		return
	}
	var all sync.WaitGroup
	for _, w := range r.dealt.all {
		if w != nil {
			all.Go(w.end)
		}
	}
	all.Wait()
	os.Remove(r.dealt.job.first)
	r.dealt = nil
	dealing.Unlock()
}

// workerArgs returns the process's arguments for a worker: that one test, and nothing that
// is about all tests.
func workerArgs(test string) []string {
	n := len(os.Args) - flag.NArg()
	flags := os.Args[:n:n]
	if flags[n-1] == "--" {
		flags = flags[: n-1 : n-1]
	}
	flags = append(flags, "-test.run="+runPattern(test), "-test.skip=", "-test.list=", "-test.bench=", "-test.fuzz=", "-test.v="+strconv.FormatBool(testing.Verbose()),
		"-test.count=1", "-test.cpu=", "-test.failfast=false", "-test.timeout=0", "-test.testlogfile=", "--")
	return append(flags, flag.Args()...)
}

// runPattern is what go test's -run takes for that test alone.
func runPattern(test string) string {
	var parts []string
	for part := range strings.SplitSeq(test, "/") {
		parts = append(parts, "^"+regexp.QuoteMeta(part)+"$")
	}
	return strings.Join(parts, "/")
}

// accept counts a seed that ran well in a worker, and shows what it said.
func (r *runner) accept(t *testing.T, o *result) {
	t.Helper()
	r.longest = max(r.longest, o.Took)
	sweeps.probed(r.sweep, o.Probes)
	r.ran++
	if o.Expected {
		r.matched++
	}
	if o.Skipped {
		r.skipped++
	}
	sweeps.set(r.sweep, pauses, o.Seed)
	if !testing.Verbose() { // a subtest would stay in memory
		r.print(o.Output)
		return
	}
	t.Run("seed="+strconv.FormatUint(o.Seed, 10), func(t *testing.T) {
		r.print(o.Output)
		if o.Skipped {
			t.Skip("t.Skip was called under this seed")
		}
	})
}

// print shows what a worker's seed printed.
func (r *runner) print(text string) {
	if text != "" {
		r.progress.clear()
		running.Lock() // nobody may wait for the standard output in a world
		os.Stdout.WriteString(text)
		running.Unlock()
	}
}

// onlyThere fails a seed that failed in a worker only.
func (r *runner) onlyThere(t *testing.T, o *result) {
	t.Helper()
	r.failed++
	sweeps.fail(r.sweep, o.Seed)
	t.Errorf("%s\nbut only in another process: something that the test or the program uses is not part of the simulation; look for it with -dst.check and -dst.trace\nprinted there:\n%s", o.Failed, o.Output)
}
