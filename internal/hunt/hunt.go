package hunt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/requests"
	"github.com/dstkit/dst/internal/service"
)

// Settings say what to hunt for, and for how long.
type Settings struct {
	Patterns []string      // of packages
	Flags    gocmd.Flags   // of go test; checked
	Args     []string      // for the test binaries
	Env      []string      // for the tests: NAME=value, or NAME for the value in this process
	EnvFiles []string      // of further variables, which Env overrides
	Copies   []Copy        // for the tests' disk
	With     With          // what runs beside the tests
	Seeds    dialect.Seeds // of each test, as far as Time allows; with a Shard, its share
	Shard    dialect.Shard // with Faults, it divides the fault points
	Schedule string        // the strategy of all seeds, or "" for each seed's own
	Time     time.Duration // for all that is not building
	Budget   bool          // the user chose Time but not Seeds, so a test that it cuts short after its first seeds is complete
	Default  bool          // the user chose neither, so every test gets the fewest seeds, and is then complete
	Stalls   trial.Stalls  // if not set, the default bound applies
	Baseline string        // the file of known findings, or ""
	Accept   bool          // add the findings to the baseline
	Shuffle  bool          // Replay runs the tests of a package together, in the seed's order
	Focus    string        // Replay reports only the failure of the test or subtest with this full name
	Faults   bool          // run each test under one seed, and then with one fault at a time
	Fault    wire.Fault    // Replay injects this fault, unless it is zero
	Record   string        // the file for the requests of the tests, or "": see [Result.Recorded]
	Command  string        // how the user called for the hunt, without flags
	OwnFlags []string      // of that call, other than those of go test and those that a guess may add
	Notices  []string      // about these settings, which the caller has printed
	Progress io.Writer     // each line replaces the one before

	ShardNotice string // the one among Notices that describes Shard, or ""

	Duplicates bool // with Faults, a test that fails when a datagram arrives twice is a finding

	Requests string            // the file of requests for the service in Patterns, whose arguments are Args; or ""
	Trial    requests.Trial    // Replay runs this one, unless it is zero
	FailOn   requests.Priority // the lowest at which a finding of a request fails the hunt
	GoTest   firsttest.GoTest  // builds that service

	secrets  string             // with which test binaries share them; see [Settings.FindSecrets]
	envFiles map[string]envFile // those that it has read, by name

	fileEnv []string       // the variables of EnvFiles
	copies  []service.Copy // Copies, with absolute paths
}

// The numbers of seeds that a test needs to be complete.
const (
	first  = 10 // under [Settings.Budget]
	fewest = 3  // under [Settings.Default]
)

// flexible reports whether the user has left the number of seeds to the hunt.
func (s Settings) flexible() bool { return s.Budget || s.Default }

// Verbose reports whether the user wants the whole report and every line of progress.
func (s Settings) Verbose() bool { return s.Flags.Value("v") == "true" }

// orders returns the number of orders for each group. One costs as much as a seed of each test.
func (s Settings) orders() uint64 { return min(orders, s.Seeds.Len()) }

// idle reports whether the other shards have all the seeds.
func (s Settings) idle() bool { return s.Shard.Divided() && len(s.Seeds) == 0 }

// enough reports whether a test that ran out of time is complete.
func (s Settings) enough(t *Test) bool {
	return s.Default && t.ran >= fewest || s.Budget && (t.ran >= first || t.hopeless && t.ran >= brokenSeeds)
}

// longest is the real time that a test binary has to start, or to run a short seed again.
const longest = time.Minute

var (
	errInterrupted = errors.New("interrupted")
	errNoPackages  = errors.New("expected packages with tests, found none")
)

// A record holds what a hunt has observed, for [judge].
type record struct {
	settings    Settings
	packages    []*pkg
	tests       []*Test
	groups      []*group
	faults      *faultRecord   // or nil
	requests    *requestRecord // or nil
	omissions   []ci.Omission  // of the builds and of the hunt itself
	tagged      []taggedFiles
	interrupted bool
	took        time.Duration // without builds and diagnoses
}

// Run builds and runs the tests, until ctx ends or time is up. Errors make the result incomplete,
// so that they reach every report.
func Run(ctx context.Context, s Settings) *Result {
	rec, b := record{settings: s}, new(builder)
	defer b.close()
	known, err := readBaseline(s.Baseline, s.Accept)
	tests := s.Requests == ""
	if err == nil && s.Requests != "" {
		err = rec.huntRequests(ctx)
	} else if err == nil && tests {
		fmt.Fprintln(s.Progress, "loading packages")
		if rec.packages, err = b.open(ctx, s); err == nil || errors.Is(err, errNoPackages) {
			rec.tagged = b.findTagged()
		}
	}
	if err == nil && tests && s.idle() {
		err = rec.checkSelection(ctx, b)
	} else if err == nil && tests {
		err = rec.collect(ctx, b)
	}
	if err == nil && s.Accept { // another shard may have added to the file since
		known, err = readBaseline(s.Baseline, true)
	}
	if err == nil && s.Accept {
		err = known.accept(judge(rec, nil))
	}
	rec.fail(err)
	if rec.requests != nil { // only now, so that a baseline has the order of the list
		rec.requests.Rank()
	}
	r := judge(rec, known)
	if tests {
		r.advise()
	}
	if err := r.writePages(); err != nil {
		r.Page = ""
		r.notice("cannot write the hunt's pages: %v", err)
	}
	r.Notices = r.notices()
	return r
}

