package hunt

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/inhost/link"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/seam"
)

// A builder builds the tests of a module, whose files it leaves as they are.
type builder struct {
	ctx       context.Context    // its end stops all go commands
	stop      context.CancelFunc // ends ctx
	toolchain *seam.Toolchain
	tree      *seam.Tree
	dir       string   // for what is built
	work      string   // where the user's module is; "" for the working folder
	version   string   // of a module that was downloaded, as @v1.2.3
	args      []string // of each go command: which go.mod is taken
	env       []string
	lang      string // Go version that the toolkit is written in
	overlay   *link.Overlay
	settings  Settings // with the flags of GOFLAGS
	trees     []string // directories of the workspace, its modules and their replacements
	untested  []*pkg   // the packages without tests, which only have to compile

	named []programs.Compiled // by the flag -with
	busy  sync.Mutex          // held for builds while tests run
	clock clock
}

// A pkg is a package with tests or with an error, as go list has it.
type pkg struct {
	ImportPath, Name, Dir     string
	TestGoFiles, XTestGoFiles []string
	TestImports, XTestImports []string
	Module                    *struct{ Dir string }
	Error                     *listError
	DepsErrors                []*listError
	index                     int        // in the order of go list
	root                      sarif.Root // of its repository
	arg                       string     // names it on the command line
	settings                  Settings   // the builder's
	trees                     []string   // directories that its tests can read
	temp                      string     // the builder's directory
	builder                   *builder
	current                   *atomic.Pointer[linkage] // shared with its variants

	project  func() *project // nil if the hunt makes no guesses
	variants []*pkg          // copies whose settings have a guess
	prepare  func() error    // nil unless it is a variant
}

// A listError is why go list cannot load or compile a package.
type listError struct{ Pos, Err string }

func (e *listError) Error() string { return strings.TrimPrefix(e.Pos+": "+e.Err, ": ") }

func (p *pkg) tested() bool { return len(p.TestGoFiles)+len(p.XTestGoFiles) > 0 }

func (b *builder) close() { _ = os.RemoveAll(b.dir) } // a leftover is harmless

// open links dst into the module in the working directory, or into the one that s names with a
// version, and returns the packages. The builder must be closed even if open fails.
func (b *builder) open(ctx context.Context, s Settings) (list []*pkg, err error) {
	defer func() {
		if err != nil && ctx.Err() != nil {
			err = errInterrupted
		}
	}()
	// The tests of a downloaded module see this path, so its length must not vary.
	dir, err := filepath.Abs(filepath.Join(os.TempDir(), "dst-hunt-"+rand.Text()[:12])) //dst:ignore globalrand a command, outside of worlds
	if err = cmp.Or(err, os.Mkdir(dir, 0o700)); err != nil {
		return nil, err
	}
	b.dir, b.settings = dir, s
	b.ctx, b.stop = context.WithCancel(ctx)
	if b.toolchain, b.tree, err = gocmd.Prepare("", s.Progress); err != nil {
		return nil, err
	}
	if b.settings.Flags, err = withGoflags(s.Flags, b.toolchain.GOFLAGS); err != nil {
		return nil, err
	}
	patterns, err := b.fetch(s.Patterns)
	if err != nil {
		return nil, err
	}
	if err := b.settings.resolve(b.work); err != nil {
		return nil, err
	}
	toolkit, err := b.toolkit()
	if err == nil {
		b.overlay, err = link.New(b.dir, b.tree.GOROOT, toolkit)
	}
	if file := b.settings.Flags.Value("overlay"); err == nil && file != "" {
		err = b.overlay.Include(".", file)
	}
	if err == nil {
		err = b.module(toolkit)
	}
	if err == nil {
		b.named, err = b.compileNamed(b.settings.With, nil)
	}
	if err != nil {
		return nil, err
	}
	return b.packages(patterns)
}

// toolkit returns the folder with the source that this program was built from.
func (b *builder) toolkit() (string, error) {
	dir, err := gocmd.Source()
	if err != nil {
		return "", err
	}
	return b.outside(dir)
}

