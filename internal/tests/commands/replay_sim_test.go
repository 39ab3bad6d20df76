//go:build dst

package commands_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/internal/tests/confine"
)

func init() {
	child.Tests["workload"] = func(t *testing.T) {
		var err error
		switch os.Getenv("HOSTILE") {
		case "container":
			var stack syscall.Rlimit
			if err = syscall.Getrlimit(syscall.RLIMIT_STACK, &stack); err == nil {
				stack.Cur = stack.Max // if unlimited, Linux lays processes out differently
				err = syscall.Setrlimit(syscall.RLIMIT_STACK, &stack)
			}
			if syscall.Umask(0o77); err == nil {
				err = confine.Refuse(confine.Container...)
			}
			go confine.Storm()
		case "no-seccomp":
			err = confine.Refuse(confine.Seccomp)
		case "no-memory":
			err = confine.Refuse(confine.ProcessVMReadv)
		}
		if err != nil {
			t.Fatal(err)
		}
		program := os.Getenv("PROGRAM")
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a")
			if _, err := run(h, program, "-machine"); err != nil {
				w.Fatalf("%v", err)
			}
			shell(w, h, fmt.Sprintf("%s threads & %[1]s children; wait; ls -li /usr/bin /bin/sh; ulimit -a; umask; env; date; od -N8 /dev/urandom", program))
		}, dst.Seeds(10))
	}
	child.Tests["script"] = func(t *testing.T) {
		program := os.Getenv("PROGRAM")
		dst.Run(t, func(w *dst.World) {
			if out, err := run(w.Host("a"), program); err != nil || out != "fixed\n" {
				w.Failf("a failure: %v", err)
			}
		}, dst.Seeds(1))
	}
	child.Tests["versions"] = func(t *testing.T) {
		program := os.Getenv("PROGRAM")
		dst.Run(t, func(w *dst.World) {
			if _, err := run(w.Host("a"), program, "handler_flags"); err != nil || os.Getenv("FIXED") == "" {
				w.Failf("a failure: %v", err)
			}
		}, dst.Seeds(1))
	}
}

func TestSameRunEverywhere(t *testing.T) {
	if testing.Short() {
		t.Skip("starts programs many times")
	}
	program := "PROGRAM=" + buildABI(t)
	fingerprints := func(env ...string) []string {
		out := child.RunEnv(t, "workload", append(env, program), "-dst.v=2", "-dst.workers=0").Passes(t).Says(t, "rdrand=0").Out
		return regexp.MustCompile(`fingerprint=\S+`).FindAllString(out, -1)
	}
	plain, hostile := fingerprints(), fingerprints("HOSTILE=container", "LANG=de_DE.UTF-8", "TZ=Asia/Tokyo", "GOGC=10", "PADDING="+strings.Repeat("x", 5000))
	if len(plain) != 10 || !slices.Equal(plain, hostile) {
		t.Errorf("the runs differ:\n%v\n%v", plain, hostile)
	}
}

func TestRefusingEnvironment(t *testing.T) {
	program := "PROGRAM=" + buildABI(t)
	child.RunEnv(t, "workload", []string{program, "HOSTILE=no-seccomp"}).Has(t, "seccomp notifications are not available", "a container profile that allows")
	child.RunEnv(t, "workload", []string{program, "HOSTILE=no-memory"}).Has(t, "process_vm_readv", "ptrace_scope")
}

func TestOtherBinaryIsReported(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	first, second, dir := buildABI(t), buildABI(t, "-O1"), t.TempDir()
	run := func(program string, env ...string) child.Result {
		return child.RunIn(t, dir, "versions", append(env, "PROGRAM="+program, "DST_SHRINK=10s"), "-test.v")
	}
	run(first).Has(t, "replays with the same", "installed files (digest ").Reports(t, first, "/libc.so.6")
	saved := filepath.Join(dir, "testdata/dst/TestChild/1")
	if text := child.ReadFile(t, saved); !regexp.MustCompile(`(?s)^dst saved failure 15\n.*\nbinary [0-9a-f]{16} "program"\n.*\nreal location `).MatchString(text) {
		t.Errorf("the saved failure has no digest:\n%s", text)
	}
	const mismatch = "was saved with other versions of program"
	run(first, "FIXED=1").Passes(t).HasNot(t, mismatch)
	if err := os.Rename(second, first); err != nil {
		t.Fatal(err)
	}
	run(first).Has(t, mismatch+", so this may be another failure")
	run(first, "FIXED=1").Passes(t).Says(t, mismatch+". A search of", "--- SKIP: TestChild/kept=1")
	if err := os.WriteFile(saved, []byte("dst saved failure 5\nbinary 12 program\nend\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	run(first, "FIXED=1").Has(t, "line 2: expected a digest of 16 digits")
}

func TestOtherFilesAreReported(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	needCommands(t)
	dir, prefix := t.TempDir(), t.TempDir()
	write := func(name, content string) {
		path := filepath.Join(prefix, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(content), 0o777)); err != nil {
			t.Fatal(err)
		}
	}
	write("bin/server", "#!/bin/sh\ncd \"${0%/*}/../share\"\n[ -e optional ] && exit 0\ncat state\n")
	write("share/state", "broken\n")
	run := func() child.Result {
		return child.RunIn(t, dir, "script", []string{"PROGRAM=" + prefix + "/bin/server", "DST_SHRINK=10s"}, "-test.v")
	}
	run().Has(t, "a failure").Reports(t, "data     "+prefix+"/share/state", "0000000000000000 entry    "+prefix+"/share/optional")
	write("share/unrelated", "")
	run().Has(t, "a failure").HasNot(t, "other versions")
	write("share/state", "fixed\n")
	run().Passes(t).Says(t, "was saved with other versions of "+prefix+"/share/state. A search", "--- SKIP: TestChild/kept=1")
	write("share/optional", "")
	run().Has(t, "/share/state, "+prefix+"/share/optional (absent then), so this may be another failure")

	saved := filepath.Join(dir, "testdata/dst/TestChild/1")
	if err := os.WriteFile(saved, []byte("dst saved failure 9\nreal size 0000000000000000 \"/a\"\nend\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	run().Has(t, "line 2: expected one of [data entry listing location]")
}

func TestCacheDirFollowsBinaries(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many programs")
	}
	first, second := buildABI(t), buildABI(t, "-O1")
	run := cacheRunner(t, t.TempDir())
	run(1, "PROGRAM="+first)
	run(0, "PROGRAM="+first)
	if err := os.Rename(second, first); err != nil {
		t.Fatal(err)
	}
	run(1, "PROGRAM="+first)
}
