package world

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
)

func (h *Host) RestartPolicy(p life.Policy) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.service.Policy = p
}

func (h *Host) StopTimeout(d time.Duration) {
	if d <= 0 {
		panic(fmt.Sprintf("dst: StopTimeout of host %q: expected a positive duration, found %v", h.name, d))
	}
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.stopTimeout = min(d, LongestWait)
}

func (h *Host) grace() time.Duration { return cmp.Or(h.stopTimeout, stopGrace) }

// A boot is the state of one process of a host. Each boot replaces it whole. It is used in kernel
// context, as is the rest of this file unless noted.
type boot struct {
	*life.Process
	pkg       *mainPackage // if main is a result of Main or Command
	companion *process     // see processFor
	embedding *embedding   // if main is that of Embed
	tasks     []*task      // that the process has not finished
	unwound   []*task      // that have ended otherwise than by returning; a panic is judged only after that
	waits     []*wait      // that end with the process
	timer     sched.Event  // kills a process that outlasts a planned stop, or restarts one that has ended

	exit   *event.Event     // nil unless events were requested
	killer *event.Injection // the last attempt to end the process
	spared bool             // a diagnosis has omitted that attempt
}

// boot starts the host's process. The host is down.
func (h *Host) boot() {
	if h.current != nil {
		h.w.sw.Cancel(&h.current.timer)
	}
	if r := h.w.recorder; r != nil {
		r.Add(event.Event{Kind: event.Boot, Host: h.name})
	}
	if h.server.BeforeBoot != nil {
		h.server.BeforeBoot()
	}
	main, p := h.main, h.start()
	b, kind := &boot{pkg: mainPackageOf(main)}, life.Function
	if main == nil {
		kind = life.NoMain
	} else if b.pkg != nil {
		b.pkg = b.pkg.with(h.moreArgs)
		b.pkg.load(h.w, p, h.args)
		main, kind = b.pkg.run, life.Program
	}
	b.Process, h.current = h.service.Boot(kind), b
	h.m.CachesZone = b.pkg == nil
	h.w.checker.WatchOpens(chaosHost{h.m, h})
	if r := h.w.recorder; r != nil && !h.underTest() {
		r.Run.Installed = append(r.Run.Installed, h.name)
	}
	if h.w.faults.chaos != nil {
		h.w.faults.chaos.UpdateStalls(chaosHost{h.m, h})
	}
	if main != nil {
		h.mutate()
		h.spawn(&task{kind: taskMain}, func() {
			h.remember()
			err := main()
			h.awaitPanics()
			h.w.sw.FinishCriticalSections()
			h.returned(err)
		})
	}
}

// underTest reports whether the host is up, and runs the user's code.
func (h *Host) underTest() bool {
	isOwn := h.current.pkg == nil || h.current.pkg.digest() != ""
	return h.m.Process() != nil && isOwn && !h.server.Managed
}

// awaitPanics blocks a goroutine that is about to end all processes of the host: see [panics.Tracker].
func (h *Host) awaitPanics() {
	h.w.panics.Await(func(p *sched.Process) bool { return hostOf(p) == h })
}

// returned ends the process whose main returned. It runs on main's goroutine, outside kernel context.
func (h *Host) returned(err error) {
	sched.Enter()
	e := life.Ending{Cause: life.Returned, Err: err, Text: "returned from main"}
	if err == nil {
		h.w.event(h, "main returned")
	} else {
		line := "main returned: " + err.Error()
		h.w.log(h, line)
		h.w.out.Errors.Exited(h.name, line)
		e.Text = "exited with an error: " + err.Error()
		e.Failure = &event.Failure{Kind: event.EarlyExit, Host: h.name, Text: err.Error()}
		e.Failure.Message = fmt.Sprintf("main of host %s returned an error: %v", h.name, err)
	}
	h.kill(e)
	leave(true)
}

// exited is called when the process is about to end by exit(2) or by a signal.
func (h *Host) exited(code int, sig syscall.Signal) {
	e := life.Ending{Cause: life.Exited, Code: code, Signal: sig, Text: fmt.Sprintf("exited with status %d", code)}
	if sig != 0 {
		h.w.event(h, "is ended by signal %d (%s)", int(sig), sig)
		e.Text = fmt.Sprintf("was killed by signal %d (%s)", int(sig), sig)
	} else {
		h.w.event(h, "exits with status %d", code)
	}
	if !h.self() {
		e.Cause = life.Signaled
	}
	h.end(e)
}

