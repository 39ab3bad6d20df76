//go:build unix

package launcher

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// shell runs commands in a directory, and returns their output.
func shell(t *testing.T, dir, commands string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", commands)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", commands, err, out)
	}
	return string(out)
}

// In each case, the command runs in home/app and writes "new" to home/out.
func TestCopyBack(t *testing.T) {
	const (
		existing = "printf old >out"
		linked   = "printf old >target; ln -s target out"
	)
	for _, tt := range []struct {
		name, args            string
		before, during, after string // shell commands
		want                  string // the output of after
		setAside              bool
	}{
		{name: "new file", after: "cat out", want: "new"},
		{name: "unnamed file", before: existing, after: "cat out", want: "old", setAside: true},
		{name: "unnamed file with equal content", before: "printf new >out", after: "cat out", want: "new", setAside: true},
		{name: "unnamed link", before: linked, after: "cat target", want: "old", setAside: true},
		{name: "broken link", before: "ln -s target out", after: "readlink out; test ! -e target", want: "target\n", setAside: true},
		{name: "directory", before: "mkdir out; printf old >out/a", after: "cat out/a", want: "old", setAside: true},
		{name: "pipe", before: "mkfifo out", after: "test -p out", setAside: true},

		{name: "second run", args: "-o ../out", before: existing + "; chmod +x out", after: "test -x out; cat out", want: "new"},
		{name: "second run with -outputdir", args: "-outputdir .. -coverprofile=out", before: existing, after: "cat out", want: "new"},
		{name: "named link", args: "-o ../out", before: linked, after: "test -L out; cat target", want: "new"},
		{name: "removed meanwhile", args: "-o ../out", before: existing, during: "rm out", after: "cat out", want: "new"},
		{name: "changed meanwhile", args: "-o ../out", before: existing, during: "printf own >out", after: "cat out", want: "own", setAside: true},
		{name: "created meanwhile", args: "-o ../out", during: existing, after: "cat out", want: "old", setAside: true},
		{name: "pipe meanwhile", args: "-o ../out", before: ": >out", during: "rm out; mkfifo out", after: "test -p out", setAside: true},
		{name: "results", args: "-dst.json=../out", before: existing, during: "printf + >>out", after: "cat out", want: "old+new"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			home := tree(t, map[string]string{"home/app/go.mod": "module app\n"}) + "/home"
			shell(t, home, tt.before)
			s := described(t, home+"/app", strings.Fields(tt.args)...)
			var stderr strings.Builder
			s.stderr = &stderr
			shell(t, home, tt.during)

			path := home + "/out"
			if err := s.copyBack(&wire.File{Path: path, Mode: 0o644, Data: []byte("new")}); err != nil {
				t.Fatal(err)
			}
			if got := shell(t, home, tt.after); got != tt.want {
				t.Errorf("%s prints %q, want %q", tt.after, got, tt.want)
			}
			if tt.setAside {
				checkSetAside(t, s, path, stderr.String())
			} else if stderr.Len() > 0 {
				t.Errorf("unexpected message %q", &stderr)
			}
		})
	}
}

// checkSetAside checks that a message names a file, and a saved copy with the content "new".
func checkSetAside(t *testing.T, s *session, path, message string) {
	t.Helper()
	saved := filepath.Join(s.asideDir, path)
	if !strings.Contains(message, " "+path+" ") || !strings.Contains(message, "saved as "+saved) {
		t.Errorf("the message %q does not name %s and %s", message, path, saved)
	}
	data, err := os.ReadFile(saved)
	if string(data) != "new" {
		t.Errorf("the saved file has %q, %v", data, err)
	}
}

func TestCopyBackFails(t *testing.T) {
	home := tree(t, map[string]string{"home/app/go.mod": "module app\n", "home/out": "old"}) + "/home"
	s := described(t, home+"/app")
	var stderr strings.Builder
	s.stderr = &stderr

	belowFile := home + "/out/a"
	err := s.copyBack(&wire.File{Path: belowFile, Mode: 0o644, Data: []byte("new")})
	if err == nil {
		t.Fatalf("no error for %s", belowFile)
	}
	checkSetAside(t, s, belowFile, err.Error())

	err = s.copyBack(&wire.File{Path: home + "/out", Mode: fs.ModeSymlink, Data: []byte("target")})
	if err != nil || !strings.Contains(stderr.String(), "symbolic link to target") {
		t.Errorf("a link: %v, and the message %q", err, &stderr)
	}

	s.start.Named = []string{home + "/traces"}
	for _, path := range []string{home + "/other", home + "/traces/../other"} {
		if s.copyBack(&wire.File{Path: path, Mode: 0o644}) == nil {
			t.Errorf("no error for %s, which is not named", path)
		}
	}
	if got := shell(t, home, "test ! -e other; cat out"); got != "old" {
		t.Errorf("the existing file has %q", got)
	}
}
