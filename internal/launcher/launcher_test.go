//go:build unix

package launcher

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
	"github.com/dstkit/dst/internal/seam"
)

// tree creates files in a new directory, whose subdirectories home and tmp become the user's.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := gocmd.Physical(t.TempDir())
	files["home/.ssh/key"], files["tmp/agent"] = "", ""
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(content), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("HOME", dir+"/home")
	t.Setenv("TMPDIR", dir+"/tmp")
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("GOWORK", "")
	return dir
}

func TestSelected(t *testing.T) {
	for _, tt := range []struct{ goos, value, want string }{
		{"linux", "", ""},
		{"linux", "on", "docker podman"},
		{"linux", "podman", "podman"},
		{"darwin", "", "docker podman"},
		{"darwin", "off", ""},
		{"windows", "", ""},
		{"windows", "on", "wsl --install"},
	} {
		s, err := selected(func(name string) string { return map[string]string{engineVariable: tt.value}[name] }, tt.goos, "arm64")
		var got string
		if err != nil {
			got = err.Error()
		} else if s != nil {
			got = strings.Join(s.engines, " ")
		}
		if got != tt.want && (err == nil || tt.want == "" || !strings.Contains(got, tt.want)) {
			t.Errorf("%s with %q: got %q, want %q", tt.goos, tt.value, got, tt.want)
		}
	}
}

func TestFlags(t *testing.T) {
	s := &Settings{flags: strings.Fields("-e TOKEN --runtime runc --network=host --memory 4g")}
	if got, want := strings.Join(s.buildFlags("/usr/bin/podman"), " "), "--runtime runc --network=host"; got != want {
		t.Errorf("the build has %q, want %q", got, want)
	}
	if slices.Contains(s.runFlags(), "--network=none") || !slices.Contains(new(Settings).runFlags(), "--network=none") {
		t.Errorf("the user's network does not replace the default: %q", s.runFlags())
	}
}