// fail records an error of the hunt itself, unless it is nil.
func (r *record) fail(err error) {
	if err != nil {
		r.omissions = append(r.omissions, ci.Omission{Reason: ci.ToolError, Message: err.Error()})
	}
}

// collect builds the packages and runs their tests, which begin while other packages are still
// being built. The clock is paused until all are.
func (r *record) collect(ctx context.Context, b *builder) error {
	s := r.settings
	arrivals, built, resume := make(chan []*Test, len(r.packages)), make(chan error, 1), b.clock.pause()
	work := &scheduler{settings: s, arrivals: arrivals, pending: len(r.packages), offers: make(chan job)}
	go func() {
		last, err := r.build(ctx, b, arrivals)
		resume()
		arrivals <- last
		close(arrivals)
		built <- err
	}()
	began := b.clock.now()
	if s.Faults {
		for tests := range arrivals {
			work.admit(tests)
		}
		work.pending = 0
		if err := <-built; err != nil {
			return err
		}
		timed, cancel := b.clock.withTimeout(ctx, s.Time)
		defer cancel()
		fmt.Fprintf(s.Progress, "running %s without faults\n", text.Count(len(work.tests), "test"))
		work.runSeeds(ctx, &b.clock, s.Time/2)
		all, err := subjects(work.tests)
		r.fail(err)
		r.faults = huntFaults(ctx, timed, s, all)
	} else {
		work.runSeeds(ctx, &b.clock, s.Time)
		if err := <-built; err != nil {
			return err
		}
	}
	r.interrupted = ctx.Err() != nil
	fmt.Fprintln(s.Progress, "confirming any failures")
	work.confirm(ctx)
	r.took = b.clock.now().Sub(began)
	work.diagnose(ctx)
	r.tests, r.groups = work.finish()
	return nil
}

// checkSelection builds the packages of a shard without seeds and lists their tests, so that it
// rejects the same packages and patterns as the other shards.
func (r *record) checkSelection(ctx context.Context, b *builder) error {
	arrivals := make(chan []*Test, len(r.packages))
	selected, err := r.build(ctx, b, arrivals)
	if err != nil {
		return err
	}
	close(arrivals)
	for tests := range arrivals {
		selected = append(selected, tests...)
	}
	r.interrupted = ctx.Err() != nil
	if len(selected) == 0 && len(r.omissions) == 0 && !r.interrupted {
		r.omissions = append(r.omissions, ci.Omission{Reason: ci.NoTests, Message: noMatch})
	}
	return nil
}

// build builds the packages, and records those that fail. It sends the tests of each but the last,
// which it returns when all builds have ended. If it returns an error, there is no test to run.
func (r *record) build(ctx context.Context, b *builder, arrivals chan<- []*Test) (last []*Test, fatal error) {
	progress, total, done, warm := r.settings.Progress, len(r.packages), 0, false
	failures := map[*pkg]error{}
	fmt.Fprintf(progress, "building %s: %s%s\n", strings.Join(r.settings.Patterns, " "), text.Count(total, "package"), b.cgoWarning(r.packages))
	err := b.buildAll(r.packages, func(p *pkg, err error) {
		if !slices.Contains(r.packages, p) { // it has no tests, and does not compile
			r.packages, failures[p] = append(r.packages, p), err
			return
		}
		var tests []*Test
		if done++; err == nil && total > 1 {
			fmt.Fprintf(progress, "built %s (%d of %d)\n", p.ImportPath, done, total)
		}
		if err == nil {
			tests, err = p.tests(ctx)
		}
		if len(tests) > 0 && !warm {
			if warm, fatal = true, p.warmServers(ctx); fatal != nil {
				fatal = fmt.Errorf("-with: %w", fatal)
				b.stop()
			}
		}
		if b.ctx.Err() != nil {
			return
		}
		if failures[p] = err; done < total {
			arrivals <- tests
		} else {
			last = tests
		}
	})
	for _, p := range r.packages {
		if err := failures[p]; err != nil {
			r.omissions = append(r.omissions, ci.Omission{Reason: ci.NotBuilt, Package: p.ImportPath, Message: err.Error()})
		}
	}
	r.fail(err)
	return last, fatal
}

// each calls f with all items, as many at a time as there are processors.
func each[T any](items []T, f func(T)) {
	var wg sync.WaitGroup
	turns := make(chan bool, memory.Cores())
	for _, t := range items {
		turns <- true
		wg.Go(func() {
			defer func() { <-turns }()
			f(t)
		})
	}
	wg.Wait()
}