// outside returns the folder dir, or a copy if it lies in the module cache: the go command lets
// no overlay replace files there. The copy stays, so that it is built once.
func (b *builder) outside(dir string) (string, error) {
	if !gocmd.Within(dir, b.toolchain.GOMODCACHE) {
		return dir, nil
	}
	name := filepath.Base(dir) // has the version
	return cache.Fill(cache.Sources, name, func(to string) error { return os.CopyFS(to, os.DirFS(dir)) })
}

// list returns the packages that args name, including broken ones.
func (b *builder) list(args ...string) (list []*pkg, err error) {
	const fields = "-json=ImportPath,Name,Dir,TestGoFiles,XTestGoFiles,TestImports,XTestImports,Module,Error,DepsErrors"
	list, err = gocmd.Decode[*pkg](b.simulated("list", append([]string{"-e", fields}, args...)...))
	for _, p := range list {
		if p.settings, p.builder, p.current = b.settings, b, new(atomic.Pointer[linkage]); p.Error == nil && len(p.DepsErrors) > 0 {
			p.Error = p.DepsErrors[0]
		}
	}
	return list, err
}

// packages returns the packages that patterns name and that have tests or an error.
func (b *builder) packages(patterns []string) (list []*pkg, err error) {
	all, err := b.list(append([]string{"--"}, patterns...)...)
	if err != nil {
		return nil, err
	}
	optional, err := b.optional(all)
	if err != nil {
		return nil, err
	}
	for i, p := range all {
		if p.index = i; p.Error != nil {
			list = append(list, p)
			continue
		}
		if !p.tested() {
			b.untested = append(b.untested, p)
			continue
		}
		if gocmd.Within(p.ImportPath, gocmd.Module) && !gocmd.Within(p.ImportPath, gocmd.Module+"/examples") {
			return nil, fmt.Errorf("%s is part of dst, whose tests cannot run in a simulated host", p.ImportPath)
		}
		if p.Module == nil {
			return nil, fmt.Errorf("expected a package of a module, found %s", p.ImportPath)
		}
		if gocmd.Within(p.Dir, b.toolchain.GOMODCACHE) {
			_, version, _ := strings.Cut(filepath.Base(p.Module.Dir), "@")
			return nil, fmt.Errorf("expected a package of your module, found %s in the module cache; to hunt a copy, add its version: %[1]s@%s", p.ImportPath, version)
		}
		for _, file := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			if err := b.overlay.OwnTests(filepath.Join(p.Dir, file)); err != nil {
				return nil, err
			}
		}
		name := strings.TrimSuffix(p.Name, "_test")
		if err := errors.Join(b.overlay.AddPackage(p.Dir, name, append(optional[p.ImportPath], link.Servers, link.Hunted)...), b.overlay.ReportSpecs(p.Dir, name, slices.Concat(p.TestImports, p.XTestImports))); err != nil {
			return nil, err
		}
		p.arg, p.temp = p.ImportPath+b.version, b.dir
		if p.root = sarif.Root(b.work); b.work == "" {
			p.root = sarif.Repository(p.Module.Dir)
		}
		if !b.settings.With.none {
			p.project = sync.OnceValue(p.newProject)
		}
		p.trees = outermost(append([]string{p.Module.Dir, string(p.root)}, b.trees...))
		if b.version == "" { // tests may load these on their own
			secret.AddPath(filepath.Join(p.Module.Dir, ".env"))
			secret.AddPath(filepath.Join(p.Dir, ".env"))
		}
		list = append(list, p)
	}
	if len(list) == 0 { // a compiler's error may be all there is to report
		if list, err = b.broken(b.untested); err != nil {
			return nil, err
		}
		b.untested = nil
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%w in %s", errNoPackages, strings.Join(patterns, " "))
	}
	return list, nil
}

// outermost returns the directories that do not lie in one of the others.
func outermost(dirs []string) (list []string) {
	for _, dir := range slices.Sorted(slices.Values(dirs)) {
		if !slices.ContainsFunc(list, func(outer string) bool { return within(dir, outer) }) {
			list = append(list, dir)
		}
	}
	return list
}

// build builds the tests of a package.
func (b *builder) build(p *pkg) error {
	keep := b.reuse(p, b.tree.GOROOT, p.binaryIn(p.binaryDir()))
	binary, err := b.link(p, p.binaryDir(), b.named)
	if err == nil {
		keep()
	}
	p.current.Store(&linkage{binary: binary, programs: b.named})
	return err
}

