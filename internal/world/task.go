package world

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A task is a function that the test gave a host to run. If the process ends by itself first,
// checks in the function are skipped, and the seed must not pass as if they had run.
type task struct {
	kind      taskKind
	method    string     // that started it, if not Do or Go
	caller    [1]uintptr // of Do or Go
	goroutine uint32     // 0 until the function starts
	index     int        // in boot.tasks
	returned  bool       // used only by its goroutine
	scripted  bool       // see inScript
	starter   uint32     // the goroutine that has spawned it
	since     int64      // likewise, the time
}

type taskKind int

const (
	taskMain taskKind = iota
	taskDo
	taskGo
)

// newTask is called directly by Do and Go, to record the call of their counterparts in package dst.
func newTask(kind taskKind) *task {
	t := &task{kind: kind}
	runtime.Callers(4, t.caller[:])
	return t
}

// newOrigin is newTask for Clients, whose checks fail at the test's call even if one of dst's packages
// has made it.
func newOrigin() *task {
	pcs := make([]uintptr, 16)
	pcs = pcs[:runtime.Callers(3, pcs)]
	i := slices.IndexFunc(pcs, func(pc uintptr) bool { return len(event.ProgramStack([]uintptr{pc})) > 0 })
	return &task{kind: taskDo, caller: [1]uintptr{pcs[max(i, 0)]}}
}

func (t *task) String() string {
	f, _ := runtime.CallersFrames(t.caller[:]).Next()
	method := cmp.Or(t.method, [...]string{taskDo: "Do", taskGo: "Go"}[t.kind])
	return fmt.Sprintf("%s:%d: the function passed to Host.%s", filepath.Base(f.File), f.Line, method)
}

// state returns the state of t when its process is about to end.
func (t *task) state() life.Task {
	switch {
	case t.kind == taskMain:
		return life.NoTask
	case t.goroutine == 0:
		return life.Unstarted
	case t.goroutine == sched.CurrentGoroutine():
		return life.Exiting
	case t.kind == taskDo:
		return life.Awaited
	}
	return life.Background
}

// spawn runs f in the host's process. It is called in kernel context.
func (h *Host) spawn(t *task, f func()) {
	b := h.current
	t.index = len(b.tasks)
	t.starter, t.since = sched.CurrentGoroutine(), h.w.sw.Now()
	t.scripted = t.kind != taskMain && t.method != "Clients" && inScript()
	b.tasks = append(b.tasks, t)
	h.ranGo = h.ranGo || t.kind != taskMain || b.pkg == nil || b.pkg.digest() != ""
	h.processFor(t).Go(func() {
		sched.EnterCall() // bookkeeping must not hide races between tasks
		t.goroutine = sched.CurrentGoroutine()
		h.keepGivenFiles(t)
		b.Began = b.Began || t.kind == taskMain || b.pkg == nil
		if t.kind == taskMain {
			h.service.ReachedMain()
		}
		sched.LeaveCall()
		defer b.finished(t)
		f()
		t.returned = true
	})
}

func (b *boot) finished(t *task) {
	sched.EnterCall()
	defer sched.LeaveCall()
	if !t.returned {
		b.unwound = append(b.unwound, t)
	}
	if last := len(b.tasks) - 1; t.index <= last && b.tasks[t.index] == t {
		b.tasks[t.index], b.tasks[last].index = b.tasks[last], t.index
		b.tasks = b.tasks[:last]
	}
}

// A wait is one goroutine that waits for something on a host, or for the end of
// the host's process.
type wait struct {
	b      *boot
	over   bool
	waiter sched.Waiter
}

// newWait is called in kernel context.
func (h *Host) newWait() *wait {
	t := &wait{b: h.current}
	t.b.waits = append(t.b.waits, t)
	return t
}

// finish ends the wait, in kernel context.
func (t *wait) finish() {
	if t.over {
		return
	}
	t.over = true
	t.waiter.Wake()
	for i, other := range t.b.waits {
		if other == t {
			last := len(t.b.waits) - 1
			t.b.waits[i] = t.b.waits[last]
			t.b.waits[last] = nil
			t.b.waits = t.b.waits[:last]
			return
		}
	}
}

// park waits, outside of kernel context.
func (t *wait) park(why string) {
	for {
		sched.Enter()
		over := t.over
		sched.Leave()
		if over {
			return
		}
		t.waiter.Wait(why)
	}
}

func (h *Host) Do(f func()) {
	h.w.in()
	job := newTask(taskDo)
	h.await(job, h.do(job, f))
}

// A delegate is a task of a host that another goroutine waits for.
type delegate struct {
	host *Host
	*task
}

// await blocks until a task of the host has ended.
func (h *Host) await(job *task, pending *wait) {
	w := h.w
	sched.EnterCall()
	caller := sched.CurrentGoroutine()
	if w.waits.delegates == nil {
		w.waits.delegates = map[uint32]delegate{}
	}
	w.waits.delegates[caller] = delegate{h, job}
	sched.LeaveCall()
	pending.park("Host.Do on " + h.name)
	sched.EnterCall()
	delete(w.waits.delegates, caller)
	givesUp := w.status.givenUp && !w.status.cleanedUp && w.waits.awaited(w.status.body) == caller
	sched.LeaveCall()
	if givesUp {
		w.checks.giveUp()
	}
}

func (h *Host) do(job *task, f func()) *wait {
	sched.Enter()
	defer sched.Leave()
	h.mustRun("Do")
	t := h.newWait()
	h.spawn(job, func() {
		returned := false
		defer func() {
			sched.Enter()
			defer sched.Leave()
			// A panic ends the process, and with it the wait. Before that, the body could return and pass.
			if returned || !deferredByPanic() {
				t.finish()
			}
		}()
		f()
		returned = true
	})
	return t
}

// deferredByPanic reports whether its caller, a deferred function, runs because of a panic.
func deferredByPanic() bool {
	var pc [1]uintptr
	runtime.Callers(3, pc[:])
	f, _ := runtime.CallersFrames(pc[:]).Next()
	return f.Function == "runtime.gopanic"
}

func (h *Host) Go(f func()) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.mustRun("Go")
	h.spawn(newTask(taskGo), f)
}

// mustRun panics if the host is down.
func (h *Host) mustRun(call string) {
	if h.m.Process() != nil {
		return
	}
	panic(fmt.Sprintf("dst: %s on host %q, which is down (%s); Restart it first", call, h.name, h.whyDown()))
}

// whyDown explains why the host has no process.
func (h *Host) whyDown() string {
	switch b := h.current; {
	case b.Done():
		return "its process has ended"
	case b.err() != nil:
		return "its process ended with: " + b.err().Error()
	}
	return "it was crashed or stopped"
}
