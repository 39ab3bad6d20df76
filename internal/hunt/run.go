package hunt

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/report"
)

// A process is a finished run of a test binary.
type process struct {
	tests    []string // nil if it did not get past initialization
	seeds    []*seed  // that ended
	reported bool
	cpu      time.Duration
	overrun  time.Duration // real time of the seed that a signal ended
	loaded   time.Duration // real time spent on cached directories and queries
	loading  bool          // it is at that now
	stopped  bool          // at the end of its allowance
	query    *wire.Query   // for which it has exited
	output   bytes.Buffer
	err      error
}

// run runs tests under a range of seeds. It returns the seeds that finished, in order, and an
// error if any did not.
func (p *pkg) run(ctx context.Context, req wire.Request, from, to uint64, env ...string) ([]*seed, error) {
	b := p.runBatch(ctx, req, from, to, nil, env...)
	return b.seeds, b.err
}

// runBatch is like run, within an allowance unless that is nil. After a seed that ends the test
// binary, a new process continues.
func (p *pkg) runBatch(ctx context.Context, req wire.Request, from, to uint64, a *allowance, env ...string) (b batch) {
	unfinished := func() bool { return uint64(len(b.seeds)) <= to-from } // to may be the largest seed
	for next := from; unfinished(); {
		proc := p.execWithin(ctx, a, req, nil, append([]string{fmt.Sprintf("DST_SEEDS=%d-%d", next, to), "DST_SHRINK=0", "TMPDIR=" + p.temp}, env...)...)
		b.cpu, b.overrun, b.loading = b.cpu+proc.cpu, b.overrun+proc.overrun, b.loading+proc.loaded
		for _, s := range proc.seeds {
			if s.number != next {
				b.err = fmt.Errorf("expected the result of seed %d, found seed %d", next, s.number)
				return b
			}
			b.seeds, next = append(b.seeds, s), next+1
		}
		if proc.stopped && unfinished() {
			b.err = context.DeadlineExceeded
			return b
		} else if proc.query != nil && proc.err != nil {
			b.err = proc.err
			return b
		} else if len(proc.seeds) == 0 {
			b.err = cmp.Or(ctx.Err(), proc.failed("the test process ended early"))
			return b
		}
	}
	return b
}

// runtimeCrash matches the line with which the Go runtime ends a process.
var runtimeCrash = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)

// exec runs the test binary once. If stdout is not nil, it receives the host's output and the report.
//
// The hunt alone decides which seeds run and how, so the process inherits no DST_ variable but the
// resource limits. DST_PART overrides the shard variables of CI systems, and DST_RECORD turns off
// the binary's own supervisor.
func (p *pkg) exec(ctx context.Context, req wire.Request, stdout io.Writer, env ...string) *process {
	return p.execWithin(ctx, nil, req, stdout, env...)
}

