package dst

import (
	"errors"
	"os"
	"path"
	"syscall"

	"github.com/dstkit/dst/internal/hook"
	"github.com/dstkit/dst/sched"
)

type hostHooks = hook.Private[hook.Host[func(*World, *Host)]]

// provided implements [hook.Host], for the hosts that dst provides.
type provided struct{ h *Host }

func (p provided) SetStopSignal(sig syscall.Signal) {
	sched.Enter()
	defer sched.Leave()
	p.h.stopSignal = sig
}

func (p provided) BeforeBoot(f func()) {
	sched.Enter()
	defer sched.Leave()
	p.h.beforeBoot = f
}

func (p provided) ExplainExits(reason func([]string) string) {
	sched.Enter()
	defer sched.Leave()
	p.h.reason = reason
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
	return p.child("dst", nil, func(child *process) {
		child.LoadNothing()
		child.Go(func() {
			f()
			sched.Enter()
			child.End(0)
			leave(true)
		})
	}) == nil
}

func (p provided) Run(program func() error, env []string) error {
	m := mainPackageOf(program)
	return p.child(path.Base(m.command()), env, func(child *process) {
		m.load(p.h.w, child, nil)
		child.Go(func() {
			_ = m.run() // it returns nil
			os.Exit(0)
		})
	})
}

// child creates a process on the host, calls start in kernel context, and waits for the process.
// Its parent is the calling process if that is on the host, and otherwise the host's first.
func (p provided) child(name string, env []string, start func(*process)) error {
	h, result := p.h, errors.New("the host is down")
	h.w.in()
	sched.Enter()
	parent := h.m.Process()
	if parent == nil {
		sched.Leave()
		return result
	} else if h.self() {
		parent = currentProcess()
	}
	ended := h.newWait()
	start(parent.StartChild(name, env, func(code int, sig syscall.Signal) {
		if result = nil; code != 0 {
			result = &ExitError{Code: code, Signal: sig}
		}
		ended.finish()
	}))
	sched.Leave()
	ended.park("the program " + name + " on " + h.name)
	return result
}
