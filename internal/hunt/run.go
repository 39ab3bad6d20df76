package hunt

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/text"
)

// A seed is what became of a test under one seed.
type seed struct {
	number  uint64
	skipped bool
	final   bool     // the last that its process ran
	failure string   // in a line; "" if it passed
	gaps    []string // what is not simulated, and the test asked for
	looked  bool     // for goroutines that still waited for others after the test
	left    []string // where they did, and for what
	tests   []string // that failed, if several ran
}

// Lines that the test binary prints; see package dst's -dst.v and package inhost.
var (
	seedLine  = regexp.MustCompile(`^seed=(\d+) fingerprint=\S+ steps=\d+ virtual=\S+ (ok|skip|FAIL)`)
	huntLine  = regexp.MustCompile(`^hunt: seed=(\d+) (started|left|failed)=?(.*)`)
	failLine  = regexp.MustCompile(`seed (\d+) failed at \S+ of virtual time: (?:inhost\.go:\d+: )?(.*)$`)
	fatalLine = regexp.MustCompile(`(?m)^(fatal error|panic|dst): .*`)
	gapLine   = regexp.MustCompile(`not simulated: (.*)$`)
)

// run runs the tests that match a pattern under a range of seeds. It returns the seeds that
// finished, in order, and an error if any did not. A seed that crashes the test binary has failed,
// and a new process continues after it.
func (p *pkg) run(ctx context.Context, dir, pattern string, from, to uint64, env ...string) (list []*seed, err error) {
	for next := from; next <= to; {
		// DST_RECORD=none turns off the binary's own supervisor, which would hide a crashed seed.
		cmd := p.command(ctx, pattern, slices.Concat(env, []string{
			fmt.Sprintf("DST_SEEDS=%d-%d", next, to), "DST_V=1", "DST_SHRINK=0", "DST_WORKERS=0", "DST_RECORD=none", "TMPDIR=" + dir,
		})...)
		seeds, why := collect(ctx, cmd)
		if len(seeds) == 0 {
			return list, why
		}
		seeds[len(seeds)-1].final = true
		for _, s := range seeds {
			if s.number != next {
				return list, fmt.Errorf("expected the result of seed %d, found seed %d", next, s.number)
			}
			list, next = append(list, s), next+1
		}
	}
	return list, nil
}

// collect runs one process of the test binary. It returns either some seeds or an error.
func collect(ctx context.Context, cmd *exec.Cmd) ([]*seed, error) {
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil { //dst:ignore escape each test is a process
		return nil, err
	}
	list, running, last := read(out)
	err = cmd.Wait()
	why := cmd.ProcessState.String()
	if fatal := fatalLine.FindString(stderr.String()); fatal != "" {
		why = text.Printable(plain(fatal))
	}
	status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
	switch n := len(list); {
	case status.Signaled(): // by the deadline, Ctrl-C or the kernel, which says nothing about the seed
		if n > 0 && list[n-1].failure == noMessage {
			list = list[:n-1]
		}
	case running != nil && err != nil && !strings.Contains(why, "test timed out after"):
		running.failure = "the test process crashed: " + why
		list = append(list, running)
	}
	if len(list) == 0 {
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("the test process ended early: %s", strings.TrimSpace(why+"\n"+last)))
	}
	return list, nil
}

// reproduces reports whether a seed that has failed fails again for the same cause.
func (p *pkg) reproduces(ctx context.Context, dir, pattern string, s *seed, env ...string) (bool, error) {
	again, err := p.run(ctx, dir, pattern, s.number, s.number, env...)
	return err == nil && cause(again[0].failure) == cause(s.failure), err
}

// command returns the process that runs the tests that match a pattern in a host. The hunt alone
// decides which seeds run and how, so the process inherits no DST_ variable but the resource limits,
// and DST_PART overrides the shard variables of CI systems.
func (p *pkg) command(ctx context.Context, pattern string, env ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, p.binary, "-test.v=true", "-test.timeout=10m", "-test.run="+pattern)
	cmd.Dir = p.Dir
	inherited := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DST_") })
	cmd.Env = slices.Concat(inherited, []string{"PWD=" + p.Dir, "DST_HUNT_MODULE=" + p.Module.Dir, "DST_PART=1/1", "DST_LIMITS=" + os.Getenv("DST_LIMITS")}, env)
	cmd.WaitDelay = time.Second
	return cmd
}

// tests builds a package and returns its tests, fuzz tests and examples that a filter selects.
func (b *builder) tests(ctx context.Context, p *pkg, only Filter) (list []*Test, err error) {
	if err := b.build(p); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, longest) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	data, err := p.command(ctx, "", "DST_HUNT_LIST=1", "DST_RECORD=none").CombinedOutput() //dst:ignore escape the test binary knows its tests
	// Init functions may print, and may exit before the list is printed.
	_, names, listed := strings.Cut(string(data), "\nhunt: tests=")
	if err != nil || !listed {
		return nil, fmt.Errorf("the test binary does not get past initialization: %w\n%.2000s",
			cmp.Or(ctx.Err(), err, errors.New("exit status 0")), bytes.TrimSpace(data))
	}
	names, _, _ = strings.Cut(names, "\n")
	seen := map[string]bool{} // packages p and p_test may have tests of the same name
	for name := range strings.FieldsSeq(names) {
		if pattern := only.narrow(name); pattern != "" && !seen[name] {
			seen[name] = true
			list = append(list, &Test{pkg: p, name: name, pattern: pattern, replayed: map[string]bool{}, left: map[string]*seed{}, lefts: map[string]int{}})
		}
	}
	return list, nil
}

const noMessage = "failed without a word"

// read reads what the test binary prints. It returns the seeds that finished, the one that had only
// started, if any, and the last message.
func read(r io.Reader) (list []*seed, running *seed, last string) {
	of := map[string]*seed{}
	number := func(n string) *seed {
		if of[n] == nil {
			of[n] = new(seed)
			of[n].number, _ = strconv.ParseUint(n, 10, 64)
		}
		return of[n]
	}
	var latest *seed
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadString('\n')
		line = text.Printable(plain(strings.TrimSuffix(line, "\n")))
		if strings.TrimSpace(line) != "" && !frameworkLine.MatchString(line) {
			last = strings.TrimSpace(ownPlace.ReplaceAllString(line, ""))
		}
		if m := seedLine.FindStringSubmatch(line); m != nil {
			latest, running = number(m[1]), nil
			latest.skipped = m[2] == "skip"
			if m[2] == "FAIL" && latest.failure == "" {
				latest.failure = noMessage
			}
			list = append(list, latest)
		} else if m := failLine.FindStringSubmatch(line); m != nil && number(m[1]).failure == noMessage {
			number(m[1]).failure = cmp.Or(m[2], noMessage)
		} else if m := huntLine.FindStringSubmatch(line); m != nil {
			switch s := number(m[1]); m[2] {
			case "started":
				running = s
			case "left":
				if s.looked = true; m[3] != "" {
					s.left = strings.Split(m[3], ", ")
				}
			case "failed":
				s.tests = strings.Split(m[3], ",")
			}
		} else if m := gapLine.FindStringSubmatch(line); m != nil && latest != nil {
			latest.gaps = append(latest.gaps, m[1])
		}
		if err != nil {
			return list, running, last
		}
	}
}

// plain names files of tests as the user does: the build gives them names that make their
// variables each process's own.
func plain(line string) string { return strings.ReplaceAll(line, "_test_own.go", "_test.go") }
