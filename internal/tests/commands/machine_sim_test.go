//go:build dst

package commands_test

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["optional"] = func(t *testing.T) {
		program := os.Getenv("PROGRAM")
		dst.Run(t, func(w *dst.World) {
			out, err := run(w.Host("a"), program, "-optional")
			w.Failf("the program returned %v %s", err, out)
		}, dst.Seeds(1))
	}
}

// A failure's report lists the refusals that may have caused it, but not those of common probes.
func TestOptionalFeatures(t *testing.T) {
	child.RunEnv(t, "optional", []string{"PROGRAM=" + buildABI(t)}).
		Has(t, "the program returned <nil>").
		Reports(t, "host a: seccomp", "prctl: PR_SET_CHILD_SUBREAPER", "setsockopt: SO_ZEROCOPY", "socket: AF_VSOCK", "futex: FUTEX_UNLOCK_PI").
		HasNot(t, "io_uring", "rseq", "SIOCETHTOOL")
}

// At a microsecond a call, these loops would take five million steps.
func TestPollingEndsSoon(t *testing.T) {
	if testing.Short() {
		t.Skip("makes 100,000 steps")
	}
	program := buildABI(t)
	dst.Run(t, func(w *dst.World) {
		if out, err := run(w.Host("a"), program, "-polling"); err != nil || w.Steps() > 200_000 {
			w.Failf("%d steps: %v: %s", w.Steps(), err, out)
		}
	}, dst.Seeds(1))
}

func TestLocalTime(t *testing.T) {
	needCommands(t)
	const zone = "TZif\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" +
		"\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x04" +
		"\x00\x00\x0e\x10\x00\x00CET\x00"
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		expect := func(script, want string) {
			if got := shell(w, h, script); got != want {
				w.Failf("%s: got %q, want %q", script, got, want)
			}
		}
		expect("readlink /etc/localtime; TZ=:/etc/localtime date +%Z%z; TZ=EST5 date +%z", "/usr/share/zoneinfo/UTC\nUTC+0000\n-0500\n")
		h.Do(func() {
			if _, err := os.Lstat("/etc/localtime"); err == nil || time.Local.String() != "UTC" {
				w.Failf("Go code sees /etc/localtime, and the zone %v", time.Local)
			}
		})
		if err := h.Disk().WriteFile("/etc/localtime", []byte(zone)); err != nil {
			w.Fatalf("%v", err)
		}
		expect("date +%z; mv /etc/localtime /tmp/zone; date +%z; ln -sf /tmp/zone /etc/localtime; date +%z", "+0100\n+0000\n+0100\n")
	}, dst.Seeds(1))
}

func TestPackagedPathsAndUsers(t *testing.T) {
	needCommands(t)
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		got := shell(w, h, "echo 1 >/var/run/pid; mkdir -p /var/run/a; chown postgres:nogroup /run/a; cat /var/run/pid; stat -c %U /run/a")
		if pid, err := h.Disk().ReadFile("/var/run/pid"); got != "1\nnobody\n" || string(pid) != "1\n" {
			w.Failf("got %q, and the file %q, %v", got, pid, err)
		}
		write(w, h, "/etc/passwd", "mine:x:65534:65534::/:/bin/sh\n")
		if got := shell(w, h, "id -un"); got != "mine\n" {
			w.Failf("with the test's /etc/passwd, the user is %q", got)
		}
	}, dst.Seeds(1))
}

func TestRaisingTheFileLimit(t *testing.T) {
	needCommands(t)
	dst.Run(t, func(w *dst.World) {
		const script = "ulimit -n 10000 2>/dev/null || true; ulimit -n"
		limited := w.Host("limited").MaxFiles(100)
		limited.Crash()
		limited.Boot(nil)
		if got := shell(w, w.Host("a"), script) + shell(w, limited, script); got != "10000\n100\n" {
			w.Failf("got %q", got)
		}
	}, dst.Seeds(1))
}
