package workload

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

// A teardown finds out whether the test has closed something that further operations need. The checks
// add such operations after the test's workload has ended, when it may have closed its clients or
// canceled its servers. Only a control run has a teardown. It is used in kernel context.
type teardown struct {
	w *Checker

	ended int                        // operations before the added ones
	users map[uintptr]map[string]int // of each channel or file: the hosts, with ended at their first use

	// These fields are about what the test has done since the last of those operations.
	closed   map[uintptr]bool // channels and contexts
	affected map[string]bool  // the hosts that use what it has closed
	damaged  bool             // it has injected a fault

	works  map[*operation]bool // the added operations that have succeeded
	doomed uint32              // the goroutine that is about to panic on one of the closed channels
	judged bool
}

// watchTeardown is called before the run.
func (w *Checker) watchTeardown() {
	t := &teardown{
		w: w, users: map[uintptr]map[string]int{},
		closed: map[uintptr]bool{}, affected: map[string]bool{}, works: map[*operation]bool{},
	}
	w.teardown = t
	hook.Of(w.sw).ObserveAccesses(w.sw, func(object uintptr, kind hook.Access, _ uint32) { t.access(object, kind) })
}

func (t *teardown) access(object uintptr, kind hook.Access) {
	host := t.w.HostName(sched.CurrentProcess())
	byTest := !t.w.facts.Extended() && t.w.InScript()
	switch kind {
	case hook.AccessOpenFile:
		t.users[object] = map[string]int{host: t.ended}
	case hook.AccessCloseFile:
		if byTest {
			t.affectUsers(object)
		}
	case hook.AccessCancel:
		t.closed[object] = byTest
	case hook.AccessCanceled:
		t.meet(object, host)
	case hook.AccessReceive:
		t.meet(object, host)
		t.use(object, host)
	case hook.AccessSend, hook.AccessClose:
		if t.meet(object, host) {
			t.doomed = sched.CurrentGoroutine()
		}
		if kind == hook.AccessClose && byTest {
			t.closed[object] = true
			t.affectUsers(object)
		}
		t.use(object, host)
	}
}

// meet reports whether an access during the added operations is to something that the test has closed.
func (t *teardown) meet(object uintptr, host string) bool {
	isClosed := t.closed[object] && host != "" && t.w.facts.Extended()
	if isClosed {
		t.affected[host] = true
	}
	return isClosed
}

func (t *teardown) use(object uintptr, host string) {
	if t.users[object] == nil {
		t.users[object] = map[string]int{}
	}
	if _, known := t.users[object][host]; !known {
		t.users[object][host] = t.ended
	}
}

// affectUsers notes a close by the test. What a host has used only since the workload was not for that.
func (t *teardown) affectUsers(object uintptr) {
	for host, since := range t.users[object] {
		if since < t.ended && host != "" {
			t.affected[host] = true
		}
	}
}

// performed notes the end of an attempt.
func (t *teardown) performed(a *attempt) {
	if t.w.facts.Extended() {
		t.works[a.op] = t.works[a.op] || a.succeeded
		return
	}
	t.ended++
	t.damaged = false
	clear(t.closed)
	clear(t.affected)
}

// explains reports whether the teardown explains a failure on a host that happens now. A client suffers
// from anything that is closed, and a server only from what it uses itself.
func (t *teardown) explains(host string) bool {
	if t.doomed != 0 && t.doomed == sched.CurrentGoroutine() {
		return true
	}
	allWork := true
	isClient := host == ""
	for _, c := range t.w.workloads {
		isBroken := func(op *operation) bool { return !t.works[op] }
		allWork = allWork && !slices.ContainsFunc(c.ops, isBroken)
		isClient = isClient || c.h.String() == host
	}
	anyClosed := len(t.affected) > 0 || t.damaged
	return !allWork && (t.affected[host] || isClient && anyClosed)
}

// judgeTeardown is called for each failure, with its host if that is not the caller's.
func (w *Checker) judgeTeardown(host string) {
	t := w.teardown
	if t == nil || t.judged {
		return
	}
	t.judged = true
	w.facts.TornDown = w.facts.Extended() && t.explains(cmp.Or(host, w.HostName(sched.CurrentProcess())))
}