// kill ends the process, if there is one.
func (h *Host) kill(e life.Ending) {
	h.end(e)
	h.m.Down()
}

func (h *Host) crash() { h.kill(life.Ending{Cause: life.Crashed, Text: "crashed"}) }

func (h *Host) losePower() { h.losePowerBy(h.w.sw.Stream("disk")) }

// losePowerBy is passed the stream for [simfs.Disk.PowerLoss].
func (h *Host) losePowerBy(s *sched.Stream) {
	if h.w.request.Change.KeepPower {
		h.crash()
		return
	}
	h.end(life.Ending{Cause: life.PowerLost, Text: "lost power"})
	h.m.PowerLoss(s)
	log := h.w.Witnessed()
	log.PowerLosses = append(log.PowerLosses, witness.Crash{Host: h.name, At: h.w.sw.Elapsed()})
}

// circumstances returns those of the process, if it ends now.
func (h *Host) circumstances(e life.Ending) life.Circumstances {
	w, host := h.w, chaosHost{h.m, h}
	c := life.Circumstances{
		BadDisk: h.badDisk(), AllowPanics: w.config.AllowPanics, Late: w.status.cleanedUp,
		UnderChaos: w.faults.chaos != nil, Target: w.faults.chaos.Running() && w.faults.chaos.IsTarget(host),
	}
	c.Needed = c.Target || w.checker.Serves(host)
	c = h.current.Circumstances(e, c)
	if h.server.FailsWithZero && h.diskFails() {
		c.Needed = true
	}
	return c
}

// failsByPanic reports whether a panic that ends p, a process of the host or nil, fails the seed at once.
func (h *Host) failsByPanic(p *process, e life.Ending) bool {
	c := h.circumstances(e)
	c.Starting = c.Starting && (p == nil || !p.Child()) // nothing would demand that a child comes back
	return life.Judge(e, c).Seed == life.Fails
}

// badDisk reports whether a fault of the host's disk allows its process to stop.
func (h *Host) badDisk() bool {
	return h.current.BadDisk() || h.w.faults.chaos != nil && h.w.faults.chaos.Excuses(chaosHost{h.m, h})
}

// diskFails is like badDisk, and includes the faults that the test has set on the disk.
func (h *Host) diskFails() bool { return h.badDisk() || h.m.Disk().Faulty() }

// end notes how the process is about to end, and judges that. The first cause wins.
func (h *Host) end(e life.Ending) {
	w, b := h.w, h.current
	if b.End != nil {
		return
	}
	c := h.circumstances(e)
	isOpening := b.embedding != nil && b.embedding.phase == opening // Embed, and not the library, ignores SIGTERM then
	if f := w.checker.FailedStop(chaosHost{h.m, h}, e); f != nil && !isOpening {
		c.FailedStop = true
		e.Failure = f
	}
	who := life.Subject{Boot: h.m.Boots(), Logged: w.status.logged}
	if i := slices.IndexFunc(b.tasks, func(t *task) bool { c.Task = t.state(); return life.Judge(e, c).Skipped }); i >= 0 {
		who.Task, who.Awaited = b.tasks[i].String(), b.tasks[i].kind == taskDo
	}
	if b.pkg != nil {
		who.Program = b.pkg.name
	}
	failed := e.ByItself() && e.Failed()
	if failed {
		who.ReplicaOf = w.hosts.firstReplica(h.name)
	}
	b.Finish(e, c)
	if b.Verdict.Seed == life.Fails && e.Cause != life.Panicked { // a panic has failed as of its beginning
		w.status.fail(*e.Failure)
	}
	h.lastExit = Exit{At: w.sw.Elapsed(), Failed: b.err() != nil}
	if e.Abrupt(c.Asked) {
		log := w.Witnessed()
		log.Crashes = append(log.Crashes, witness.Crash{Host: h.name, At: w.sw.Elapsed(), Pauses: h.m.Pauses()})
	}
	if b.pkg == nil && (chaosHost{h.m, h}).scheduled().IsStalled() {
		w.status.endedInStall = true
	}
	if w.recorder != nil {
		b.exit = new(e.Event(c.Asked))
		if b.exit.Host = h.name; b.exit.Fate == event.Exited || b.exit.Fate == event.Aborted || b.exit.Fate == event.Panicked {
			*b.exit, b.killer = w.recorder.Locate(*b.exit), nil
		} else if e.Cause == life.Exited {
			b.exit.Stack = event.Callers()
		}
	}
	if !w.status.lingering {
		b.Report(who, c)
	}
	if c.Late && b.Verdict.Seed >= life.Unexpected {
		w.out.Note(afterCleanup)
	}
}

