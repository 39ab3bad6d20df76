package life

// Circumstances are everything apart from its [Ending] that the verdict on a process depends on.
type Circumstances struct {
	Main     Main
	Policy   Policy
	Asked    Request
	Exposure Exposure
	Task     Task // a function of the test that ends with the process, if any

	Starting bool // the process had yet to initialize its packages
	Serving  bool // its host has listened on a port, and is needed by a workload or after a fault
	Looping  bool // it is the last of too many in a row that failed soon after their start
	Expired  bool // it has had an exposure, but too long ago for that to count

	ZeroIsFailure bool // it is a ready-made server that exits with status 0 on a disk error, and its disk is faulty

	Chaos       Chaos
	AllowPanics bool
	Late        bool // the test's body has returned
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

// An Exposure is the worst that a process has lived through.
type Exposure uint8

// The exposures, from the mildest to the worst.
const (
	Healthy  Exposure = iota
	Hiccup            // under Chaos, a goroutine stalled or a link lost a packet
	Recovery          // another host was recovering
	Fault             // a fault was in effect
	BadDisk           // its own disk has just been full or failing, or has rotted
)

// Chaos says how far World.Chaos concerns a host.
type Chaos uint8

// The degrees of concern.
const (
	NoChaos Chaos = iota // the test has not called Chaos
	Ended
	Bystander // Chaos is injecting faults, and the host is not a target
	Target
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

// The outcomes. A call of Host.Err before the next boot cancels Noticed and Unexpected.
const (
	Continues  Outcome = iota
	Noticed            // the seed passes, and the user is told
	Unexpected         // the seed fails when its run is over
	Fails              // at once
)

// Judge returns the verdict on a process that ends.
func Judge(e Ending, c Circumstances) Verdict {
	v := judgeMain(e, c)
	accepted := c.Asked == Stop || c.Exposure == BadDisk || e.Cause == Panicked && !c.Starting
	if e.ByItself() && !accepted && v.Seed != Fails && skips(e, c) {
		v.Seed, v.Skipped = Unexpected, true
	}
	if c.Policy == Never && e.ByItself() && c.Asked == Nothing {
		v.Host = Done
	}
	return v
}

// judgeMain is Judge without regard to tasks.
func judgeMain(e Ending, c Circumstances) Verdict {
	always := c.Policy == Always
	supervised := c.supervised()
	// Hiccups go on after the faults, so they must not excuse a crash loop then.
	exposed := c.Exposure > Hiccup || c.Exposure == Hiccup && (c.Chaos != Ended || !c.Looping)
	excused := supervised && exposed && c.Policy != Never
	switch {
	case e.Cause == Panicked && !c.AllowPanics && (e.RuntimeError || c.Exposure != BadDisk):
		return Verdict{Seed: Fails}
	case c.Asked == Stop || e.Cause > Crashed:
		return Verdict{}
	case e.Cause == Crashed:
		return restartIf(always)
	case e.Failed() && e.ByItself() && c.Exposure == BadDisk:
		return restartIf(true)
	case !e.Failed() && c.ZeroIsFailure && c.Asked == Nothing:
		return restartIf(true)
	case e.Err != nil:
		return Verdict{Seed: Fails}
	case c.Starting && e.ByItself() && c.Main != NoMain && !c.Late && (!excused || !e.Failed()):
		return Verdict{Seed: Unexpected}
	case !e.Failed() && always:
		return restartIf(true)
	case !e.Failed() && c.Serving && c.Asked == Nothing && c.Policy != Never:
		return Verdict{Host: Done, Seed: Noticed}
	case !e.Failed():
		return Verdict{Host: Done}
	case e.Cause == Signaled || c.Asked == Signal:
		return restartIf(always || c.Chaos == Target && c.Policy != Never)
	case e.Cause == Panicked || c.Main == NoMain:
		return restartIf(always || c.Chaos == Target || excused)
	case c.Late && (excused || !supervised):
		return Verdict{}
	case c.Late:
		return Verdict{Seed: Noticed}
	case excused && always: // the test has said that it expects restarts
		return restartIf(true)
	case excused || always && !c.Looping:
		return Verdict{Host: Restart, Seed: Noticed}
	case !supervised && !c.Expired:
		return Verdict{Seed: Noticed}
	}
	return Verdict{Seed: Unexpected}
}

// supervised reports whether the process is restarted after an excused exit. A function may instead
// exit to script its own crash, which the test follows up with Host.Restart.
func (c Circumstances) supervised() bool {
	return c.Main == Program || c.Main == Function && (c.Chaos != NoChaos || c.Policy != OnFailure)
}

func restartIf(condition bool) Verdict {
	if condition {
		return Verdict{Host: Restart}
	}
	return Verdict{}
}

// skips reports whether the ending cuts short a task that the test relies on.
func skips(e Ending, c Circumstances) bool {
	switch {
	case c.Task == NoTask:
		return false
	case c.Task == Unstarted && c.Starting:
		return true
	case !e.Failed(): // a task that has started may have asked for the shutdown
		return c.Task == Unstarted
	case c.Late:
		return false
	case c.Task == Exiting || c.Main == NoMain:
		return true
	}
	// The host's main failed. Under Chaos a test has to expect that, as it expects a crash.
	return c.Task != Background && c.Asked == Nothing && (c.Chaos == NoChaos || c.Exposure == Healthy)
}
