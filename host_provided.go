package dst

import (
	"errors"
	"path"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/generation"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/sched"
)

type hostHooks = hook.Private[hook.Host[func(*World, *Host)]]

// provided implements [hook.Host], for the hosts that dst provides.
type provided struct{ h *Host }

func (p provided) Configure(edit func(*hook.Server)) {
	sched.Enter()
	defer sched.Leave()
	edit(&p.h.server)
}

func (p provided) CacheDir(dir, key, host string, build func(*World, *Host)) {
	p.h.cacheDir(&recipe{cacheKey{dir: path.Join("/", dir), key: key, host: host}, build})
}

func (provided) Describe(program func() error) (hook.Program, bool) {
	m := mainPackageOf(program)
	if m == nil {
		return hook.Program{}, false
	}
	return hook.Program{Name: m.name, Args: m.args, Digest: m.digest(), Missing: m.missing}, true
}

func (p provided) Do(f func()) bool {
	return p.await("dst", hook.Child{Func: func() int { f(); return 0 }}) == nil
}

func (p provided) Run(program func() error, env []string) error {
	return p.await(path.Base(mainPackageOf(program).command()), hook.Child{Program: program, Env: env})
}

// await starts a child, and waits for it.
func (p provided) await(name string, c hook.Child) error {
	h, result := p.h, errors.New("the host is down")
	h.w.in()
	sched.Enter()
	if h.m.Process() == nil {
		sched.Leave()
		return result
	}
	ended := h.newWait()
	c.Ended = func(code int, sig syscall.Signal) {
		if result = nil; code != 0 {
			result = &ExitError{Code: code, Signal: sig}
		}
		ended.finish()
	}
	p.Start(c)
	sched.Leave()
	ended.park("the program " + name + " on " + h.name)
	return result
}

// Start creates a process on the host, which is up. Its parent is the calling process if that is on
// the host, and otherwise the host's first.
func (p provided) Start(c hook.Child) func(syscall.Signal) {
	sched.Enter()
	defer sched.Leave()
	h, m, name := p.h, mainPackageOf(c.Program), "dst"
	parent := h.m.Process()
	if h.self() {
		parent = currentProcess()
	}
	if m != nil {
		name = path.Base(m.command())
	}
	child := parent.StartChild(name, c.Env, c.Ended)
	if c.Output != nil {
		child.SetOutput(func(fd int, _ int64, line []byte) { c.Output(fd, line) })
	}
	if m != nil {
		m.start(h.w, child, nil)
		return child.Signal
	}
	child.LoadNothing()
	child.Go(func() {
		code := c.Func()
		sched.Enter()
		child.End(code)
		leave(true)
	})
	return child.Signal
}

func (p provided) KillChildren() {
	sched.Enter()
	defer sched.Leave()
	p.h.m.KillOthers()
}

// These methods implement [hook.Node].

func (p provided) AppendArgs(args []string) {
	sched.Enter()
	defer sched.Leave()
	p.h.moreArgs = args
}

func (p provided) Exit() hook.Exit {
	sched.Enter()
	defer sched.Leave()
	return p.h.lastExit
}

func (p provided) Retry(err error) { p.h.w.checks.retry(err) }

func (p provided) TakeChaos() time.Duration {
	sched.EnterCall()
	defer sched.LeaveCall()
	p.h.w.out.Cluster = true
	return p.h.w.request.LoadEnd(p.h.w.sw.Elapsed())
}

func (p provided) Quiet() hook.Quiet { return p.h.w.request.Terms.Quiet }

func (p provided) NoteTraffic(t hook.Traffic) {
	sched.EnterCall()
	defer sched.LeaveCall()
	p.h.w.out.Traffic = t
}

func (p provided) LastError() string {
	var lines []string
	for _, l := range p.h.Output() {
		lines = append(lines, l.Text)
	}
	return errlog.LastError(lines)
}

func (p provided) Notice(kind *notice.Kind, detail string, args ...any) {
	sched.Enter()
	defer sched.Leave()
	p.h.w.warn(kind.With(args...).Detailed(detail))
}

func (p provided) Generation() generation.Generation { return p.h.w.request.Generation }

func (p provided) GuardDisk(g hook.DiskGuard) {
	sched.Enter()
	defer sched.Leave()
	p.h.diskGuard = g
}

func (p provided) Zone() string {
	sched.EnterCall()
	defer sched.LeaveCall()
	return p.h.zone
}

func (p provided) Healing() bool {
	sched.EnterCall()
	defer sched.LeaveCall()
	return p.h.w.faults.custom.Busy()
}