// down is called when the host's process has ended.
func (h *Host) down() {
	w, b := h.w, h.current
	h.end(life.Ending{Cause: life.Crashed, Text: "was killed"})
	w.sw.Cancel(&b.timer)
	if b.exit != nil {
		if e := w.recorder.Add(*b.exit); b.killer != nil {
			b.killer.Exit = e
		}
	}
	b.tasks = nil
	if b.Verdict.Seed != life.Continues || b.End.ByItself() && b.End.Failed() { // its output is complete only now
		b.Quote(h.lastOutput())
		w.out.SilentExit = cmp.Or(w.out.SilentExit, b.SilentExit())
	}
	if h.onDown != nil {
		h.onDown()
	}
	if w.faults.chaos != nil {
		w.faults.chaos.Exited(chaosHost{h.m, h})
	}
	if b.Restarting() {
		w.sw.Schedule(&b.timer, w.sw.Now()+int64(h.service.Backoff()), fire(h.restartByItself))
	}
	for len(b.waits) > 0 {
		b.waits[len(b.waits)-1].finish()
	}
}

// err returns the result of Host.Err.
func (b *boot) err() error {
	switch {
	case b.End == nil:
		return nil
	case b.End.Code != 0 && !b.Stopping:
		return &ExitError{Code: b.End.Code, Signal: b.End.Signal}
	}
	return b.End.Err
}

// restartByItself ends a backoff.
func (h *Host) restartByItself() {
	if h.w.faults.chaos == nil || h.w.faults.chaos.Restarts(chaosHost{h.m, h}) {
		h.w.event(h, "restarts, since it %s", h.current.End.Text)
		h.boot()
	}
}

// keepDown cancels the restart of a host that is down.
func (h *Host) keepDown() {
	if b := h.current; b.Restarting() {
		h.w.sw.Cancel(&b.timer)
		b.KeepDown()
	}
}

// noteLostLock names a cause of hangs that the scheduler cannot rule out. It knows that a goroutine holds
// a lock only from a call of Lock or RLock.
func (s *status) noteLostLock() {
	hangs := func(f event.Failure) bool {
		return f.Kind == event.Hang || f.Kind == event.TimedOut && f.Goroutine != 0
	}
	if s.endedInStall && slices.ContainsFunc(s.w.out.Failures, hangs) {
		s.w.out.Note("a process ended while a goroutine was stalled; a lock that the test shares stays locked if the process " +
			"took it with TryLock or a channel, or blocked or used a file while it held the lock")
	}
}

// lastOutput returns the end of the host's output.
func (h *Host) lastOutput() (out life.Output) {
	var lines []string
	earlier := 0 // lines of earlier boots
	h.w.out.Journal.Written(h.name, func(l journal.Line, s string) {
		lines = append(lines, text.WithoutColors(s))
		if l.At < sched.Epoch+int64(h.current.Booted()) {
			earlier++
		}
	})
	n := len(lines)
	if n > 0 && h.server.Reason != nil {
		out.Line = h.server.Reason(lines)
		out.Reason = errlog.Quote(out.Line)
		out.Clause = fmt.Sprintf("; last output: %.300s", out.Line)
	} else if n > 0 {
		out.Line = lines[n-1]
		out.Reason = cmp.Or(errlog.Reason(lines[earlier:]), errlog.Quote(out.Line))
		out.Clause = fmt.Sprintf("; last output: %.200q", out.Reason)
	}
	if n > 1 {
		out.Tail = strings.Join(lines[max(0, n-10):], "\n")
	}
	return out
}
