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

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/modcopy"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// A mountSet collects the directories that a command needs.
type mountSet struct {
	home, temp, modCache string
	list                 []wire.Mount
	visited              map[string]bool // go.mod and go.work files
	err                  error
}

func newMountSet(modCache string) *mountSet {
	home, _ := os.UserHomeDir() // without one, there is nothing to protect
	return &mountSet{home: physical(home), temp: physical(os.TempDir()), modCache: modCache, visited: map[string]bool{}}
}

// physical returns a path without symbolic links, if it exists.
func physical(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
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
	real := physical(dir)
	return !ofImage(dir) && !gocmd.Within(m.home, real) && real != m.temp && !gocmd.Within(physical("/tmp"), real)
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
	case strings.Contains(dir, ":"):
		m.err = cmp.Or[error](m.err, &wire.Problem{Subject: "mounts", Found: dir + " cannot be mounted, because its path has a colon", Remedy: "rename it"})
	default:
		mount := wire.Mount{Dir: dir, ReadOnly: readOnly}
		if len(entries) > 0 {
			mount.Witness = entries[0].Name()
		}
		m.list = append(slices.DeleteFunc(m.list, func(o wire.Mount) bool { return o.Dir == dir || !readOnly && gocmd.Within(o.Dir, dir) }), mount)
	}
}

// addProject mounts the repository of a directory, and whatever the modules in and around it refer to.
func (m *mountSet) addProject(dir string) {
	module := gocmd.Enclosing(dir, "go.mod")
	if work := gocmd.Enclosing(dir, "go.work"); work != "" {
		m.addWorkspace(filepath.Join(work, "go.work"))
	}
	if module != "" {
		m.addModule(module)
	}
	top := cmp.Or(module, dir)
	if module == "" && !m.mountable(dir) {
		return // a command without a module, such as dst hunt example.com/m/...@latest
	}
	m.addRepository(top)
	if module == "" && gocmd.Enclosing(dir, ".git") == "" {
		return
	}
	// Unreadable directories are for the go command to report.
	_ = fs.WalkDir(os.DirFS(top), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
		case d.IsDir() && (strings.IndexAny(d.Name(), "._") == 0 || slices.Contains([]string{"testdata", "vendor", "node_modules"}, d.Name())):
			return fs.SkipDir
		case d.Name() == "go.mod":
			m.addModule(filepath.Join(top, filepath.Dir(name)))
		}
		return nil
	})
}

// addRepository mounts the working tree that contains a directory, or else that directory.
func (m *mountSet) addRepository(dir string) {
	top := gocmd.Enclosing(dir, ".git")
	if top == "" || !m.mountable(top) {
		m.add(dir, false)
		return
	}
	if m.covers(top) {
		return
	}
	if m.add(top, false); !gocmd.IsDir(filepath.Join(top, ".git")) { // a linked working tree, or a submodule
		if out, err := gocmd.Output(exec.Command("git", "-C", top, "rev-parse", "--path-format=absolute", "--git-common-dir")); err == nil {
			m.add(strings.TrimSuffix(string(out), "\n"), true)
		}
	}
}

// addModule mounts a module, and the directories that replace its requirements. Those may have
// replacements too, which apply to their own programs.
func (m *mountSet) addModule(dir string) {
	file := filepath.Join(dir, "go.mod")
	if m.visited[file] {
		return
	}
	m.visited[file] = true
	m.add(dir, false)
	if mod, err := modcopy.Parse(file, modfile.Parse); err == nil { // the go command reports errors
		m.addReplacements(dir, mod.Replace)
	}
}

// addWorkspace mounts the modules of a go.work file.
func (m *mountSet) addWorkspace(file string) {
	work, err := modcopy.Parse(file, modfile.ParseWork)
	if err != nil || m.visited[file] { // the go command reports errors
		return
	}
	m.visited[file] = true
	dir := filepath.Dir(file)
	if m.mountable(dir) { // or else the file is copied: see [launch.named]
		m.add(dir, false)
	}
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
