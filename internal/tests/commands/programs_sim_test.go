//go:build dst

package commands_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// needCommands skips the test on a machine that refuses installed programs. CI checks that it does not.
func needCommands(t *testing.T) {
	t.Helper()
	if err := stub.Check(); err != nil {
		t.Skip(err)
	}
}

func needSlow(t *testing.T) {
	t.Helper()
	if os.Getenv("SLOW") == "" {
		t.Skip("set SLOW=1")
	}
}

// build runs a compiler with the path of its output as the last argument, and returns that path.
func build(t *testing.T, compiler string, args ...string) string {
	t.Helper()
	needCommands(t)
	if _, err := exec.LookPath(compiler); err != nil {
		t.Skip(err)
	}
	path := filepath.Join(t.TempDir(), "program")
	if out, err := exec.Command(compiler, append(args, path)...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return path
}

func buildABI(t *testing.T, flags ...string) string {
	return build(t, "cc", append(flags, "testdata/abi.c", "-w", "-pthread", "-lm", "-lrt", "-o")...)
}

// run runs a program on a host, and returns its output and result.
func run(h *dst.Host, name string, args ...string) (output string, err error) {
	before := len(h.Output())
	h.Do(func() { err = dst.Command(name, args...)() })
	for _, line := range h.Output()[before:] {
		output += line.Text + "\n"
	}
	return output, err
}

// shell runs a script, which must succeed, and returns its output.
func shell(w *dst.World, h *dst.Host, script string) string {
	out, err := run(h, "/bin/sh", "-ec", script)
	if err != nil {
		w.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// With DST_LINUX set, each case also runs on the real kernel, which shows that it is right.
func TestManPages(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many programs")
	}
	program := buildABI(t)
	list, err := exec.Command(program).Output()
	if err != nil || len(list) == 0 {
		t.Fatalf("listing the cases: %v", err)
	}
	for name := range strings.FieldsSeq(string(list)) {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("DST_LINUX") != "" {
				if out, err := exec.Command(program, name).CombinedOutput(); err != nil {
					t.Errorf("on Linux: %v: %s", err, out)
				}
			}
			dst.Run(t, func(w *dst.World) {
				if out, err := run(w.Host("a"), program, name); err != nil {
					w.Failf("%v: %s", err, out)
				}
			}, dst.Seeds(5))
		})
	}
}

func TestSurroundings(t *testing.T) {
	needCommands(t)
	t.Setenv("REAL", "leaked")
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a").Env("GREETING=hello").Stdin("input\n")
		got := shell(w, h, `sleep 86; echo $GREETING$REAL; cat; date -u +%FT%T; uname -n; id -un; echo x >/tmp/f; stat -c %U /tmp/f; locale -a | grep -v '^C\|POSIX' || true`)
		if want := "hello\ninput\n2026-01-01T00:01:26\na\nnobody\nnobody\n"; got != want {
			w.Failf("got %q, want %q", got, want)
		}
		_, err := run(h, "sh", "-c", "kill -USR1 $$")
		if exit, ok := errors.AsType[*dst.ExitError](err); !ok || exit.Signal != syscall.SIGUSR1 {
			w.Failf("got %v, want SIGUSR1", err)
		}
	}, dst.Seeds(3))
}

func TestInstalledFiles(t *testing.T) {
	needCommands(t)
	dir := t.TempDir()
	if err := errors.Join(os.WriteFile(dir+"/wrapper", []byte("#!/bin/sh\nbasename $0\n"), 0o755), os.Symlink("wrapper", dir+"/tool")); err != nil {
		t.Fatal(err)
	}
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		if out, err := run(h, dir+"/tool"); out != "tool\n" {
			w.Failf("a script that is called through a link: got %q, %v", out, err)
		}
		if out := shell(w, h, "cp -L /bin/sh /tmp/copy; /tmp/copy -c 'echo copied'"); out != "copied\n" {
			w.Failf("a copy of a program: got %q", out)
		}
	}, dst.Seeds(1))
}

func TestFaults(t *testing.T) {
	needCommands(t)
	const script = `trap 'echo bye; exit 0' TERM; ls /dev/shm; cat /tmp/synced; echo x >/dev/shm/x; echo kept >/tmp/synced; sync; while :; do sleep 1; echo tick; done`
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", dst.Command("sh", "-c", "exec 2>/dev/null; "+script))
		time.Sleep(1500 * time.Millisecond)
		h.Pause()
		time.Sleep(10 * time.Second)
		h.PowerLoss()
		h.Restart()
		time.Sleep(500 * time.Millisecond)
		h.Stop()
		var got []string
		for _, line := range h.Output() {
			got = append(got, line.Text)
		}
		if want := "tick kept bye"; strings.Join(got, " ") != want || h.Err() != nil {
			w.Failf("got %q and %v, want %q", got, h.Err(), want)
		}
	}, dst.Seeds(5))
}

func TestFailures(t *testing.T) {
	testbin.ExpectNotice(t, "failed (exit status 127)")
	program, dir := buildABI(t), t.TempDir()
	content, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	altered := func(name string, content []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o755); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	const machineAt, riscv = 18, 243
	truncated := altered("truncated", content[:200])
	content[machineAt] = riscv
	cases := map[string][]string{
		`runs program, which uses a feature that is not simulated: mount`:         {program, "-unsupported"},
		`ioctl: FIFREEZE; turn off the setting`:                                   {program, "-freeze"},
		`semget: .*; select POSIX semaphores`:                                     {program, "-semaphore"},
		`clone: CLONE_FILES; turn off`:                                            {program, "-shared_files"},
		`a program for riscv instead of ` + runtime.GOARCH:                        {altered("riscv", content)},
		`exec format error`:                                                       {truncated},
		`program sh on host a failed \(exit status 3\); last output: "a problem"`: {"sh", "-c", "echo a problem; exit 3"},
	}
	if runtime.GOARCH == "amd64" {
		cases[`not simulated: a 32-bit system call`] = []string{program, "-foreign"}
	}
	if !testing.Short() {
		cases[`program made no system call for 10s`] = []string{program, "-spin"}
	}
	for want, args := range cases {
		t.Run(filepath.Base(args[len(args)-1]), func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("a", dst.Command(args[0], args[1:]...))
				time.Sleep(time.Second)
			}, dst.Seeds(1), dst.ExpectFailure(want))
		})
	}
}

// A directory is built again if a data file of a program has changed, even if the program ran for
// another cached directory that this one contains.
func TestCacheDirDependsOnDataFiles(t *testing.T) {
	needCommands(t)
	dir, run := t.TempDir(), cacheRunner(t, t.TempDir())
	if err := os.WriteFile(dir+"/script", []byte("#!/bin/sh\nread line <"+dir+"/data\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{"one\n", "two\n"} {
		if err := os.WriteFile(dir+"/data", []byte(data), 0o666); err != nil {
			t.Fatal(err)
		}
		run(2, "PROGRAM="+dir+"/script", "NESTED=1")
		run(0, "PROGRAM="+dir+"/script", "NESTED=1")
	}
}
