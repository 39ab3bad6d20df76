//go:build dstsim

//nolint:staticcheck // these tests are about deprecated names
package sched_test

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst/sched"
)

func TestDeprecatedHost(t *testing.T) {
	w := sched.New(1)
	h := w.NewHost("a")
	var got []string
	err := w.Run(func() {
		ticks := make(chan *sched.Host, 100)
		tick := func() {
			for range time.Tick(700 * time.Millisecond) {
				ticks <- sched.CurrentHost()
			}
		}
		for _, change := range []func(){func() { h.Go(tick) }, h.Pause, h.Resume, h.Kill, func() { h.Boot(); h.Go(tick) }} {
			sched.Enter()
			change()
			sched.Leave()
			time.Sleep(time.Second)
			ran := false
			for len(ticks) > 0 {
				ran = <-ticks == h
			}
			sched.Enter()
			boot, goroutines, paused, dead := h.Incarnation(), h.Goroutines(), h.Paused(), h.Dead()
			sched.Leave()
			got = append(got, fmt.Sprintf("boot=%d goroutines=%d ran=%t paused=%t dead=%t", boot, goroutines, ran, paused, dead))
		}
		if sched.CurrentHost() != w.Base() {
			t.Error("the test does not run on Base")
		}
	})
	want := []string{
		"boot=1 goroutines=1 ran=true paused=false dead=false",
		"boot=1 goroutines=1 ran=false paused=true dead=false",
		"boot=1 goroutines=1 ran=true paused=false dead=false",
		"boot=1 goroutines=0 ran=false paused=false dead=true",
		"boot=2 goroutines=1 ran=true paused=false dead=false",
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	if !slices.Equal(w.Hosts(), []*sched.Host{h}) || sched.CurrentHost() != nil {
		t.Errorf("Hosts = %v, and CurrentHost outside of the world = %v", w.Hosts(), sched.CurrentHost())
	}
}

// A fakeKernel implements what TestDeprecatedKernel calls.
type fakeKernel struct {
	sched.Poller
	sched.ProcessState
	polled uintptr
}

func (k *fakeKernel) PollOpen(fd uintptr) (uintptr, int) {
	k.polled = fd
	return 0, int(syscall.EPERM)
}
func (*fakeKernel) Environ() []string                     { return []string{"COLOR=red"} }
func (*fakeKernel) Exec(string, []string, []string) error { return syscall.E2BIG }

func TestDeprecatedKernel(t *testing.T) {
	if os.Getenv("SCHED_OWN_KERNEL") == "" { // the hooks cannot be removed again
		cmd := exec.Command(os.Args[0], "-test.run=^TestDeprecatedKernel$")
		cmd.Env = append(os.Environ(), "SCHED_OWN_KERNEL=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	k, exited := new(fakeKernel), make(chan int, 1)
	sched.SetKernel(sched.Traps{syscall.SYS_OPENAT: 1 << 1}, func(c *sched.Call) (r1, r2, errno uintptr) {
		if c.Trap == syscall.SYS_OPENAT && *(*byte)(c.Ptr[1]) == 'x' {
			return 777, 0, 0
		}
		if c.Trap == syscall.SYS_FCNTL {
			return syscall.O_NONBLOCK, 0, 0
		}
		return ^uintptr(0), 0, uintptr(syscall.ENOSYS)
	}, func(uint64) string { return "call" })
	sched.SetPoller(k)
	sched.SetProcess(func() sched.ProcessState { return k })
	sched.SetHooks(nil, func(code int) {
		if sched.OnHost() {
			exited <- code
			select {}
		}
	})
	w := sched.New(1)
	h := w.NewHost("a")
	var got string
	err := w.Run(func() {
		h.Go(func() {
			fd, err := syscall.Open("x", 0, 0)
			os.NewFile(uintptr(fd), "x")
			got = fmt.Sprintf("%v, %d, %s, %v", err, k.polled, os.Getenv("COLOR"), syscall.Exec("x", nil, nil))
			os.Exit(3)
		})
		code := <-exited
		got += fmt.Sprint(", exit ", code)
	})
	if want := "<nil>, 777, red, argument list too long, exit 3"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
