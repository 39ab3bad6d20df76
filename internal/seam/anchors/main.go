// Anchors compares a Go installation with what the simulation patches expect:
//
//	go run ./internal/seam/anchors [-patches RELEASE] [-record] GOROOT
//
// It lists the anchors that do not fit, and the patched declarations that have changed since their
// hashes were recorded. The exit status is 1 if there are any. With -record, it writes the hashes for
// the release instead. CONTRIBUTING.md has the procedure for a new Go release.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/version"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/link"
	"github.com/dstkit/dst/internal/seam"
)

func main() {
	release := flag.String("patches", "", "try the patches for this Go `release` (default: that of GOROOT, or the newest)")
	update := flag.Bool("record", false, "record the hashes of the patched declarations")
	flag.Parse()
	if flag.NArg() != 1 {
		fail(fmt.Errorf("expected one argument, a GOROOT, found %d", flag.NArg()))
	}
	t, err := try(*release, flag.Arg(0))
	if err != nil {
		fail(err)
	}
	if *update {
		if err := t.record(); err != nil {
			fail(err)
		}
	}
	recorded, err := t.recorded()
	if err != nil {
		fail(err)
	}
	if !t.report(os.Stdout, recorded) {
		os.Exit(1)
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "anchors:", err)
	os.Exit(2)
}

// A trial is the result of applying the patches of a release to a GOROOT.
type trial struct {
	*seam.Fit
	release    string
	goroot     string
	recordFile string
}

func try(release, goroot string) (*trial, error) {
	if _, err := os.Stat(filepath.Join(goroot, "src", "runtime")); err != nil {
		return nil, fmt.Errorf("expected a GOROOT as the argument, found %q: %w", goroot, err)
	}
	goroot = seam.Origin(goroot)
	if release == "" {
		release = seam.PatchesFor(goroot)
	}
	fit, err := seam.TryPatches(release, goroot, link.TestingPatches...)
	if err != nil {
		return nil, err
	}
	source, err := gocmd.Source()
	return &trial{fit, release, goroot, filepath.Join(source, "internal/seam/anchors", "go"+release+".json")}, err
}

func (t *trial) record() error {
	if len(t.Misfits) > 0 {
		return fmt.Errorf("expected all anchors to fit, found %d that do not; list them without -record", len(t.Misfits))
	}
	if version.Lang(seam.Number(t.Version)) != "go"+t.release {
		return fmt.Errorf("expected Go %s for its record, found %s; add a new release to seam.Supported first", t.release, t.Version)
	}
	data, err := json.MarshalIndent(newRecord(t.goroot, t.Version, t.Patched), "", "\t")
	if err != nil {
		return err
	}
	return os.WriteFile(t.recordFile, append(data, '\n'), 0o666)
}

func (t *trial) recorded() (record, error) {
	var r record
	data, err := os.ReadFile(t.recordFile)
	if err != nil {
		return r, fmt.Errorf("%w; copy the file of the previous release", err)
	}
	if err := json.Unmarshal(data, &r); err != nil || len(r.Files) == 0 {
		return r, fmt.Errorf("expected hashes in %s, found none; restore the file from git", t.recordFile)
	}
	return r, nil
}

// report prints the differences, and reports whether there are none.
func (t *trial) report(w io.Writer, recorded record) bool {
	var lines []string
	for _, m := range t.Misfits {
		lines = append(lines, describe(m))
	}
	for _, file := range t.Occupied {
		lines = append(lines, fmt.Sprintf("src/%s: the patches add this file, but it exists", file))
	}
	changed := recorded.changed(t.goroot)
	lines = slices.Concat(lines, changed)
	for _, line := range lines {
		fmt.Fprintln(w, line)
	}
	fmt.Fprintf(w, "%d of the %d anchors for Go %s fit %s; changed declarations: %d\n", t.Anchors-len(t.Misfits), t.Anchors, t.release, t.Version, len(changed))
	return len(lines) == 0
}

func describe(m seam.AnchorError) (line string) {
	switch {
	case m.Got < 0:
		line = fmt.Sprintf("src/%s: no declaration %q, for %q", m.File, m.In, m.Anchor)
	case m.In == "":
		line = fmt.Sprintf("src/%s: expected %d of %q, found %d", m.File, m.Want, m.Anchor, m.Got)
	default:
		line = fmt.Sprintf("src/%s: in %q, expected %d of %q, found %d", m.File, m.In, m.Want, m.Anchor, m.Got)
	}
	if m.Loss != "" {
		line += " (optional; without it, " + m.Loss + ")"
	}
	return line
}
