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
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/text"
)

// A seed is the result of a test under one seed.
type seed struct {
	number      uint64
	verdict     report.Verdict
	fingerprint uint64
	failure     *event.Failure // the first, or nil
	gaps        []string
	final       bool // the last that its process ran
	wire.Facts
	diagnosis *report.Diagnosis
}

// A process is a finished run of a test binary.
type process struct {
	tests    []string // nil if it did not get past initialization
	seeds    []*seed  // that ended
	reported bool
	output   bytes.Buffer
	err      error
}

// run runs tests under a range of seeds. It returns the seeds that finished, in order, and an
// error if any did not. After a seed that crashes the test binary, a new process continues.
func (p *pkg) run(ctx context.Context, req wire.Request, from, to uint64, env ...string) (list []*seed, err error) {
	for next := from; next <= to; {
		proc := p.exec(ctx, req, nil, append([]string{fmt.Sprintf("DST_SEEDS=%d-%d", next, to), "DST_SHRINK=0", "TMPDIR=" + p.temp}, env...)...)
		if len(proc.seeds) == 0 {
			return list, cmp.Or(ctx.Err(), proc.failed("the test process ended early"))
		}
		proc.seeds[len(proc.seeds)-1].final = true
		for _, s := range proc.seeds {
			if s.number != next {
				return list, fmt.Errorf("expected the result of seed %d, found seed %d", next, s.number)
			}
			list, next = append(list, s), next+1
		}
	}
	return list, nil
}

// runtimeCrash matches the line with which the Go runtime ends a process.
var runtimeCrash = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)

// exec runs the test binary once. If stdout is not nil, it receives the host's output and the report.
//
// The hunt alone decides which seeds run and how, so the process inherits no DST_ variable but the
// resource limits. DST_PART overrides the shard variables of CI systems, and DST_RECORD turns off
// the binary's own supervisor.
func (p *pkg) exec(ctx context.Context, req wire.Request, stdout io.Writer, env ...string) *process {
	stream, err := os.CreateTemp(p.temp, "results-")
	if err != nil {
		return &process{err: err}
	}
	defer func() { _, _ = stream.Close(), os.Remove(stream.Name()) }() // the builder removes leftovers
	req.Module, req.Package = p.Module.Dir, p.ImportPath
	request, _ := json.Marshal(req) // plain data always encodes

	proc := new(process)
	cmd := exec.CommandContext(ctx, p.binary, "-test.v=true", "-test.timeout=10m", "-test.run="+req.Pattern)
	cmd.Dir, cmd.WaitDelay = p.Dir, time.Second
	cmd.Stdout, cmd.Stderr = cmp.Or[io.Writer](stdout, &proc.output), &proc.output
	cmd.Env = slices.Concat(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DST_") }), []string{
		"PWD=" + p.Dir, wire.Variable + "=" + string(request), "DST_JSON=" + stream.Name(),
		"DST_PART=1/1", "DST_WORKERS=0", "DST_RECORD=none", "DST_LIMITS=" + os.Getenv("DST_LIMITS"),
	}, env)
	proc.err = cmd.Run() //dst:ignore escape each test is a process

	// A signal comes from the deadline, Ctrl-C or the kernel, and says nothing about the seed.
	if s := proc.read(stream); s != nil && cmd.ProcessState.ExitCode() > 0 {
		why := cmp.Or(runtimeCrash.FindString(proc.output.String()), cmd.ProcessState.String())
		if !strings.Contains(why, "test timed out after") {
			s.verdict, s.failure = report.Crashed, &event.Failure{Kind: event.Panic, Message: "the test process crashed: " + printable(why)}
			proc.seeds = append(proc.seeds, s)
		}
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
		case line.Started != nil:
			running = &seed{number: *line.Started}
		case line.Report != nil && len(proc.seeds) == 1:
			proc.seeds[0].diagnosis, proc.reported = line.Report.Diagnosis, true
		case running == nil: // the reruns of a diagnosis send facts too
		case line.Facts != nil:
			running.Facts = *line.Facts
		case line.Ended != nil:
			running.verdict, running.gaps, running.fingerprint = line.Ended.Verdict, line.Ended.Gaps, line.Ended.Fingerprint
			if all := line.Ended.Failures; len(all) > 0 {
				running.failure = &all[0]
				all[0].Message, all[0].Detail = printable(text.FirstLine(all[0].Message)), ""
			}
			proc.seeds, running = append(proc.seeds, running), nil
		}
	}
}

// failed returns an error with the process's exit status and the start of its output.
func (proc *process) failed(what string) error {
	return fmt.Errorf("%s: %w\n%.2000s", what, cmp.Or(proc.err, errors.New("exit status 0")), bytes.TrimSpace(proc.output.Bytes()))
}

// reproduces reports whether a seed fails again for the same cause.
func (p *pkg) reproduces(ctx context.Context, req wire.Request, number uint64, f *event.Failure) (bool, error) {
	again, err := p.run(ctx, req, number, number)
	return err == nil && again[0].failure != nil && cause(again[0].failure) == cause(f), err
}

// tests builds a package and returns its tests, fuzz tests and examples that a filter selects.
func (b *builder) tests(ctx context.Context, p *pkg, only Filter) (list []*Test, err error) {
	if err := b.build(p); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, longest) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	proc := p.exec(ctx, wire.Request{List: true}, nil)
	if proc.tests == nil {
		return nil, proc.failed("the test binary does not get past initialization")
	}
	for i, name := range proc.tests {
		// Packages p and p_test may have tests of the same name.
		if pattern := only.narrow(name); pattern != "" && !slices.Contains(proc.tests[:i], name) {
			list = append(list, &Test{pkg: p, name: name, pattern: pattern})
		}
	}
	return list, nil
}

// printable escapes control characters in output, and restores the names of test files, which the
// build changes to give each process its own variables.
func printable(output string) string {
	return text.Printable(strings.ReplaceAll(output, "_test_own.go", "_test.go"))
}