func TestEnvironment(t *testing.T) {
	environ := strings.Fields("GITHUB_TOKEN=1 GOPROXY=https://u:p@example.com GOAUTH=netrc DST_SEEDS=5 DST_PATH=/opt DST_CONTAINER=on DST_COMMAND=x " +
		"DST_GIT_URL=u DST_TOKEN=1 GODEBUG=x=1 CI_NODE_INDEX=2 A=1 B=2 C=3")
	got := environment(environ, strings.Fields("hunt -env A --env=B -env C=4"))
	if want := strings.Fields("DST_SEEDS=5 GODEBUG=x=1 CI_NODE_INDEX=2 A=1 B=2"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDirectories(t *testing.T) {
	root := tree(t, map[string]string{
		"home/.git/HEAD": "", "home/list.har": "requests", "home/fixtures/a": "",
		"home/repo/.git/HEAD":          "",
		"home/repo/svc/go.mod":         "module svc\nreplace a => ../../a\nreplace b => b v1.0.0\n",
		"home/repo/svc/simtest/go.mod": "module sim\nreplace dst => ../../../dst\n",
		"home/a/go.mod":                "module a\nreplace c => ../c\nreplace svc => ../repo/svc\n",
		"home/c/go.mod":                "module c\n",
		"home/dst/go.mod":              "module dst\n",
		"home/plain/go.mod":            "module plain\n",
		"work/go.work":                 "use ./one\nuse ../two\nreplace c => ../home/c\n",
		"work/one/go.mod":              "module one\n",
		"work/secret":                  "", "home/plain/simtest/go.mod": "module sim\n", "home/linked/go.mod": "module linked\n", "home/api/list.http": "", "home/results.json": "old",
		"home/overlay.json": `{"Replace": {"a.go": "../new.go"}}`, "home/new.go": "",
		"two/go.mod": "module two\n",
		"a:b/go.mod": "module colon\n",
	})
	setup := exec.Command("sh", "-ec", `ln -s ../fixtures linked/testdata; ln -s ../list.har linked/list; ln -s ../.ssh linked/.ssh
		git init -q clone; git -C clone -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a
		git -C clone worktree add -q ../tree; cp plain/go.mod tree; dd if=/dev/null of=large bs=1048576 seek=200`)
	setup.Dir = root + "/home"
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, tt := range []struct{ dir, args, mounts, copied, err string }{
		{dir: "home/repo/svc", mounts: "home/a home/c home/dst home/repo"},
		{dir: "home/plain", mounts: "home/dst:ro home/plain"},
		{dir: "work/one", mounts: "home/c home/dst:ro two work/one", copied: "work/go.work"},
		{dir: "home/plain/simtest", mounts: "home/dst:ro home/plain"},
		{dir: "home/linked", mounts: "home/dst:ro home/fixtures home/linked", copied: "home/list.har"},
		{dir: "home/plain", args: "-requests ../api/list.http -overlay=../overlay.json", mounts: "home/api home/dst:ro home/plain", copied: "home/new.go home/overlay.json"},
		{dir: "home/plain", args: "./simtest -dst.compare=../../list.har -dst.json=../../results.json", mounts: "home/dst:ro home/plain", copied: "home/list.har"},
		{dir: "home/plain", args: "../large", mounts: "home/dst:ro home/large home/plain"},
		{dir: "home/tree", mounts: "home/clone/.git:ro home/dst:ro home/tree"},
		{dir: "home/plain", args: "-env-file /dev/stdin", err: "cannot use the pipe"},
		{dir: "home/plain", args: "-copy ../fixtures:/data -o=../out ../list.har", mounts: "home/dst:ro home/fixtures home/plain", copied: "home/list.har"},
		{dir: "home/plain", args: "-env DIR=/etc -outputdir .. -run /", mounts: "home/dst:ro home/plain"},
		{dir: "home", args: "list.har", mounts: "home/dst:ro", copied: "home/list.har"},
		{dir: "a:b", err: "has a colon"},
	} {
		l := &launch{Settings: new(Settings), toolchain: &seam.Toolchain{GOMODCACHE: root + "/home/go/pkg/mod"}, source: root + "/home/dst"}
		dir := filepath.Join(root, tt.dir)
		start, _, err := l.describe(strings.Fields("test "+tt.args), dir, dir)
		if (err != nil) != (tt.err != "") || err != nil && !strings.Contains(err.Error(), tt.err) {
			t.Errorf("%s in %s: the error is %v, want %q", tt.args, tt.dir, err, tt.err)
		}
		if err != nil {
			continue
		}
		var mounts, copied []string
		for _, m := range start.Mounts {
			if m.Dir != start.Reports {
				mounts = append(mounts, strings.TrimPrefix(m.Dir, root+"/")+map[bool]string{true: ":ro"}[m.ReadOnly])
			}
		}
		for _, f := range start.Files {
			copied = append(copied, strings.TrimPrefix(f.Path, root+"/"))
		}
		if slices.Sort(mounts); strings.Join(mounts, " ") != tt.mounts || strings.Join(copied, " ") != tt.copied {
			t.Errorf("%s in %s: mounts %q and copies %q, want %q and %q", tt.args, tt.dir, mounts, copied, tt.mounts, tt.copied)
		}
	}
}

// Nothing in a mount would show that the engine does not share an empty directory.
func TestEmptyDirectory(t *testing.T) {
	root := tree(t, map[string]string{"home/app/go.mod": "module app\n"})
	traces := root + "/traces"
	if err := os.Mkdir(traces, 0o777); err != nil {
		t.Fatal(err)
	}
	start := described(t, root+"/home/app", "-dst.trace="+traces).start
	if slices.ContainsFunc(start.Mounts, func(m wire.Mount) bool { return m.Dir == traces }) {
		t.Errorf("%s is mounted", traces)
	}
	if !slices.Contains(start.Empty, traces) || !slices.Contains(start.Named, traces) {
		t.Errorf("%s is not both created (%q) and copied back (%q)", traces, start.Empty, start.Named)
	}
}

func TestReports(t *testing.T) {
	for _, tt := range []struct{ name, dir, variable, value, want string }{
		{name: "project at home", dir: "home/app", want: "home"},
		{name: "no project", dir: "tmp", want: "home"},
		{name: "cache elsewhere", dir: "home/app", variable: "XDG_CACHE_HOME", value: "app", want: "home"},
		{name: "temporary directory at home", dir: "home/app", variable: "TMPDIR", value: "home/shared", want: "home/shared"},
		{name: "project elsewhere", dir: "app", want: "tmp"},
		{name: "no home", dir: "tmp", variable: "HOME", value: "missing", want: "tmp"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			root := tree(t, map[string]string{"home/app/go.mod": "module app\n", "app/go.mod": "module app\n", "home/shared/a": ""})
			if tt.variable != "" {
				t.Setenv(tt.variable, filepath.Join(root, tt.value))
			}
			start := described(t, filepath.Join(root, tt.dir)).start
			want := filepath.Join(root, tt.want)
			if !gocmd.Within(start.Reports, want) {
				t.Errorf("the reports are in %s, want them below %s", start.Reports, want)
			}
			for _, m := range start.Mounts {
				if tt.want == "home" && !gocmd.Within(m.Dir, want) {
					t.Errorf("%s is mounted, but is outside of the home directory", m.Dir)
				}
			}
		})
	}
}

func TestReportsWithoutHome(t *testing.T) {
	root := tree(t, map[string]string{})
	t.Setenv("HOME", "")
	t.Chdir(root + "/tmp")
	reports := described(t, root+"/tmp").start.Reports
	if filepath.Dir(reports) != root+"/tmp" {
		t.Errorf("the reports are in %s, want them in the temporary directory", reports)
	}
}

// described returns the session of dst test in a directory, up to the start of its container.
func described(t *testing.T, dir string, args ...string) *session {
	t.Helper()
	l := &launch{Settings: new(Settings), toolchain: &seam.Toolchain{GOMODCACHE: dir + "/modules"}, source: dir + "/modules/dst"}
	start, _, err := l.describe(append([]string{"test"}, args...), dir, dir)
	if err != nil {
		t.Fatal(err)
	}
	return &session{launch: l, start: start}
}

func TestModules(t *testing.T) {
	toolchain, err := seam.FindFor("", "linux", "amd64")
	if err != nil {
		t.Fatal(err)
	}
	const mod, at = "module example.com/Private\n", "example.com/!private/@v/"
	root := tree(t, map[string]string{
		"src/go.mod": mod, "proxy/" + at + "list": "v1.0.0\n", "proxy/" + at + "v1.0.0.mod": mod,
		"proxy/" + at + "v1.0.0.info": `{"Version":"v1.0.0"}`, "proxy/" + at + "main.info": `{"Version":"v1.0.0"}`,
	})
	var archive bytes.Buffer
	err = zip.CreateFromDir(&archive, module.Version{Path: "example.com/Private", Version: "v1.0.0"}, root+"/src")
	if err := errors.Join(err, os.WriteFile(root+"/proxy/"+at+"v1.0.0.zip", archive.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
	toolchain.GOMODCACHE = root + "/cache"
	t.Setenv("GOMODCACHE", toolchain.GOMODCACHE)
	t.Setenv("GOPROXY", "file://"+root+"/proxy")
	t.Setenv("GOSUMDB", "off")
	m := newModules(toolchain)
	t.Cleanup(func() { _, _ = m.query("clean", "-modcache") }) // its files are read-only
	for _, tt := range []struct{ request, want, err string }{
		{request: at + "v1.0.0.mod", want: mod},
		{request: at + "list", want: "v1.0.0"},
		{request: at + "main.info", want: `{"Version":"v1.0.0"}`},
		{request: "example.com/!private/@latest", want: `{"Version":"v1.0.0"}`},
		{request: at + "v1.0.0.zip", want: archive.String()},
		{request: at + "v1.0.1.zip", err: "v1.0.1"},
		{request: at + "../../../../../home/.ssh/key.mod", err: "invalid"},
		{request: "-x/@v/list", err: "invalid"},
	} {
		got, err := m.serve(tt.request)
		if err == nil && (string(got) != tt.want || tt.err != "") || err != nil && (tt.err == "" || !strings.Contains(err.Error(), tt.err)) {
			t.Errorf("%s: got %q, %v", tt.request, got, err)
		}
	}
}

// A downloaded toolchain has no permissions and no go.mod, and that of a distribution has links.
func TestContext(t *testing.T) {
	root := tree(t, map[string]string{"go/bin/go": "\x7fELF", "share/_go.mod": "module std", "share/os/testdata/a": "", "go/test/a": "", "bin/dst": "\x7fELF"})
	var b bytes.Buffer
	if err := errors.Join(os.Symlink("../share", root+"/go/src"), writeContext(&b, "FROM x", root+"/go", root+"/bin")); err != nil {
		t.Fatal(err)
	}
	var got []string
	for r := tar.NewReader(&b); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		got = append(got, h.Name+map[int64]string{0o755: "*"}[h.Mode])
	}
	if want := strings.Fields("Dockerfile install.sh bin/dst* go/bin/go* go/src/go.mod"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
