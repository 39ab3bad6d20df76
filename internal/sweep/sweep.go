package sweep

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// A sweep is one call of [Run]: the seeds that it is to run, and how far it has come.
type sweep struct {
	test    string // its name
	call    int    // how many calls of Run by a test of that name came before, in the process
	seeds   []span
	command string // that runs the test again, up to the seeds
	state   state
	seed    uint64   // that runs, or was the last one to
	failed  []uint64 // in the order in which they did
	at      int64    // where its state is in the record
	tallies []*tally // of probes
	crashes int      // runs that ended the test process
}

type state int

const (
	begins state = iota // no seed has run
	runs                // a seed runs
	pauses              // a seed has ended
	over                // the test has ended

	crashed       // the process ended while the seed ran, and its subtest has no result yet
	replays       // a saved failure runs; the field seed is its index
	replayCrashed // the process ended while that saved failure ran
)

// left returns the seeds that have not run to their end.
func (s *sweep) left() []span {
	if s.state == begins || s.state == replays || s.state == replayCrashed {
		return s.seeds
	}
	if s.state == runs {
		return s.from(s.seed)
	}
	if s.seed == 1<<64-1 {
		return nil
	}
	return s.from(s.seed + 1)
}

// from returns those of the sweep's seeds that are not below first.
func (s *sweep) from(first uint64) (list []span) {
	for _, r := range s.seeds {
		if r.hi >= first {
			list = append(list, span{max(r.lo, first), r.hi})
		}
	}
	return list
}

// String tells how far the sweep has come, and how to go on.
func (s *sweep) String() string {
	var b strings.Builder
	left := s.left()
	all := count(s.seeds)
	fmt.Fprintf(&b, "%s: %d of seeds %s ran", s.test, all-count(left), spansText(s.seeds))
	if n := len(s.failed); n > 0 {
		fmt.Fprintf(&b, ", %d failed: ", n)
		for i, seed := range s.failed {
			if i == listedSeeds {
				b.WriteString(", …")
				break
			}
			if i > 0 {
				b.WriteString(", ")
			}
			b.WriteString(strconv.FormatUint(seed, 10))
		}
	}
	if s.state == runs {
		fmt.Fprintf(&b, "; seed %d was running", s.seed)
	}
	if len(left) > 0 {
		fmt.Fprintf(&b, "\n    go on: %s -dst.seeds=%s", s.command, spansText(left))
	}
	return b.String()
}

// listedSeeds bounds how many failed seeds a summary lists: all are told when they fail.
const listedSeeds = 100

func count(spans []span) (n uint64) {
	for _, s := range spans {
		n += s.hi - s.lo + 1
	}
	return n
}

// spansText writes seeds as -dst.seeds takes them.
func spansText(spans []span) string {
	var b strings.Builder
	for i, s := range spans {
		if i > 0 {
			b.WriteByte(',')
		}
		fmt.Fprintf(&b, "%d-%d", s.lo, s.hi)
	}
	return b.String()
}

// A record is the file in which a test process notes how far its sweeps have come. The
// process that watches over it reads that when it has ended, in whatever way, and starts
// another one, which goes on from there: see supervise.
//
// Each sweep has a line that says what it is, and one for its state, which is written in
// place; each failed seed has a line.
type record struct {
	mu     sync.Mutex
	f      *os.File // nil: nobody watches
	end    int64    // of what is written
	before []*sweep // of processes that came before this one
	sweeps int
	calls  map[string]int     // of Run, by the names of their tests
	tests  map[*testing.T]int // calls of Run, of tests that run
	events map[string]int     // runs in each event file
	ended  map[string][]bool  // whether tests of earlier processes failed, for each run under -count
}

// sweeps is the record of this process.
var sweeps record

// open continues a record.
func (r *record) open(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	r.f, r.end = f, int64(len(text))
	r.calls, r.events, r.ended = map[string]int{}, map[string]int{}, map[string][]bool{}
	r.before = r.readSweeps(string(text))
	r.sweeps = len(r.before)
	return nil
}

// begin notes that a test called Run, and returns its sweep: as the process before this
// one left it, if it got as far as that.
func (r *record) begin(test, command string, seeds []span) *sweep {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.calls == nil {
		r.calls = map[string]int{}
	}
	call := r.calls[test]
	r.calls[test]++
	for _, s := range r.before {
		if s.test == test && s.call == call {
			return s
		}
	}
	s := &sweep{test: test, call: call, seeds: seeds, command: command}
	r.sweeps++
	r.add("sweep %s %d %s %s\n", test, call, spansText(seeds), command)
	s.at = r.end
	r.add("%s", s.stateLine())
	return s
}

// callOf returns how many calls of Run came before by that run of a test.
func (r *record) callOf(t *testing.T) (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tests == nil {
		r.tests = map[*testing.T]int{}
	}
	n, more := r.tests[t]
	r.tests[t]++
	if !more {
		t.Cleanup(func() {
			r.mu.Lock()
			delete(r.tests, t)
			r.mu.Unlock()
		})
	}
	return n
}

// set notes the state of a sweep.
func (r *record) set(s *sweep, to state, seed uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.state, s.seed = to, seed
	if r.f != nil && s.at > 0 { // fuzz inputs are not in the record
		r.f.WriteAt([]byte(s.stateLine()), s.at)
	}
}

func (s *sweep) stateLine() string { return fmt.Sprintf("state %d %020d\n", s.state, s.seed) }

// fail notes that a seed failed.
func (r *record) fail(s *sweep, seed uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(s.failed); n > 0 && s.failed[n-1] == seed {
		return // it ended the process while it was minimized
	}
	s.failed = append(s.failed, seed)
	r.add("failed %s %d %d\n", s.test, s.call, seed)
}

func (r *record) add(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if r.f != nil {
		r.f.WriteAt([]byte(text), r.end)
	}
	r.end += int64(len(text))
}

// readSweeps reads a record.
func (r *record) readSweeps(text string) (list []*sweep) {
	at := 0
	var last *tally
	for line := range strings.Lines(text) {
		word := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 5)
		switch {
		case word[0] == "sweep" && len(word) == 5:
			s := &sweep{test: word[1], command: word[4]}
			s.call, _ = strconv.Atoi(word[2])
			s.seeds, _ = parseSeeds(word[3])
			s.at = int64(at + len(line))
			list = append(list, s)
		case word[0] == "state" && len(word) == 3 && len(list) > 0:
			s := list[len(list)-1]
			n, _ := strconv.Atoi(word[1])
			s.state = state(n)
			s.seed, _ = strconv.ParseUint(word[2], 10, 64)
		case word[0] == "events" && len(word) == 2:
			r.events[word[1]]++
		case word[0] == "ended" && len(word) == 3:
			r.readEnded(word[1], word[2] == "true", list)
		case (word[0] == "failed" || word[0] == "crashed") && len(word) == 4:
			i := slices.IndexFunc(list, func(s *sweep) bool { return s.test == word[1] && fmt.Sprint(s.call) == word[2] })
			if i >= 0 && word[0] == "crashed" {
				list[i].crashes++
			} else if seed, err := strconv.ParseUint(word[3], 10, 64); i >= 0 && err == nil {
				list[i].failed = append(list[i].failed, seed)
			}
		default:
			readProbe(list, &last, line, int64(at+len(line)))
		}
		at += len(line)
	}
	return list
}
