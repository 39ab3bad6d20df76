package workload

import (
	"cmp"
	"maps"
	"regexp"
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A teardown finds out whether the test has closed something that further operations need. The checks
// add such operations after the test's workload has ended, when it may have closed its clients or
// canceled its servers. Only a control run has a teardown. It is used in kernel context.
type teardown struct {
	w *Checker

	ended      int                   // operations before the added ones
	goroutines map[uint32]*user      // of hosts, by number
	resources  map[uintptr]*resource // channels, contexts, files and sockets
	operates   map[string]bool       // the hosts on which operations have run

	// These fields are about what the test has done since the last of those operations.
	closings []*closing
	closed   map[*resource]*closing
	agents   map[*user]*closing // that had used something closed, and may close more in response
	damaged  bool               // a fault has hit the network, or a host that is in use

	works   map[*operation]bool // the added operations that have succeeded
	resumed map[site]bool       // the sites that have used a new socket during those
	doomed  uint32              // the goroutine that is about to panic on one of the closed channels
	judged  bool
}

// A closing is what one line of the program has closed for the test, directly or through agents.
type closing struct {
	line     event.Frame
	lastUses []site          // of its sockets; a file has the zero site
	affected map[string]bool // the hosts that need something closed
}

// A site is a call that uses sockets.
type site struct {
	host  string
	stack [32]uintptr
}

// A user is a goroutine.
type user struct {
	host   string
	serves bool // it runs an operation or uses a socket
	helps  bool // it shares a resource with one that does

	// These fields are about the added operations.
	online    bool // it has used a socket that the test has left open
	metClosed bool // it has used a socket, a channel or a context that the test has closed
}

// A resource is something that can be closed.
type resource struct {
	users   map[*user]int // with teardown.ended at their first use
	busy    bool          // one of them serves
	added   bool          // it was opened during the added operations
	lastUse site          // of a socket, other than by the test
}

// watchTeardown is called before the run.
func (w *Checker) watchTeardown() {
	t := &teardown{
		w: w, goroutines: map[uint32]*user{}, resources: map[uintptr]*resource{}, operates: map[string]bool{},
		closed: map[*resource]*closing{}, agents: map[*user]*closing{}, works: map[*operation]bool{}, resumed: map[site]bool{},
	}
	w.teardown = t
	hook.Of(w.sw).ObserveAccesses(w.sw, func(object uintptr, kind hook.Access, _ uint32) { t.access(object, kind) })
}

func (t *teardown) access(object uintptr, kind hook.Access) {
	if kind < hook.AccessSend {
		return
	}
	isNew := kind == hook.AccessOpenFile || kind == hook.AccessCancel // its address may have had another owner
	if isNew || t.resources[object] == nil {
		t.resources[object] = &resource{users: map[*user]int{}, added: isNew && t.w.facts.Extended()}
	}
	r, u := t.resources[object], t.caller()
	if kind == hook.AccessUseSocket && !t.w.InScript() {
		r.lastUse = site{host: u.host}
		runtime.Callers(0, r.lastUse.stack[:])
		t.resumed[r.lastUse] = t.resumed[r.lastUse] || r.added
	}
	closes := kind == hook.AccessClose || kind == hook.AccessCloseFile || kind == hook.AccessCancel
	switch {
	case t.w.facts.Extended():
		t.meet(r, u, kind)
	case closes && (t.agents[u] != nil || t.w.InScript()):
		t.close(r, u, kind)
	case u.host != "":
		u.serves = u.serves || kind == hook.AccessUseSocket
		t.use(r, u)
	}
}

func (t *teardown) caller() *user {
	number := sched.CurrentGoroutine()
	if t.goroutines[number] == nil {
		u := &user{host: t.w.HostName(sched.CurrentProcess()), serves: t.w.InOperation()}
		t.goroutines[number] = u
		t.operates[u.host] = t.operates[u.host] || u.serves
	}
	return t.goroutines[number]
}

func (t *teardown) use(r *resource, u *user) {
	if _, known := r.users[u]; !known {
		r.users[u] = t.ended
	}
	r.busy = r.busy || u.serves
	u.helps = u.helps || r.busy
}

// closingOf returns the closing to which a close by the calling goroutine belongs.
func (t *teardown) closingOf(u *user) *closing {
	if !t.w.InScript() {
		return t.agents[u]
	}
	line := event.Innermost(event.Callers())
	if i := slices.IndexFunc(t.closings, func(c *closing) bool { return c.line == line }); i >= 0 {
		return t.closings[i]
	}
	c := &closing{line: line, affected: map[string]bool{}}
	t.closings = append(t.closings, c)
	return c
}

// close notes a close by the test. What a goroutine has used only since the workload was not for that.
func (t *teardown) close(r *resource, by *user, kind hook.Access) {
	c := t.closingOf(by)
	t.closed[r] = c
	if kind == hook.AccessCloseFile {
		c.lastUses = append(c.lastUses, r.lastUse)
	}
	for u, since := range r.users {
		if since == t.ended {
			continue
		}
		t.agents[u] = c
		if u.serves || u.helps {
			c.affected[u.host] = true
		}
	}
}

// meet notes an access during the added operations.
func (t *teardown) meet(r *resource, u *user, kind hook.Access) {
	if u.host == "" {
		return
	}
	if t.closed[r] == nil {
		u.online = u.online || kind == hook.AccessUseSocket
		r.users[u] = t.ended
		return
	}
	t.closed[r].affected[u.host] = true
	if kind != hook.AccessUseFile && kind != hook.AccessCloseFile { // the error may be ignored, as for a log
		u.metClosed = true
	}
	if kind == hook.AccessSend || kind == hook.AccessClose {
		t.doomed = sched.CurrentGoroutine()
	}
}

// interrupt notes a fault that the test aims at some hosts, or at none in particular.
func (t *teardown) interrupt(hosts []string) {
	isUsed := func(host string) bool {
		isNAT := t.w.Host(host) == nil
		return t.operates[host] || isNAT || t.isServer(host)
	}
	t.damaged = t.damaged || len(hosts) == 0 || slices.ContainsFunc(hosts, isUsed)
}

// isServer reports whether a host has received a connection or a datagram.
func (t *teardown) isServer(host string) bool {
	received := t.w.net.HostCounters(host)
	return received.PassiveOpens+received.InDatagrams > 0
}

// performed notes the end of an attempt.
func (t *teardown) performed(a *attempt) {
	if t.w.facts.Extended() {
		t.works[a.op] = t.works[a.op] || a.succeeded
		return
	}
	t.ended++
	t.damaged = false
	t.closings = nil
	clear(t.closed)
	clear(t.agents)
}

// isUndone reports whether a closing has only dropped connections, and the code that used them has
// gone on with new ones. Their owner still works, as an HTTP client does without its idle connections.
func (t *teardown) isUndone(c *closing) bool {
	isLost := func(use site) bool { return !t.resumed[use] }
	return len(c.lastUses) > 0 && !slices.ContainsFunc(c.lastUses, isLost)
}

// hasReachedNetwork reports whether a goroutine has used a socket during the added operations, itself or
// through a goroutine with which it shares a channel, as the caller of an HTTP client does.
func (t *teardown) hasReachedNetwork(u *user) bool {
	for _, r := range t.resources {
		if _, uses := r.users[u]; !uses {
			continue
		}
		for other := range r.users {
			if other.online {
				return true
			}
		}
	}
	return false
}

// closeError matches the errors of closed files and clients, and of a wait for a worker that has ended.
var closeError = regexp.MustCompile(`(?i)clos(ed|ing)|cancel|deadline|time(d )?out`)

// hinders reports whether a closing can be the cause of a failure of the calling goroutine, on a client's
// host. An operation that still reaches an intact server is judged by the response, unless it has run
// into something closed.
func (t *teardown) hinders(c *closing, message string) bool {
	if len(c.affected) == 0 {
		return false
	}
	u := t.goroutines[sched.CurrentGoroutine()]
	if u == nil || u.metClosed || !t.hasReachedNetwork(u) {
		return true
	}
	hosts := slices.Sorted(maps.Keys(c.affected))
	if slices.ContainsFunc(hosts, t.isServer) {
		return true
	}
	if message == "" { // it went to testing.T, and may quote the error of any closed file or socket
		return len(c.lastUses) > 0
	}
	return closeError.MatchString(message)
}

// explains reports whether the teardown explains a failure on a host that happens now. A server suffers
// only from what it needs itself.
func (t *teardown) explains(host, message string) bool {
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
	if allWork {
		return false
	}
	lasting := slices.DeleteFunc(slices.Clone(t.closings), t.isUndone)
	if isClient {
		return t.damaged || slices.ContainsFunc(lasting, func(c *closing) bool { return t.hinders(c, message) })
	}
	return slices.ContainsFunc(lasting, func(c *closing) bool { return c.affected[host] })
}

// judgeTeardown is called for each failure. One without a host is the caller's.
func (w *Checker) judgeTeardown(f event.Failure) {
	t := w.teardown
	if t == nil || t.judged {
		return
	}
	t.judged = true
	host := cmp.Or(f.Host, w.HostName(sched.CurrentProcess()))
	for _, c := range t.closings {
		if len(c.affected) > 0 {
			w.facts.LastClose = c.line
		}
	}
	w.facts.TornDown = w.facts.Extended() && t.explains(host, f.Message)
}