// execOnce is like execWithin, but leaves a query unanswered.
func (p *pkg) execOnce(ctx context.Context, a *allowance, req wire.Request, stdout io.Writer, env ...string) *process {
	dir, err := os.MkdirTemp(p.temp, "run-")
	if err != nil {
		return &process{err: err}
	}
	defer func() { _ = os.RemoveAll(dir) }() // the builder removes leftovers
	stream, err := os.Create(filepath.Join(dir, "results"))
	if err != nil {
		return &process{err: err}
	}
	defer func() { _ = stream.Close() }()
	s, linked := p.settings, p.current.Load()
	req.Answers = linked.file
	req.Module, req.Package, req.Trees, req.RaceLog = p.Module.Dir, p.ImportPath, p.trees, filepath.Join(dir, "race")
	req.Args, req.Env, req.Copies = append(testArgs(s.Flags), s.Args...), s.variables(), s.copies
	req.With.Servers, req.With.Services, req.With.Docker = s.With.Servers, s.With.Services, s.With.Docker
	req.Timeout, _ = time.ParseDuration(s.Flags.Value("timeout")) // 0 if there is none
	request, _ := json.Marshal(req)                               // plain data always encodes

	proc := new(process)
	limited, stop := context.WithCancel(ctx)
	defer stop()
	if a != nil {
		go func(a allowance) { a.await(limited, stream.Name()); stop() }(*a)
		defer func() { a.end = a.end.Add(proc.loaded) }()
	}
	cmd := exec.CommandContext(limited, linked.binary, "-test.timeout=0")
	cmd.Dir, cmd.WaitDelay = p.Dir, time.Second
	cmd.SysProcAttr = gocmd.EndWithParent()
	cmd.Stdout, cmd.Stderr = cmp.Or[io.Writer](stdout, &proc.output), &proc.output
	// The runtime and the descriptors of protocol buffers are initialized in the real process.
	cmd.Env = slices.Concat(slices.DeleteFunc(append(os.Environ(), s.realVariables()...), func(v string) bool { return strings.HasPrefix(v, "DST_") }), []string{
		"PWD=" + p.Dir, "GOROOT=" + wire.GOROOT, wire.Variable + "=" + string(request), "DST_JSON=" + stream.Name(),
		"DST_PART=1/1", "DST_WORKERS=0", "DST_RECORD=none\n" + s.secrets, "DST_SCHEDULE=" + s.Schedule, "DST_LIMITS=" + os.Getenv("DST_LIMITS"),
		installed.PathVariable + "=" + os.Getenv(installed.PathVariable),
		`GORACE=atexit_sleep_ms=0 log_path="` + req.RaceLog + `"`,
	}, env)
	if req.Faults != nil || req.Record {
		cmd.Env = append(cmd.Env, fmt.Sprint("GODEBUG=", os.Getenv("GODEBUG"), ",tracebackancestors=", wire.Ancestors))
	}
	proc.err = cmd.Run() //dst:ignore escape each test is a process
	proc.stopped = limited.Err() != nil && ctx.Err() == nil
	if state := cmd.ProcessState; state != nil {
		proc.cpu = state.UserTime() + state.SystemTime()
	}

	// A signal comes from the deadline, Ctrl-C or the kernel, and says nothing about the seed.
	if s := proc.read(stream); s != nil && cmd.ProcessState.ExitCode() > 0 {
		why := cmp.Or(runtimeCrash.FindString(proc.output.String()), cmd.ProcessState.String())
		s.verdict, s.failure = report.Crashed, &event.Failure{Kind: event.Panic, Message: "the test process crashed: " + printable(why)}
		if crash, ok := event.LastTraceback(strings.Split(printable(proc.output.String()), "\n")); ok {
			s.crash = crash.Stack
		}
		proc.seeds = append(proc.seeds, s)
	} else if info, err := stream.Stat(); s != nil && err == nil && !proc.loading { // the seed has run since the last write
		proc.overrun = time.Since(info.ModTime()) //dst:ignore wallclock a command, outside of worlds
	}
	return proc
}

// read reads a results stream, which may be cut off, and returns the seed that did not end, if any.
func (proc *process) read(stream io.Reader) (running *seed) {
	for d := json.NewDecoder(stream); ; {
		var line wire.Line
		switch err := d.Decode(&line); {
		case err != nil:
			return running
		case line.Tests != nil:
			proc.tests = line.Tests
		case line.Loading || line.Loaded != nil:
			proc.loading, proc.loaded = line.Loading, proc.loaded+*cmp.Or(line.Loaded, new(time.Duration))
		case line.Query != nil:
			proc.query = line.Query
		case line.Started != nil:
			running = &seed{number: *line.Started}
		case line.Report != nil && len(proc.seeds) == 1:
			proc.seeds[0].diagnosis, proc.seeds[0].page, proc.reported = line.Report.Diagnosis, line.Report.Page, true
		case running == nil: // the reruns of a diagnosis send facts too
		case line.Facts != nil:
			running.Facts = *line.Facts
		case line.Ended != nil:
			running.end(line.Ended)
			proc.seeds, running = append(proc.seeds, running), nil
		}
	}
}

// failed returns an error with the process's exit status and the start of its output.
func (proc *process) failed(what string) error {
	return fmt.Errorf("%s: %w\n%.2000s", what, cmp.Or(proc.err, errors.New("exit status 0")), bytes.TrimSpace(proc.output.Bytes()))
}

// tests returns the tests, fuzz tests and examples of a built package that -run and -skip select.
func (p *pkg) tests(ctx context.Context) (list []*Test, err error) {
	flags := p.settings.Flags
	only, runErr := ParseFilter(flags.Value("run"))
	skip, skipErr := ParseFilter(flags.Value("skip"))
	if err := errors.Join(runErr, skipErr); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, longest) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	proc := p.exec(ctx, wire.Request{List: true}, nil)
	if proc.tests == nil {
		return nil, proc.failed(uninitialized)
	} else if len(proc.tests) == 0 {
		return nil, p.initialize(ctx)
	}
	for i, name := range proc.tests {
		// Packages p and p_test may have tests of the same name.
		if pattern := only.narrow(name); pattern != "" && !skip.excludes(name) && !slices.Contains(proc.tests[:i], name) {
			list = append(list, &Test{pkg: p, name: name, pattern: pattern, skip: flags.Value("skip")})
		}
	}
	return list, nil
}

// printable escapes control characters in output, and restores the names of test files, which the
// build changes to give each process its own variables.
func printable(output string) string {
	return text.Printable(strings.ReplaceAll(output, "_test_own.go", "_test.go"))
}
