package hunt

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/inhost/wire"
)

const (
	maxQueries  = 200 // different go commands of a package's tests; each restarts a test
	maxVariants = 4   // builds of a native program that differ in their values; each takes a link
)

// A linkage is a test binary with the answers to its go commands. It does not change: a new answer
// makes a new linkage, while running processes keep the old one.
type linkage struct {
	binary   string
	programs []programs.Compiled
	answers  wire.Answers
	file     string   // that holds the answers, or ""
	variants []string // the general key of each answer that holds only for its values
}

// execWithin is like exec. If a is not nil, the process stops when it has used that up.
//
// A process whose tests run a new go command ends there. It starts again with the answer, unless it
// has finished some seeds.
//
//dst:ignore wallclock a command, outside of worlds
func (p *pkg) execWithin(ctx context.Context, a *allowance, req wire.Request, stdout io.Writer, env ...string) *process {
	var lost time.Duration // which is not the cost of a seed
	for {
		began := time.Now()
		proc := p.execOnce(ctx, a, req, stdout, env...)
		if proc.query == nil {
			proc.loaded += lost
			return proc
		} else if len(proc.seeds) > 0 {
			began = time.Now()
		}
		proc.err, proc.overrun = p.answer(*proc.query), 0
		if lost += time.Since(began); a != nil {
			a.end = a.end.Add(time.Since(began))
		}
		if proc.err != nil || len(proc.seeds) > 0 {
			proc.loaded += lost
			return proc
		} else if stdout != nil && proc.query.Tests {
			fmt.Fprintln(stdout, "The test starts again, now that its ordinary executable is built.")
		} else if stdout != nil {
			fmt.Fprintln(stdout, "The test has run the go command, and starts again now that the result is known.")
		}
	}
}

// compile builds the packages that a query names.
func (b *builder) compile(q wire.Query) (mains []programs.Compiled, matched int, err error) {
	flags := b.testFlags()
	if b.settings.Flags.Value("mod") != "mod" { // a package that the module lacks is an error, not a download
		flags = append(flags, "-mod=readonly")
	}
	cmd, err := b.command("test", flags...)
	if err != nil {
		return nil, 0, err
	}
	test, err := gocmd.InvocationOf(cmd, b.toolchain)
	if err != nil {
		return nil, 0, err
	}
	return programs.Compile(test, programs.Spec{Dir: q.Dir, Patterns: q.Patterns, Tags: q.Tags, NoCgo: q.NoCgo, Variables: q.Variables, Values: q.Values})
}

// compileNamed builds the programs that the flag -with names, with the hunt's build tags. It returns
// them after those that have been built before.
func (b *builder) compileNamed(with With, before []programs.Compiled) ([]programs.Compiled, error) {
	named := slices.Clone(with.Services)
	for _, s := range with.Servers {
		if s.Setup != nil {
			named = append(named, *s.Setup)
		}
	}
	dir, dirErr := filepath.Abs(b.work)
	tags, err := gocmd.SplitTags(b.settings.Flags.Value("tags"))
	if err = errors.Join(dirErr, err); err != nil {
		return nil, err
	}
	all := slices.Clone(before)
	for _, p := range named {
		if slices.ContainsFunc(all, func(c programs.Compiled) bool { return c.Name == p.LinkedName() }) {
			continue
		}
		fmt.Fprintf(b.settings.Progress, "building %s\n", p.Package)
		mains, matched, err := b.compile(wire.Query{Dir: dir, Patterns: []string{p.Package}, Tags: tags})
		if err == nil && (matched != 1 || len(mains) != 1) {
			err = fmt.Errorf("expected one main package, found %s and %s; name the directory that has func main",
				text.Count(len(mains), "main package"), text.Count(matched-len(mains), "other package"))
		}
		if err != nil {
			return nil, fmt.Errorf("-with %s: %w", p.Package, err)
		}
		mains[0].Name = p.LinkedName()
		all = append(all, mains[0])
	}
	return all, nil
}

