package hunt

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/text"
)

var (
	rerunLine     = regexp.MustCompile(`^\s*rerun: `)
	frameworkLine = regexp.MustCompile(`^\s*(=== RUN|=== NAME|--- FAIL:|--- PASS:|--- SKIP:) +InHost|^(PASS|FAIL)$|^hunt: seed=|^dst: .*\(DST_PART=1/1\)`)
	ownPlace      = regexp.MustCompile(`^(\s*)(?:report|run|explain)\.go:\d+: |(\s)inhost\.go:\d+: `) // the toolkit's
)

// Replay runs the tests that match under one seed, and shows all that the toolkit has to say of
// a failure. The error lists the work that was not done.
func Replay(ctx context.Context, s Settings, seed uint64, w io.Writer) (Status, error) {
	b, packages, err := open(s)
	if err != nil {
		return Incomplete, err
	}
	defer b.close()
	var errs []error
	outcomes := map[Status]bool{}
	for _, p := range packages {
		tests, err := b.tests(ctx, p, s.Run)
		errs = append(errs, err)
		if s.Shuffle && len(tests) > 0 {
			tests = []*Test{{pkg: p, name: count(len(tests), "test") + " in shuffled order", pattern: union(tests)}}
		}
		for _, t := range tests {
			status, err := t.show(ctx, s, seed, w)
			if ctx.Err() != nil {
				return Incomplete, errors.New("interrupted")
			}
			outcomes[status], errs = true, append(errs, err)
		}
	}
	if err = errors.Join(errs...); err != nil {
		err = errors.New(text.Printable(plain(err.Error())))
	}
	switch {
	case outcomes[Failed]:
		return Failed, err
	case err != nil:
		return Incomplete, err
	case outcomes[Clean]:
		return Clean, nil
	case outcomes[Incomplete]:
		return Incomplete, errors.New(allSkipped)
	}
	return Incomplete, errors.New(noMatch)
}

// rerun returns the command that shows the tests that match a pattern under one seed.
func (p *pkg) rerun(command, pattern string, seed uint64) string {
	return fmt.Sprintf("%s -run %s -seed %d %s", command, rerun.Word(pattern), seed, rerun.Word(p.arg))
}

// show runs a test under one seed, for people. A test that is skipped is incomplete.
func (t *Test) show(ctx context.Context, s Settings, seed uint64, w io.Writer) (Status, error) {
	env := []string{fmt.Sprintf("DST_SEED=%d", seed), "DST_V=2", "DST_RECORD=none"}
	for _, name := range []string{"DST_EVENTS", "DST_PCAP", "DST_SHRINK"} { // they do not change the outcome
		env = append(env, name+"="+os.Getenv(name))
	}
	if s.Shuffle {
		env, s.Command = append(env, shuffled), s.Command+" -shuffle"
	}
	cmd := t.pkg.command(ctx, t.pattern, env...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return Incomplete, err
	}
	cmd.Stderr = cmd.Stdout
	fmt.Fprintf(w, "%s (%s), seed %d\n", t.name, t.pkg.ImportPath, seed)
	if err := cmd.Start(); err != nil { //dst:ignore escape each test is a process
		return Incomplete, err
	}
	again := t.pkg.rerun(s.Command, t.pattern, seed)
	status := Incomplete
	blank := false
	for lines := bufio.NewReader(out); ; {
		line, err := lines.ReadString('\n')
		line = plain(strings.TrimSuffix(line, "\n"))
		if m := seedLine.FindStringSubmatch(line); m != nil && m[2] == "ok" {
			status = Clean
		}
		if m := rerunLine.FindString(line); m != "" {
			line = m + again
		}
		if !frameworkLine.MatchString(line) && !strings.Contains(line, "-dst.seeds=kept") && (err == nil && !blank || line != "") {
			blank = line == ""
			fmt.Fprintln(w, text.Printable(ownPlace.ReplaceAllString(line, "$1$2")))
		}
		if err != nil {
			break
		}
	}
	if cmd.Wait() != nil {
		status = Failed
	}
	return status, nil
}
