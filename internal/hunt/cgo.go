package hunt

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

// goTest answers the query for the ordinary executable of a package's tests, which it builds in dir.
func (b *builder) goTest(p *pkg, dir string) wire.Answer {
	fmt.Fprintf(b.settings.Progress, "building %s again, as its tests call C\n", p.ImportPath)
	file := filepath.Join(dir, "ordinary.test")
	var content []byte
	keep := b.reuse(p, b.toolchain.GOROOT, file)
	err := b.linkOrdinary(p, dir, file)
	if err == nil {
		keep()
		content, err = os.ReadFile(file)
	}
	if err != nil {
		return wire.Answer{Unsupported: "the hunt cannot build their ordinary executable: " + strings.Join(strings.Fields(err.Error()), " ")}
	}
	return wire.Answer{Executable: file, Digest: fmt.Sprintf("%.8x", sha256.Sum256(content))}
}

// linkOrdinary builds the tests of a package with the unpatched toolchain.
func (b *builder) linkOrdinary(p *pkg, dir, file string) error {
	toolkit, err := b.toolkit()
	if err != nil {
		return err
	}
	goroot, err := b.outside(b.toolchain.GOROOT)
	if err != nil {
		return err
	}
	var tests []string
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		tests = append(tests, filepath.Join(p.Dir, name))
	}
	overlay, err := b.overlay.Ordinary(dir, goroot, toolkit, tests)
	if err != nil {
		return err
	}
	overlayFile, err := overlay.Write()
	if err != nil {
		return err
	}
	// As for dst.Executable, there is no race detector.
	flags := slices.DeleteFunc(slices.Clone(b.settings.Flags), func(f gocmd.Flag) bool { return f.Name == "race" })
	cmd, err := gocmd.Ordinary(b.ctx, goroot, "test", flags.Value("tags"), slices.Concat([]string{"-c", "-o", file, "-ldflags=-s -w", "-overlay=" + overlayFile},
		argsFor(flags, forBuild, forBuildOnce), b.args, b.testFlags(), []string{p.ImportPath})...)
	if err != nil {
		return err
	}
	_, err = output(b.inModule(cmd))
	return err
}

// cgoWarning returns a clause for the progress line of the build if -faults may leave out tests that
// call C, or "". Only a run shows which tests do. A simulation build of the standard library calls no C.
func (b *builder) cgoWarning(packages []*pkg) string {
	if !b.settings.Faults {
		return ""
	}
	args := []string{"-e", "-deps", "-test", "-f={{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}", "--"}
	out, _ := b.simulated("list", append(args, importPaths(packages)...)...) // the build reports errors
	if users := strings.Fields(string(out)); len(users) > 0 {
		return "; tests that call C get no faults, and " + users[0] + " uses cgo"
	}
	return ""
}

// reportOrdinary says what was not checked in the tests that call C.
func (r *Result) reportOrdinary() {
	var n int
	for _, t := range r.tests {
		if t.callsC && t.covered == nil {
			n++
		}
	}
	lacks := []string{"fewer goroutine schedules", "no check for goroutine leaks"}
	if r.settings.Faults {
		lacks = []string{"no faults"}
	}
	if race, _ := strconv.ParseBool(r.settings.Flags.Value("race")); race { // false if there is no flag
		lacks = append(lacks, "no race detector")
	}
	if n == 0 {
		return
	}
	r.notice("%s called C and ran in an ordinary executable, with %s", text.Count(n, "test"), text.List(lacks))
	if r.faults != nil && r.faults.subjects == 0 {
		r.omit(ci.Omission{Reason: ci.NoPoints, Message: "expected a test that passes and does not call C, found none; hunt without -faults"})
	}
}
