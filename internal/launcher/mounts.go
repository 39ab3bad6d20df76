package launcher

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/modcopy"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// A mountSet collects the directories that a command needs.
type mountSet struct {
	home, temp, modCache string
	list                 []wire.Mount
	visited              map[string]bool
	linked               []string // further files and directories that the project refers to
	empty                []string // directories that are created in the container instead
	err                  error
}

func newMountSet(modCache string) *mountSet {
	home, _ := os.UserHomeDir() // without one, there is nothing to protect
	return &mountSet{home: gocmd.Physical(home), temp: gocmd.Physical(os.TempDir()), modCache: modCache, visited: map[string]bool{}}
}

// systemDirs belong to the image. Below the others, such as /var and /opt, projects may live.
var systemDirs = []string{"/bin", "/dev", "/etc", "/lib", "/lib64", "/proc", "/sbin", "/sys", "/usr/bin", "/usr/lib", "/usr/sbin", "/usr/share", "/opt/dst", wire.Cache}

// ofImage reports whether a directory would hide files of the image.
func ofImage(dir string) bool {
	return slices.ContainsFunc(systemDirs, func(system string) bool { return gocmd.Within(dir, system) || gocmd.Within(system, dir) })
}

// mountable reports whether a directory may be mounted. The home and temporary directories may not,
// since they hold keys and the sockets of agents.
func (m *mountSet) mountable(dir string) bool {
	real := gocmd.Physical(dir)
	return !ofImage(dir) && !gocmd.Within(m.home, real) && real != m.temp && !gocmd.Within(gocmd.Physical("/tmp"), real)
}

// reportsParent returns the directory in which to keep reports, once the project at target is added.
// Some engines, such as Colima, share only the home directory with their virtual machine, so reports
// go there. A project outside of it may use an engine that does not share it, and TMPDIR decides.
func (m *mountSet) reportsParent(target string) string {
	projectElsewhere := m.covers(target) && !gocmd.Within(gocmd.Physical(target), m.home)
	hasHome := filepath.IsAbs(m.home) && gocmd.IsDir(m.home)
	if !hasHome || projectElsewhere || gocmd.Within(m.temp, m.home) {
		return os.TempDir()
	}
	dir, err := os.UserCacheDir()
	if err != nil || !gocmd.Within(gocmd.Physical(dir), m.home) {
		dir = filepath.Join(m.home, ".cache")
	}
	err = os.MkdirAll(cache.ReportRoot(dir, os.Getuid()), 0o700)
	if err != nil { // the home directory is read-only
		return os.TempDir()
	}
	return dir
}

// covers reports whether the container can write to a path.
func (m *mountSet) covers(path string) bool {
	return slices.ContainsFunc(m.list, func(o wire.Mount) bool { return !o.ReadOnly && gocmd.Within(path, o.Dir) })
}

// add mounts a directory. The module cache is left out, since the container has its own.
func (m *mountSet) add(dir string, readOnly bool) {
	entries, err := os.ReadDir(dir)
	switch {
	case err != nil || m.covers(dir) || gocmd.Within(dir, m.modCache): // the go command reports a missing one
	case !m.mountable(dir):
		m.err = cmp.Or[error](m.err, &wire.Problem{Subject: "mounts", Found: dir + " cannot be mounted, because it contains your home, temporary or system files",
			Remedy: "move the module to a directory of its own"})
	case len(entries) == 0: // nothing would show whether the engine shares it, so its files could be lost
		m.empty = append(m.empty, dir)
	case strings.Contains(dir, ":"):
		m.err = cmp.Or[error](m.err, &wire.Problem{Subject: "mounts", Found: dir + " cannot be mounted, because its path has a colon", Remedy: "rename it"})
	default:
		mount := wire.Mount{Dir: dir, ReadOnly: readOnly, Witness: entries[0].Name()}
		m.list = append(slices.DeleteFunc(m.list, func(o wire.Mount) bool { return o.Dir == dir || !readOnly && gocmd.Within(o.Dir, dir) }), mount)
	}
}

