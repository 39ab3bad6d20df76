package life

// Circumstances are everything apart from its [Ending] that the verdict on a process depends on.
type Circumstances struct {
	Main   Main
	Policy Policy
	Asked  Request
	Task   Task // a function of the test that ends with the process, if any

	Troubled bool // see [Service.troubled]
	BadDisk  bool // its own disk has just been full or failing, or has rotted

	Initializing bool // it had yet to initialize its packages
	Starting     bool // it has not listened on a port
	Needed       bool // it is a server, and a workload or Chaos is under way
	Looping      bool // it is the last of too many in a row that failed soon after their start
	FailedStop   bool // the check Stops objects to how it has stopped

	UnderChaos  bool // the test has called Chaos
	Target      bool // Chaos is injecting faults into its host
	AllowPanics bool
	Late        bool // the test's body has returned, and its deferred calls may have ended the process
}

// A Main is a kind of main function.
type Main uint8

// The kinds of main function.
const (
	Program Main = iota // of dst.Main or dst.Command
	Function
	NoMain
)

// A Policy says when a host restarts. The values are those of dst.RestartPolicy.
type Policy uint8

// The policies.
const (
	OnFailure Policy = iota
	Always
	Never
)

// A Request is what the test or Chaos has asked of a process.
type Request uint8

// The requests.
const (
	Nothing Request = iota
	Signal          // the test sent a signal that asks for this ending
	Stop            // SIGTERM, with a grace period
)

// A Task is the state of a function that the test passed to Host.Do or Host.Go.
type Task uint8

// The states of a task.
const (
	NoTask     Task = iota
	Unstarted       // it has not run at all
	Exiting         // its own goroutine ends the process
	Awaited         // Host.Do is waiting for it
	Background      // it was passed to Host.Go
)

// A Verdict says what follows from the end of a process.
type Verdict struct {
	Host    State
	Seed    Outcome
	Skipped bool // the Outcome is due to the Task
}

// A State is what becomes of a host whose process has ended.
type State uint8

// The states.
const (
	Down    State = iota // until the test or Chaos boots it
	Done                 // World.HealAll and Chaos leave it down
	Restart              // it boots again after a backoff
)

// An Outcome is the effect of an ending on the seed.
type Outcome uint8

// The outcomes. A call of Host.Err before the next boot cancels Excused and Unexpected.
const (
	Continues  Outcome = iota
	Excused            // the seed passes if a fault-free run lacks the ending, and the process comes back
	Unexpected         // the seed fails when its run is over
	Fails              // at once
)

// Judge returns the verdict on a process that ends.
func Judge(e Ending, c Circumstances) Verdict {
	v := Verdict{Seed: outcome(e, c)}
	v.Host = state(e, c, v.Seed)
	if v.Seed != Fails && skips(e, c) {
		v.Seed, v.Skipped = Unexpected, true
	}
	return v
}

// outcome is the rule for endings.
func outcome(e Ending, c Circumstances) Outcome {
	if e.Cause == Panicked {
		return panicOutcome(e, c)
	}
	switch {
	case !isAbnormal(e, c):
		return Continues
	case c.isExcused():
		return Excused
	case e.Cause == Overdue, e.Err != nil && !c.FailedStop: // neither has a status for Host.Err to accept
		return Fails
	case c.Policy == Always && !c.Looping && !c.Initializing && !c.FailedStop:
		return Continues
	}
	return Unexpected
}

// panicOutcome treats a panic as an exit only where programs use it as one. Otherwise it is an
// assertion, which is evidence of a bug even after a fault.
func panicOutcome(e Ending, c Circumstances) Outcome {
	cannotStart := c.Starting && c.Main != NoMain && c.isExcused()
	switch {
	case c.AllowPanics && c.Initializing && !c.isExcused():
		return Unexpected
	case c.AllowPanics:
		return Continues
	case !e.RuntimeError && (c.BadDisk || cannotStart):
		return Excused
	}
	return Fails
}

// isAbnormal reports whether an ending other than a panic needs an excuse.
func isAbnormal(e Ending, c Circumstances) bool {
	switch {
	case c.FailedStop:
		return true
	case !e.ByItself() || c.Asked == Stop:
		return false
	case e.Err != nil:
		wasAsked := c.Asked == Signal || c.Late
		return !wasAsked || !acknowledges(e.Err.Error())
	case c.Asked == Signal:
		return false
	case e.Failed():
		return true
	}
	return c.Initializing && c.Main != NoMain || c.Needed && c.Policy == OnFailure
}

func (c Circumstances) isExcused() bool {
	return c.BadDisk || c.Troubled && (c.Policy != Never || c.FailedStop)
}

// state returns what becomes of the host after an ending with the given outcome.
func state(e Ending, c Circumstances, seed Outcome) State {
	always := c.Policy == Always
	switch {
	case c.Asked == Stop || e.Cause > Crashed:
		return Down
	case c.Policy == Never && e.ByItself() && c.Asked == Nothing:
		return Done
	case e.Cause == Crashed:
		return restartIf(always)
	case seed == Excused && c.Asked == Nothing:
		return restartIf(c.Main != NoMain || c.BadDisk || always || c.Target)
	case !e.Failed() && !always:
		return Done
	case seed >= Unexpected:
		return Down
	}
	// What is left has ended as the test has asked or allowed.
	isSupervised := c.Main == Program || c.Main == Function && c.UnderChaos
	inTrouble := c.BadDisk || c.Troubled && c.Asked == Nothing && e.ByItself() && isSupervised
	return restartIf(always || c.Policy != Never && (c.Target || inTrouble))
}

func restartIf(condition bool) State {
	if condition {
		return Restart
	}
	return Down
}

// skips reports whether the ending cuts short a task that the test relies on.
func skips(e Ending, c Circumstances) bool {
	isAccepted := !e.ByItself() || c.Asked == Stop || c.BadDisk || e.Cause == Panicked && !c.Initializing
	switch {
	case c.Task == NoTask || isAccepted:
		return false
	case c.Task == Unstarted && c.Initializing:
		return true
	case !e.Failed(): // a task that has started may have asked for the shutdown
		return c.Task == Unstarted
	case c.Late:
		return false
	case c.Task == Exiting || c.Main == NoMain:
		return true
	}
	// The host's main failed. Under Chaos a test has to expect that, as it expects a crash.
	return c.Task != Background && c.Asked == Nothing && (!c.UnderChaos || !c.Troubled)
}
