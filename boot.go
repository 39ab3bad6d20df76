package dst

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A boot is the state of one process of a host. Each boot replaces it whole. It is used in kernel
// context, as is everything in this file unless noted.
type boot struct {
	*life.Process
	pkg       *mainPackage  // if main is a result of Main or Command
	companion *process      // see processFor
	tasks     []*task       // that the process has not finished
	waits     []*wait       // that end with the process
	timer     sched.Event   // kills a process that outlasts a planned stop, or restarts one that has ended
	overdue   func()        // if set, called before that kill
	gaveUp    []event.Frame // the call of http.Server.Shutdown that has timed out during that stop, or nil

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
	if h.beforeBoot != nil {
		h.beforeBoot()
	}
	main, p := h.main, h.start()
	b, kind := &boot{pkg: mainPackageOf(main)}, life.Function
	if main == nil {
		kind = life.NoMain
	} else if b.pkg != nil {
		b.pkg.load(h.w, p, h.args)
		main, kind = b.pkg.run, life.Program
	}
	b.Process, h.current = h.service.Boot(kind), b
	h.watchOpens()
	if r := h.w.recorder; r != nil && !h.underTest() {
		r.Run.Installed = append(r.Run.Installed, h.name)
	}
	if h.w.chaos != nil {
		h.w.chaos.UpdateStalls(chaosHost{h.m, h})
	}
	if main != nil {
		h.mutate()
		h.spawn(&task{kind: taskMain}, func() {
			h.remember()
			err := main()
			h.w.sw.FinishCriticalSections()
			h.returned(err)
		})
	}
}

// returned ends the process whose main returned. It runs on main's goroutine, outside kernel context.
func (h *Host) returned(err error) {
	sched.Enter()
	e := life.Ending{Cause: life.Returned, Err: err, Text: "returned from main"}
	if err == nil {
		h.w.event(h, "main returned")
	} else {
		h.w.log(h, "main returned: "+err.Error())
		e.Text = "exited with an error: " + err.Error()
	}
	if life.Judge(e, h.circumstances(e)).Seed == life.Fails {
		h.w.fail(event.Failure{Kind: event.EarlyExit, Host: h.name, Message: fmt.Sprintf("main of host %s returned an error: %v", h.name, err)})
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

func (h *Host) losePower() {
	h.end(life.Ending{Cause: life.PowerLost, Text: "lost power"})
	h.m.PowerLoss(h.w.sw.Stream("disk"))
}

// circumstances returns those of the process, if it ends now.
func (h *Host) circumstances(e life.Ending) life.Circumstances {
	w := h.w
	c := life.Circumstances{AllowPanics: w.panics, Late: w.out.Returned && !h.startedLate}
	switch {
	case w.chaos == nil:
	case !w.chaos.Running():
		c.Chaos = life.Ended
	case w.chaos.IsTarget(chaosHost{h.m, h}):
		c.Chaos = life.Target
	default:
		c.Chaos = life.Bystander
	}
	if h.badDisk() {
		c.Exposure = life.BadDisk
	}
	c.Serving = !w.out.Returned && (c.Chaos == life.Target || slices.ContainsFunc(w.workloads, func(l *Clients) bool { return l.h != h && l.active() }))
	return h.current.Circumstances(e, c)
}

// badDisk reports whether a fault of the host's disk allows its process to stop.
func (h *Host) badDisk() bool {
	return h.current.BadDisk() || h.w.chaos != nil && h.w.chaos.Excuses(chaosHost{h.m, h})
}

// end notes how the process is about to end, and judges that. The first cause wins.
func (h *Host) end(e life.Ending) {
	w, b := h.w, h.current
	if b.End != nil {
		return
	}
	c := h.circumstances(e)
	who := life.Subject{Boot: h.m.Boots()}
	if i := slices.IndexFunc(b.tasks, func(t *task) bool { c.Task = t.state(); return life.Judge(e, c).Skipped }); i >= 0 {
		who.Task, who.Awaited = b.tasks[i].String(), b.tasks[i].kind == taskDo
	}
	if b.pkg != nil {
		who.Program = b.pkg.name
	}
	b.Finish(e, c)
	if hooks := hook.Of(w.sw); e.Abrupt(c.Asked) {
		hooks.Crashes = append(hooks.Crashes, hook.Crash{Host: h.name, At: w.sw.Elapsed(), Pauses: h.m.Pauses()})
	}
	if w.recorder != nil {
		b.exit = new(e.Event(c.Asked))
		if b.exit.Host = h.name; b.exit.Fate == event.Exited || b.exit.Fate == event.Aborted || b.exit.Fate == event.Panicked {
			*b.exit, b.killer = w.recorder.Locate(*b.exit), nil
		}
	}
	if len(w.out.Failures) == 0 {
		b.Report(who, c)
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
	if b.Verdict.Seed == life.Unexpected { // its output is complete only now
		b.Quote(h.outputTail())
	}
	if h.onDown != nil {
		h.onDown()
	}
	if w.chaos != nil {
		w.chaos.Exited(chaosHost{h.m, h})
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
