//go:build dst

package processes

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestOutboundAddress(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			c, err := net.Dial("udp", "192.0.2.1:80")
			if err != nil {
				w.Fatalf("%v", err)
			}
			defer func() { _ = c.Close() }()
			_, err = c.Write([]byte("x"))
			if from := c.LocalAddr().(*net.UDPAddr).AddrPort().Addr(); from != h.Addr() || !errors.Is(err, syscall.ENETUNREACH) {
				w.Failf("the address is %v, and a write returns %v", from, err)
			}
		})
	}, dst.Seeds(1))
}

func TestStandardDirectories(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			err := errors.Join(os.WriteFile("/var/run/pid", nil, 0o600), os.WriteFile("/dev/shm/lock", nil, 0o600),
				os.WriteFile("/var/lock/a", nil, 0o600), os.Remove("/run/lock/a"))
			if err != nil {
				w.Failf("%v", err)
			}
		})
		h.Boot(nil)
		h.Do(func() {
			_, errPID := os.Stat("/run/pid")
			left, errShm := os.ReadDir("/dev/shm")
			if errPID != nil || errShm != nil || len(left) > 0 {
				w.Failf("%v, %v; /dev/shm has %v", errPID, errShm, left)
			}
		})
	}, dst.Seeds(1))
}

func TestOwnProcesses(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			pid := strconv.Itoa(os.Getpid())
			self, _ := os.Readlink("/proc/self")
			all, _ := filepath.Glob("/proc/[0-9s]*/comm")
			if self != pid || !slices.Equal(all, []string{"/proc/1/comm", "/proc/" + pid + "/comm", "/proc/self/comm"}) {
				w.Failf("/proc/self leads to %q, and /proc has %q", self, all)
			}
			parent, _ := os.FindProcess(os.Getppid())
			defer func() { _ = parent.Release() }()
			_, errStatus := os.ReadFile("/proc/1/status")
			err := errors.Join(errStatus, parent.Kill(), syscall.Kill(os.Getppid(), 0))
			if err != nil {
				w.Failf("%v", err)
			}
		})
	}, dst.Seeds(1))
}

func TestParentDeathSignal(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Program("worker", func() int {
			time.Sleep(5 * time.Second)
			w.Failf("the worker has outlived its parent")
			return 0
		})
		w.Program("supervisor", func() int {
			worker := exec.Command("worker")
			worker.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
			if err := worker.Start(); err != nil {
				w.Failf("%v", err)
			}
			return 0
		})
		w.Host("a").Do(func() {
			if err := exec.Command("supervisor").Run(); err != nil {
				w.Failf("%v", err)
			}
			time.Sleep(10 * time.Second)
		})
	}, dst.Seeds(5))
}

func openManyFiles() error {
	for range 5000 {
		if _, err := syscall.Dup(0); err != nil {
			return err
		}
	}
	return nil
}

func init() {
	child.Tests["out of files"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", openManyFiles)
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
}

func TestMaxFilesAppliesAtOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a", openManyFiles).MaxFiles(6000)
		time.Sleep(time.Second)
	}, dst.Seeds(1))
}

func TestDefaultFileLimitNamesItsRemedy(t *testing.T) {
	child.Run(t, "out of files", "-dst.shrink=0").Has(t, "limit of 4096 open files; Host.MaxFiles")
}

func init() {
	child.Tests["privileges"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				w.Failf("%v, %v", os.WriteFile("/proc/self/oom_score_adj", []byte("1"), 0), syscall.Setuid(65534))
			})
		}, dst.Seeds(1))
	}
}

func TestPrivilegesAreReported(t *testing.T) {
	child.Run(t, "privileges", "-dst.shrink=0").Has(t).Reports(t, "writing the file /proc/self/oom_score_adj", "permission checks")
}

// A test may supply the files of a cgroup or a secret, below directories that are made on demand.
func TestOwnFilesInSystemDirectories(t *testing.T) {
	paths := []string{"/sys/fs/cgroup/cpu.max", "/var/run/secrets/token", "/var/lock/app/lock"}
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		for _, path := range paths {
			if err := h.Disk().WriteFile(path, []byte("text")); err != nil {
				w.Failf("%v", err)
			}
		}
		h.PowerLoss()
		h.Boot(nil).Do(func() {
			for _, path := range paths {
				if text, err := os.ReadFile(path); string(text) != "text" {
					w.Failf("%s has %q: %v", path, text, err)
				}
			}
		})
	}, dst.Seeds(1))
}