// answer makes sure that the package's current linkage can answer a query. The hunt's clock stands
// still meanwhile.
func (p *pkg) answer(q wire.Query) error {
	b := p.builder
	defer b.clock.pause()()
	b.busy.Lock()
	defer b.busy.Unlock()
	old := p.current.Load()
	if _, ok := old.answers.Find(q); ok { // another test has asked too
		return nil
	} else if len(old.answers) == maxQueries {
		return fmt.Errorf("the tests run more than %d different go commands", maxQueries)
	}
	key := q.General().Key()
	if len(slices.DeleteFunc(slices.Clone(old.variants), func(k string) bool { return k != key })) == maxVariants {
		return fmt.Errorf("the tests build %s, which needs cgo, with more than %d sets of values for -ldflags -X; use constant values",
			strings.Join(q.Patterns, " "), maxVariants)
	}
	dir := filepath.Join(p.binaryDir(), strconv.Itoa(len(old.answers)+1)+".linkage")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	next := &linkage{old.binary, old.programs, wire.Answers{}, filepath.Join(dir, "answers.json"), old.variants}
	maps.Copy(next.answers, old.answers)
	if q.Tests {
		next.answers[q.Key()] = b.goTest(p, dir)
	} else if q.List.Wanted {
		next.answers[q.Key()] = b.goList(q)
	} else if a, general := b.goBuild(p, q, next, dir); general {
		next.answers[key] = a
	} else {
		next.answers[q.Key()], next.variants = a, append(slices.Clip(old.variants), key)
	}
	data, err := json.Marshal(next.answers)
	if err = cmp.Or(err, os.WriteFile(next.file, data, 0o666)); err == nil {
		p.current.Store(next)
	}
	return err
}

// goBuild answers a query for programs. If some are new, it gives l a new binary in dir. It also
// reports whether the answer holds for other values of the variables.
func (b *builder) goBuild(p *pkg, q wire.Query, l *linkage, dir string) (a wire.Answer, general bool) {
	fmt.Fprintf(b.settings.Progress, "building %s for the tests of %s\n", printable(strings.Join(q.Patterns, " ")), p.ImportPath)
	mains, matched, err := b.compile(q)
	all := slices.Clone(l.programs)
	for _, c := range mains {
		if !slices.ContainsFunc(all, func(old programs.Compiled) bool { return old.Name == c.Name }) {
			all = append(all, c)
		}
		a.Programs = append(a.Programs, wire.Built{Name: c.Name, Command: c.Command})
	}
	if err == nil && len(all) > len(l.programs) {
		var binary string
		if binary, err = b.link(p, dir, all); err == nil {
			l.binary, l.programs = binary, all
		}
	}
	if _, ok := errors.AsType[programs.SourceError](err); ok {
		return wire.Answer{Failed: true, Stderr: err.Error() + "\n"}, true
	} else if err != nil {
		return wire.Answer{Unsupported: "the hunt cannot build " + strings.Join(q.Patterns, " ") + ": " + strings.Join(strings.Fields(err.Error()), " ")}, true
	}
	a.Packages = matched
	return a, !slices.ContainsFunc(mains, programs.Compiled.Native)
}

// goList answers a query with the real go list, which downloads nothing and leaves go.mod as it is.
func (b *builder) goList(q wire.Query) wire.Answer {
	l := q.List
	args := []string{"list", "-tags=" + strings.Join(q.Tags, ","), "-f=" + l.Format,
		fmt.Sprint("-m=", l.Modules), fmt.Sprint("-deps=", l.Deps), fmt.Sprint("-e=", l.Tolerant), fmt.Sprint("-find=", l.Find)}
	if l.JSON {
		args = append(args, "-json="+cmp.Or(l.Fields, "true"))
	}
	cmd := exec.Command(b.toolchain.Go(), slices.Concat(args, []string{"--"}, q.Patterns)...)
	cmd.Dir = q.Dir
	if cmd.Env = append(cmd.Environ(), "GOFLAGS=-buildvcs=false", "GOPROXY=off", "GONOPROXY=none", "GOTOOLCHAIN=local"); q.NoCgo {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=0")
	}
	out, err := gocmd.Output(cmd)
	if err != nil {
		return wire.Answer{Stdout: string(out), Failed: true, Stderr: err.Error() + "\n"}
	}
	return wire.Answer{Stdout: string(out)}
}
