package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
)

// A recording adds to the results of -dst.json what no test binary can: the failures of packages that
// do not build or do not import dst, and whether all packages have run.
type recording struct {
	stream   string // or "" if each package has a file in its own directory
	packages string // as on the command line
	several  bool   // they may be several
	shard    dialect.Shard
	watch    gocmd.Watch
}

// streamOf returns the value of -dst.json, or "".
func streamOf(line gocmd.Line) string {
	return cmp.Or(line.BinaryFlags().Value("dst.json"), os.Getenv("DST_JSON"))
}

// testAndRecord is like testWithRaces, but completes the results if there are any.
func testAndRecord(own gocmd.Flags, line gocmd.Line, args []string, stderr io.Writer) error {
	flags := line.BinaryFlags()
	stream := streamOf(line)
	if stream == "" || flags.Has("dst.diagnose") || os.Getenv("DST_DIAGNOSE") != "" {
		return testWithRaces(args, stderr, nil)
	}
	r := &recording{packages: strings.Join(line.Packages(), " ")}
	if filepath.IsAbs(stream) || stream == report.LogPath {
		r.stream = stream
	}
	r.shard, _, _ = dialect.FindShard(dialect.Value{Text: partOf(own, flags)}, os.LookupEnv) // the tests report errors
	dir := gocmd.Absolute(line.Chdir().Flags().Value("C"), r.packages)
	r.several = len(line.Packages()) > 1 || strings.Contains(r.packages, "...") || firsttest.IsTestModule(dir)
	if r.isBracketed() {
		if err := report.Append(stream, r.bracket()); err != nil {
			return fmt.Errorf("test: cannot write the results: %w", err)
		}
	}
	status := testWithRaces(args, stderr, &r.watch)
	if err := r.end(status); err != nil {
		return fmt.Errorf("test: cannot write the results: %w", err)
	}
	return status
}

// isBracketed reports whether the results get an entry before and after those of the packages. They show
// that dst test was killed, since a package that has not begun leaves no trace.
func (r *recording) isBracketed() bool { return r.several && filepath.IsAbs(r.stream) }

func (r *recording) bracket() report.Entry {
	e := report.Entry{Package: report.AllPackages, Test: r.packages}
	if r.shard.Divided() {
		e.Shard = r.shard.N
	}
	return e
}

// end writes the entries of dst test.
func (r *recording) end(status error) error {
	handovers, err := gocmd.Decode[report.Handover](r.watch.Handover.Bytes(), nil)
	errs := []error{err}
	stream := r.stream
	for _, h := range handovers {
		stream = cmp.Or(stream, h.Stream)
	}
	for _, e := range r.ownEntries(status, handovers) {
		if stream != "" {
			errs = append(errs, report.Append(stream, e))
		}
	}
	return errors.Join(errs...)
}

// ownEntries returns the entries about a dst test that has ended with a status.
func (r *recording) ownEntries(status error, handovers []report.Handover) (list []report.Entry) {
	code, isExit := errors.AsType[gocmd.ExitCode](status)
	if killed := gocmd.Interrupted() || code > 128; killed {
		if r.several && !r.isBracketed() {
			outside := &report.Outside{Message: "dst test was stopped, so there may be further packages", Killed: true}
			list = append(list, report.Entry{Package: report.AllPackages, Test: r.packages, Outside: outside})
		}
		return list
	}
	if status != nil && !isExit {
		r.watch.Failed = append(r.watch.Failed, "")
	}
	for _, pkg := range r.watch.Failed {
		if pkg == filesPackage {
			pkg = "." // as in the results
		}
		if !slices.ContainsFunc(handovers, func(h report.Handover) bool { return h.Package == pkg }) {
			list = append(list, r.failureOf(pkg))
		}
	}
	if r.isBracketed() {
		last := r.bracket()
		last.Exited = status == nil || code == 1
		list = append(list, last)
	}
	return list
}

// failureOf returns the entry for a failed package, or for the whole command if pkg is "".
func (r *recording) failureOf(pkg string) report.Entry {
	if pkg == "" {
		return report.Entry{Package: cmp.Or(r.packages, "."), Outside: &report.Outside{Message: "dst test has failed; see its output"}}
	}
	return report.Entry{Package: pkg, Outside: &report.Outside{Message: "go test failed for this package; see its output"}}
}