// addProject mounts the repository of a directory, and whatever the modules in and around it refer to.
func (m *mountSet) addProject(dir string) {
	if work := gocmd.Enclosing(dir, "go.work"); work != "" {
		m.addWorkspace(filepath.Join(work, "go.work"))
	}
	top := dir
	for outer := range gocmd.Upward(dir) { // a test module lies in the module that it tests
		if gocmd.Exists(filepath.Join(outer, "go.mod")) && (outer == gocmd.Enclosing(dir, "go.mod") || m.mountable(outer)) {
			m.addModule(outer)
			top = outer
		}
	}
	if !m.mountable(top) {
		return // a command without a module, such as dst hunt example.com/m/...@latest
	}
	m.add(top, false)
	repository := gocmd.Enclosing(top, ".git")
	if repository != "" && m.mountable(repository) {
		m.addRepository(repository)
	}
	if repository != "" || gocmd.Enclosing(dir, "go.mod") != "" {
		m.addContents(top)
	}
}

// addContents mounts what the modules below a directory refer to, and the targets of its links.
func (m *mountSet) addContents(top string) {
	if !m.visit(top) {
		return
	}
	// Unreadable directories are for the go command to report.
	_ = fs.WalkDir(os.DirFS(top), ".", func(name string, d fs.DirEntry, err error) error {
		switch path := filepath.Join(top, name); {
		case err != nil || name == ".":
		case d.IsDir() && (strings.HasPrefix(d.Name(), ".") || d.Name() == "vendor" || d.Name() == "node_modules"):
			return fs.SkipDir
		case d.Name() == "go.mod" && !strings.Contains("/"+name, "/testdata/"):
			m.addModule(filepath.Dir(path))
		case d.Type() == fs.ModeSymlink && !strings.HasPrefix(d.Name(), "."): // a hidden one may lead to secrets
			if target, err := os.Readlink(path); err == nil {
				m.linked = append(m.linked, gocmd.Absolute(filepath.Dir(path), target))
			}
		}
		return nil
	})
}

// addRepository mounts a working tree of git.
func (m *mountSet) addRepository(top string) {
	m.add(top, false)
	if dotGit := filepath.Join(top, ".git"); m.visit(dotGit) && !gocmd.IsDir(dotGit) { // a linked working tree, or a submodule
		if out, err := gocmd.Output(exec.Command("git", "-C", top, "rev-parse", "--path-format=absolute", "--git-common-dir")); err == nil {
			m.add(strings.TrimSuffix(string(out), "\n"), true)
		}
	}
}

// visit reports whether this is the first call for a path.
func (m *mountSet) visit(path string) bool {
	first := !m.visited[path]
	m.visited[path] = true
	return first
}

// addModule mounts a module, and the directories that replace its requirements. Those may have
// replacements too, which apply to their own programs.
func (m *mountSet) addModule(dir string) {
	file := filepath.Join(dir, "go.mod")
	if !m.visit(file) {
		return
	}
	m.add(dir, false)
	if mod, err := modcopy.Parse(file, modfile.Parse); err == nil { // the go command reports errors
		m.addReplacements(dir, mod.Replace)
	}
}

// addWorkspace mounts the modules of a go.work file. Its own directory may hold anything.
func (m *mountSet) addWorkspace(file string) {
	work, err := modcopy.Parse(file, modfile.ParseWork)
	if err != nil || !m.visit(file) { // the go command reports errors
		return
	}
	dir := filepath.Dir(file)
	m.add(filepath.Join(dir, "vendor"), false)
	m.linked = append(m.linked, file, file+".sum")
	for _, use := range work.Use {
		m.addModule(gocmd.Absolute(dir, use.Path))
	}
	m.addReplacements(dir, work.Replace)
}

func (m *mountSet) addReplacements(dir string, list []*modfile.Replace) {
	for _, r := range list {
		if r.New.Version == "" {
			m.addModule(gocmd.Absolute(dir, r.New.Path))
		}
	}
}

// flags returns the engine's flags for the mounts, or the first error.
func (m *mountSet) flags() (flags []string, err error) {
	for _, mount := range m.list {
		flag := fmt.Sprintf("--volume=%s:%[1]s", mount.Dir)
		if mount.ReadOnly {
			flag += ":ro"
		}
		flags = append(flags, flag)
	}
	return flags, m.err
}