// binaryDir is the package's own, since the binaries of a/b and a-b have the same name.
func (p *pkg) binaryDir() string {
	return filepath.Join(p.temp, "bin", filepath.FromSlash(p.ImportPath))
}

// binaryIn returns the path of the package's test binary in dir.
func (p *pkg) binaryIn(dir string) string {
	return filepath.Join(dir, strings.ReplaceAll(p.ImportPath, "/", "-")+".test")
}

// link builds a test binary with some programs in dir.
func (b *builder) link(p *pkg, dir string, linked []programs.Compiled) (binary string, err error) {
	binary = p.binaryIn(dir)
	cmd, err := b.linker(linked, binary, []*pkg{p}, "-c")
	if err == nil {
		_, err = output(cmd)
	}
	return binary, err
}

// linker returns the go test command that links the tests of packages, with some programs, to a
// file or directory.
func (b *builder) linker(linked []programs.Compiled, to string, packages []*pkg, flags ...string) (*exec.Cmd, error) {
	// Like go test, omit what only a debugger reads, which takes much of the time of a link.
	if own := b.settings.Flags; own.Value("ldflags") == "" && own.Value("gcflags") == "" {
		flags = append(flags, "-ldflags=-s -w")
	}
	cmd, err := b.command("test", slices.Concat(flags, []string{"-o", to}, b.testFlags(), importPaths(packages))...)
	if err != nil {
		return nil, err
	}
	var file string
	if dir := filepath.Dir(to); len(linked) > 0 {
		file = filepath.Join(dir, "programs.json")
		data, err := programs.Encode(linked)
		if err = cmp.Or(err, os.MkdirAll(dir, 0o777), os.WriteFile(file, data, 0o666)); err != nil {
			return nil, err
		}
	}
	cmd.Env = append(cmd.Env, programs.HuntVariable+"="+file)
	return cmd, nil
}

// testFlags returns the flags with which tests and their programs are compiled. A main package's own
// profile would give its tests another build of the standard library than their programs have.
func (b *builder) testFlags() []string {
	flags := append([]string{"-gcflags=" + gocmd.Module + "/...=-dwarf=false -lang=" + b.lang}, link.Flags...)
	if pgo := b.settings.Flags.Value("pgo"); pgo == "" || pgo == "auto" {
		flags = append(flags, "-pgo=off")
	}
	return flags
}

func (b *builder) simulated(verb string, args ...string) ([]byte, error) {
	cmd, err := b.command(verb, args...)
	if err != nil {
		return nil, err
	}
	return output(cmd)
}

// command returns a go command for a simulation build in the user's module.
func (b *builder) command(verb string, args ...string) (*exec.Cmd, error) {
	overlay, err := b.overlay.Write()
	if err != nil {
		return nil, err
	}
	flags := b.settings.Flags
	args = slices.Concat(argsFor(flags, forBuild, forBuildOnce), b.args, []string{"-overlay=" + overlay}, args)
	cmd, err := gocmd.Simulated(b.ctx, b.toolchain, b.tree, verb, flags.Value("tags"), args...)
	if err != nil {
		return nil, err
	}
	return b.inModule(cmd), nil
}

// inModule makes a go command run in the user's module.
func (b *builder) inModule(cmd *exec.Cmd) *exec.Cmd {
	// A go command that is stopped leaves its temporary files behind.
	cmd.Dir, cmd.Env, cmd.WaitDelay = b.work, slices.Concat(cmd.Env, b.env, []string{"GOTMPDIR=" + b.dir}), time.Second
	return cmd
}

// goJSON runs a go command and decodes its output into v, even if the command fails.
func (b *builder) goJSON(v any, args ...string) error {
	cmd := exec.CommandContext(b.ctx, b.toolchain.Go(), args...)
	cmd.Dir = b.work
	out, err := output(cmd)
	return cmp.Or(err, json.Unmarshal(out, v))
}

// output runs a go command, and names it in the error.
func output(cmd *exec.Cmd) ([]byte, error) {
	out, err := gocmd.Output(cmd)
	if failed, ok := errors.AsType[*gocmd.CommandError](err); ok {
		err = fmt.Errorf("go %s: %w\n%s", cmd.Args[1], failed.Err, failed.Stderr)
	}
	return out, err
}
