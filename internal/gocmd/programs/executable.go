package programs

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/seam"
)

// executables builds the programs that calls of dst.Executable name. The go command caches their
// packages. They are linked each time, as the test is, so a change in a C library is not missed.
func (b *builder) executables(calls []Call) ([]linked.Build, error) {
	targets, callers, err := b.resolveAll(calls)
	if err != nil {
		return nil, err
	}
	var builds []linked.Build
	var errs []error
	for _, t := range targets {
		content, err := b.executable(t)
		if err != nil {
			errs = append(errs, callers[t][0].wrap(err))
		}
		built := linked.Build{Path: t.path, Digest: fmt.Sprintf("%.8x", sha256.Sum256(content)), Content: string(content)}
		for _, c := range callers[t] {
			built.Names = append(built.Names, c.Name)
		}
		builds = append(builds, built)
	}
	return builds, errors.Join(errs...)
}

// ordinaryCommand returns a go command with the unpatched toolchain and cgo. It leaves out the
// test's flags for debugging and instrumentation, so that they do not change the run of a seed.
func (b *builder) ordinaryCommand(s source) (*goCommand, error) {
	c, err := b.moduleCommand(s)
	if err != nil {
		return nil, err
	}
	tags, err := gocmd.OrdinaryTags(b.parent.Flags.Value("tags"))
	c.flags = append(c.flags, "-tags="+tags, "-trimpath", "-pgo=off")
	c.flags = append(c.flags, b.parent.Flags.Args("p", "modcacherw")...)
	// The simulated CPU lacks the features of later levels.
	c.env = append(c.env, "GOROOT="+seam.Origin(b.parent.Getenv("GOROOT")), "CGO_ENABLED=1", "GOAMD64=v1", "GOARM64=v8.0")
	return c, err
}

// toolEnv is the output of go env.
type toolEnv struct{ CC, CXX, GOARCH, GOTOOLDIR, GOEXPERIMENT, GOFIPS140 string }

// executable returns the ELF file of a program.
func (b *builder) executable(t target) ([]byte, error) {
	c, err := b.ordinaryCommand(t.source)
	if err != nil {
		return nil, err
	}
	var env toolEnv
	out, err := c.run("env", "-json", "CC", "CXX", "GOARCH", "GOTOOLDIR", "GOEXPERIMENT", "GOFIPS140")
	if err == nil {
		err = json.Unmarshal(out, &env)
	}
	if err != nil {
		return nil, err
	}
	g, err := c.list(t.patterns(), "-deps", "-export")
	if err != nil {
		return nil, err
	}
	compiler, err := g.cCompiler(env)
	if err != nil {
		return nil, err
	}
	packages, err := g.closure(t)
	if err != nil {
		return nil, err
	}
	// Unlike go build, this records no directories in the build information, and no build ID.
	// Debugging information is left out too, since that of C code may name the machine's files.
	config, file := filepath.Join(b.temp, "importcfg"), filepath.Join(b.temp, "executable")
	if err := os.WriteFile(config, linkerConfig(packages), 0o666); err != nil {
		return nil, err
	}
	main := g[t.path]
	args := []string{"-o", file, "-importcfg", config, "-buildmode=exe", "-w", "-extld=" + compiler, "-X=runtime.godebugDefault=" + main.DefaultGODEBUG}
	cmd := exec.Command(filepath.Join(env.GOTOOLDIR, "link"), slices.Concat(args, b.variableFlags(packages), []string{main.Export})...)
	cmd.Dir, cmd.Env = c.dir, append(c.env, "GOROOT=", "GOOS=linux", "GOARCH="+env.GOARCH, "GOEXPERIMENT="+env.GOEXPERIMENT, "GOFIPS140="+env.GOFIPS140)
	if _, err := gocmd.Output(cmd); err != nil {
		return nil, fmt.Errorf("cannot link %s: %w", t.path, err)
	}
	return os.ReadFile(file)
}

// cCompiler returns the command that links the packages' C or C++ code. It is an error if they have
// such code and the command is not installed.
func (g graph) cCompiler(env toolEnv) (string, error) {
	variable, command, packages, used := "CC", env.CC, "gcc or clang", false
	for _, p := range g {
		if used = used || len(p.CgoFiles) > 0; len(p.CXXFiles)+len(p.SwigCXXFiles) > 0 {
			variable, command, packages = "CXX", env.CXX, "g++ or clang"
		}
	}
	name, _, _ := strings.Cut(command, " ")
	quoted := strings.ContainsAny(name, `'"`) // the go command has to interpret it
	if _, err := exec.LookPath(name); used && !quoted && err != nil {
		return "", fmt.Errorf("the program uses cgo: expected the compiler %s in PATH, found none; install %s, or set %s", name, packages, variable)
	}
	return command, nil
}

// linkerConfig returns the linker's file -importcfg for the packages of a program.
func linkerConfig(packages []*listedPackage) (config []byte) {
	for _, p := range packages {
		config = fmt.Appendf(config, "packagefile %s=%s\n", p.ImportPath, p.Export)
	}
	const marker = "...............\n" // debug.ReadBuildInfo skips 16 bytes at both ends
	return fmt.Appendf(config, "modinfo %q\n", marker+buildInfo(packages[len(packages)-1], packages).String()+marker)
}

// variableFlags returns the test's linker flags -X that concern a program's own packages.
func (b *builder) variableFlags(packages []*listedPackage) (flags []string) {
	for _, symbol := range slices.Sorted(maps.Keys(b.variables)) {
		dot := strings.LastIndex(symbol, ".")
		path, _ := url.PathUnescape(symbol[:dot]) // the linker has escaped it
		if path == "main" || slices.ContainsFunc(packages, func(p *listedPackage) bool { return p.ImportPath == path && !p.shared() }) {
			flags = append(flags, "-X="+path+symbol[dot:]+"="+b.variables[symbol])
		}
	}
	return flags
}
