package hunt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
)

// ReplaySettings are the settings of dst test whose variables [Replay] passes on. They do not change
// the outcome.
var ReplaySettings = []string{"events", "pcap", "shrink"}

// Replay runs the selected tests under the first seed, and prints their output and the report of each
// failure. The error lists the work that was not done.
func Replay(ctx context.Context, s Settings, w io.Writer) (Status, error) {
	if s.Requests != "" {
		return replayTrial(ctx, s, w)
	}
	b := new(builder)
	defer b.close()
	packages, err := b.open(ctx, s)
	if err != nil {
		return Incomplete, err
	}
	var errs []error
	err = b.buildAll(packages, func(p *pkg, err error) {
		if errs = append(errs, err); err != nil {
			packages = slices.DeleteFunc(slices.Clone(packages), func(other *pkg) bool { return other == p })
		}
	})
	if ctx.Err() != nil {
		return Incomplete, errInterrupted
	}
	errs = append(errs, err)
	outcomes := map[Status]bool{}
	for _, p := range packages {
		tests, err := p.tests(ctx)
		errs = append(errs, err)
		if s.Shuffle && len(tests) > 0 {
			tests = []*Test{{pkg: p, name: text.Count(len(tests), "test") + " in shuffled order", pattern: union(tests), skip: tests[0].skip}}
		}
		for _, t := range tests {
			show := t.show
			if s.Faults {
				show = func(ctx context.Context, _ uint64, w io.Writer) (Status, error) { return t.showFault(ctx, s.Fault, w) }
			}
			status, err := show(ctx, s.Seeds[0].Lo, w)
			if ctx.Err() != nil {
				return Incomplete, errInterrupted
			}
			outcomes[status], errs = true, append(errs, err)
		}
	}
	if err = errors.Join(errs...); err != nil {
		err = errors.New(printable(err.Error()))
	}
	switch {
	case outcomes[Failed]:
		return Failed, err
	case err != nil:
		return Incomplete, err
	case outcomes[Clean]:
		return Clean, nil
	case outcomes[Incomplete] && s.Focus != "":
		return Incomplete, fmt.Errorf("expected %q to run, but it was skipped or not reached; -focus takes a full name, as in a finding", s.Focus)
	case outcomes[Incomplete]:
		return Incomplete, errors.New(allSkipped)
	}
	return Incomplete, errors.New(noMatch)
}

// show replays one test. A test that is skipped is incomplete.
func (t *Test) show(ctx context.Context, seed uint64, w io.Writer) (Status, error) {
	env := []string{fmt.Sprintf("DST_SEED=%d", seed), "DST_V=2"}
	for _, name := range ReplaySettings {
		env = append(env, inherited(dialect.Variable(name))...)
	}
	req := t.request()
	req.Shuffle, req.Focus = t.pkg.settings.Shuffle, t.pkg.settings.Focus
	req.Rerun = t.pkg.rerun(req, seed)
	fmt.Fprintf(w, "%s (%s), seed %d\n", t.name, t.pkg.ImportPath, seed)
	out := &lineWriter{w: w}
	proc := t.pkg.exec(ctx, req, out, env...)
	fmt.Fprint(w, printable(string(out.partial)))
	if len(proc.seeds) > 0 {
		if proc.seeds[0].long() {
			fmt.Fprintf(w, "this seed has stalls of up to %v\n", wire.LongStall)
		}
		for _, s := range proc.seeds[0].Substitutions {
			fmt.Fprintln(w, describe(s))
		}
		if refused := proc.seeds[0].Unsupported; len(refused) > 0 {
			return Incomplete, errors.New(strings.Join(refused, "\n"))
		}
	}
	switch {
	case len(proc.seeds) == 0 || proc.err != nil && proc.seeds[0].failure == nil:
		return Failed, proc.failed("the test process failed")
	case proc.seeds[0].verdict == report.Passed:
		return Clean, nil
	case proc.seeds[0].verdict == report.Skipped:
		return Incomplete, nil
	case !proc.reported: // it crashed
		fmt.Fprint(w, printable(proc.output.String()))
	}
	return Failed, nil
}

// A lineWriter passes complete lines through [printable].
type lineWriter struct {
	w       io.Writer
	partial []byte
}

func (l *lineWriter) Write(data []byte) (int, error) {
	l.partial = append(l.partial, data...)
	end := bytes.LastIndexByte(l.partial, '\n') + 1
	_, err := io.WriteString(l.w, printable(string(l.partial[:end])))
	l.partial = l.partial[end:]
	return len(data), err
}
