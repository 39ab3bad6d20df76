//go:build dst

package commands_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestRealMachineIsUntouched(t *testing.T) {
	needCommands(t)
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close() //nolint:errcheck // it has no connections
	bystander := exec.Command("sleep", "600")
	if err := bystander.Start(); err != nil {
		t.Fatal(err)
	}
	// The script's directory is its installation, so the host can see it.
	dir := t.TempDir()
	script := fmt.Sprintf(`#!/bin/bash
cd %s; cat data
{ echo x >data; echo x >>data; truncate -s 0 data; rm -f data; mv data moved; chmod 0 data; touch data; ln data link; } 2>/dev/null
cat data; echo x >new; mkdir sub
(: </dev/tcp/127.0.0.1/%d) 2>/dev/null || echo refused
[ $$ = %d ] || kill -9 %[3]d 2>/dev/null || true
`, dir, listener.Addr().(*net.TCPAddr).Port, bystander.Process.Pid)
	for name, content := range map[string]string{"script": script, "data": "real\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	dst.Run(t, func(w *dst.World) {
		if out, err := run(w.Host("a"), dir+"/script"); err != nil || out != "real\nreal\nrefused\n" {
			w.Failf("%v: %q", err, out)
		}
	}, dst.Seeds(2))
	if entries, _ := os.ReadDir(dir); len(entries) != 2 || child.ReadFile(t, dir+"/data") != "real\n" {
		t.Errorf("the real directory has changed: %v", entries)
	}
	if err := bystander.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := bystander.Wait(); err == nil || !strings.Contains(err.Error(), "terminated") {
		t.Errorf("the real process ended with %v, want the test's own SIGTERM", err)
	}
}

// descendants returns the live processes below one.
func descendants(pid int) (list []int) {
	stats, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, path := range stats {
		other, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if fields := stat(other); len(fields) > 1 && fields[1] == strconv.Itoa(pid) {
			list = append(append(list, other), descendants(other)...)
		}
	}
	return list
}

// stat returns the fields of /proc/PID/stat after the name, or nil if the process is gone.
func stat(pid int) []string {
	content, _ := os.ReadFile(fmt.Sprint("/proc/", pid, "/stat"))
	return strings.Fields(string(content)[strings.LastIndex(string(content), ")")+1:])
}

func init() {
	child.Tests["linger"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			shell(w, w.Host("a"), "sleep 1000 & sleep 1000 & sleep 1; echo started; while :; do :; done")
		}, dst.Seeds(1))
	}
}

// signalAtStart runs the child "linger" and calls f with its native processes once they run.
func signalAtStart(t *testing.T, f func(test *os.Process, native []int)) (output string) {
	needCommands(t)
	cmd := child.Command(t, "linger", nil, "-dst.v=2", "-dst.workers=0")
	err := child.Lines(t, cmd, func(line string) {
		if output += line + "\n"; strings.HasSuffix(line, " started") && !strings.Contains(output, "failed") {
			var native []int
			for _, pid := range descendants(cmd.Process.Pid) {
				if name, _ := os.ReadFile(fmt.Sprint("/proc/", pid, "/comm")); string(name) == "dst-native\n" {
					native = append(native, pid)
				}
			}
			if len(native) < 4 {
				t.Errorf("found %d native processes, want the root, a shell and two children", len(native))
			}
			f(cmd.Process, native)
		}
	})
	if err == nil {
		t.Errorf("the child passed:\n%s", output)
	}
	return output
}

func TestNoProcessOutlivesAKilledTest(t *testing.T) {
	var left []int
	signalAtStart(t, func(test *os.Process, native []int) {
		left = native
		owner, _ := strconv.Atoi(stat(native[0])[1]) // the test binary may have a supervisor
		if err := syscall.Kill(owner, syscall.SIGKILL); err != nil {
			t.Error(err)
		}
		_ = test.Kill() // it may be the owner
	})
	for _, pid := range left {
		for deadline := time.Now().Add(time.Minute); len(stat(pid)) > 0 && stat(pid)[0] != "Z"; time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("process %d is still there: %v", pid, stat(pid)[:2])
			}
		}
	}
}

func TestKilledProgramEndsTheRun(t *testing.T) {
	for spared := range 2 { // the first process is the root, whose ticks end the simulator's waits
		out := signalAtStart(t, func(_ *os.Process, native []int) {
			for _, pid := range native[spared:] {
				_ = syscall.Kill(pid, syscall.SIGKILL) // it may be a zombie
			}
		})
		if !strings.Contains(out, "was killed on the real machine") {
			t.Errorf("the output does not explain the failure:\n%s", out)
		}
	}
}

func TestNothingIsLeft(t *testing.T) {
	needCommands(t)
	sweep := func() (descriptors, processes int) {
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a", dst.Command("sh", "-c", "sleep 100 | sleep 100"))
			time.Sleep(time.Second)
			h.Restart()
			time.Sleep(time.Second)
		}, dst.Seeds(3))
		open, _ := os.ReadDir("/proc/self/fd")
		for _, pid := range descendants(os.Getpid()) {
			if name, _ := os.ReadFile(fmt.Sprint("/proc/", pid, "/comm")); string(name) == "dst-native\n" {
				processes++
			}
		}
		return len(open), processes
	}
	before, _ := sweep()
	if after, processes := sweep(); after != before || processes > 0 {
		t.Errorf("%d descriptors after %d, and %d processes", after, before, processes)
	}
}
