package launcher

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// A Container describes where a command has run, as far as it got.
type Container struct {
	Engine, Image string
	Mounts        []string
	Reports       string
	Memory        int64 // in bytes
}

// A launch is one command.
type launch struct {
	*Settings
	Container
	stdout, stderr io.Writer

	engine    engine
	toolchain *seam.Toolchain
	modules   *modules
	source    string // of dst
}

// Run runs dst in a container, with the given arguments. If the command itself fails, the error is a
// [gocmd.ExitCode]. An error with a remedy is a [*wire.Problem].
func (s *Settings) Run(args []string, stdout, stderr io.Writer) (Container, error) {
	l := &launch{Settings: s, stdout: stdout, stderr: stderr}
	err := l.run(args)
	return l.Container, err
}

func (l *launch) say(format string, args ...any) {
	_, _ = fmt.Fprintf(l.stderr, "dst: "+format+"\n", args...) // progress only
}

func (l *launch) run(args []string) (err error) {
	if l.engine, err = l.findEngine(); err != nil {
		return err
	}
	l.Engine = string(l.engine)
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	dir = gocmd.Physical(dir)
	line, _ := gocmd.Syntax{Verb: "test"}.Parse(args[1:]) // the command reports errors
	target := gocmd.Absolute(dir, cmp.Or(line.Chdir().Flags().Value("C"), "."))
	if l.toolchain, err = seam.FindFor(target, "linux", "amd64"); err != nil { // either architecture would do
		return err
	}
	l.modules = newModules(l.toolchain)
	if l.source, err = gocmd.Source(); err != nil {
		return err
	}
	start, flags, err := l.describe(args, dir, target)
	if err != nil {
		return err
	}
	image, err := l.image()
	if err != nil {
		return err
	}
	l.Image = image
	return l.attend(start, slices.Concat(
		[]string{"run", "--rm", "--interactive", "--log-driver=none", "--user=0", "--init=false", "--entrypoint=" + wire.Executable},
		flags, l.runFlags(), []string{image, wire.Verb}))
}

// runFlags returns the user's flags, and the defaults for those that are not among them.
func (s *Settings) runFlags() []string {
	flags := []string{"--security-opt=label=disable"} // SELinux would refuse the mounts
	if s.flagsNamed("--network", "--net") == nil {
		flags = append(flags, "--network=none")
	}
	return append(flags, s.flags...)
}

// describe returns the first message for a command, and the engine's flags for its directories. Dir
// is the working directory, and target that after -C.
func (l *launch) describe(args []string, dir, target string) (*wire.Start, []string, error) {
	mounts := newMountSet(l.toolchain.GOMODCACHE)
	mounts.addProject(target)
	reports, err := cache.ReportDirIn(mounts.reportsParent(target), "container") // an entry shows that the mount works
	if err != nil {
		return nil, nil, fmt.Errorf("%w; set TMPDIR to a writable directory", err)
	}
	env := environment(os.Environ(), args)
	start := &wire.Start{
		Args: args, Dir: dir, Umask: umask(), Reports: filepath.Dir(reports), Volumes: []string{wire.Cache, l.toolchain.GOMODCACHE},
		Stdout: terminal(l.stdout), Stderr: terminal(l.stderr), Joined: sameFile(l.stdout, l.stderr),
	}
	start.Env = slices.Concat(env, []string{
		"GOFLAGS=" + l.toolchain.GOFLAGS, "GOMODCACHE=" + l.toolchain.GOMODCACHE,
		rerun.Called + "=" + strings.Join(slices.Concat(l.prefix, gocmd.Called()), "\n"), rerun.Outside + "=" + strings.Join(names(os.Environ()), " "),
	})

	if work := os.Getenv("GOWORK"); filepath.IsAbs(work) {
		mounts.addWorkspace(filepath.Clean(work))
	}
	words := slices.Concat(args[1:], strings.Fields(l.toolchain.GOFLAGS), slices.DeleteFunc(env, isNoSetting))
	if err := addNamed(start, mounts, words, target); err != nil {
		return nil, nil, err
	}
	mounts.add(l.source, true)
	mounts.add(start.Reports, false)
	flags, err := mounts.flags()
	for i, path := range start.Volumes {
		flags = append(flags, "--volume="+volumes()[i]+":"+path)
	}
	// Files that are written beside the mounts, as in /tmp, come back too.
	for _, m := range append([]wire.Mount{{Dir: target}, {Dir: gocmd.Absolute(dir, os.TempDir())}}, mounts.list...) {
		if !ofImage(m.Dir) {
			start.Named = append(start.Named, outermost(m.Dir))
		}
	}
	start.Empty = mounts.empty
	start.Named = append(start.Named, mounts.empty...)
	slices.Sort(start.Named)
	start.Named = slices.Compact(start.Named)
	start.Mounts, l.Reports = mounts.list, start.Reports
	for _, m := range mounts.list {
		l.Mounts = append(l.Mounts, m.Dir)
	}
	return start, flags, err
}

// sameFile reports whether two writers lead to one file or terminal.
func sameFile(a, b io.Writer) bool {
	stat := func(w io.Writer) (info os.FileInfo) {
		if f, ok := w.(*os.File); ok {
			info, _ = f.Stat() // nil equals no file
		}
		return info
	}
	return os.SameFile(stat(a), stat(b))
}

// isNoSetting reports whether a variable is not one of dst's.
func isNoSetting(entry string) bool { return !strings.HasPrefix(entry, "DST_") }

// volumes returns the names of the volumes for the caches and the modules. Users who share an engine
// each have their own.
func volumes() []string {
	return []string{fmt.Sprint("dst-cache-", os.Getuid()), fmt.Sprint("dst-modules-", os.Getuid())}
}

// startProblem describes a container that the engine could not start.
func (l *launch) startProblem(message string) error {
	return &wire.Problem{Subject: "engine", Found: fmt.Sprintf("%s cannot start a container: %s", l.engine, strings.Join(strings.Fields(text.LastLines(message, 3)), " ")),
		Remedy: "check " + flagsVariable + ", and that the engine may share the project's directory and " + l.Reports}
}

// Remove removes dst's images and volumes.
func (s *Settings) Remove(stdout io.Writer) error {
	e, err := s.findEngine()
	if err != nil {
		return err
	}
	images, err := e.output("image", "ls", "--format", "{{.Repository}}:{{.Tag}}", imageName)
	names, listErr := e.output("volume", "ls", "--quiet")
	errs := []error{err, listErr}
	remove := func(kind, name string) {
		if _, err := e.output(kind, "rm", name); err != nil {
			errs = append(errs, fmt.Errorf("cannot remove the %s %s: %w", kind, name, err))
		} else {
			_, err = fmt.Fprintf(stdout, "removed the %s %s\n", kind, name)
			errs = append(errs, err)
		}
	}
	for image := range strings.FieldsSeq(images) {
		if strings.HasPrefix(image, imageName+":") {
			remove("image", image)
		}
	}
	for name := range strings.FieldsSeq(names) {
		if slices.Contains(volumes(), name) {
			remove("volume", name)
		}
	}
	return errors.Join(errs...)
}
