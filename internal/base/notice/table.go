package notice

const (
	seeOutput = "; -v -dst.v=2 shows its output"
	excused   = ", which does not fail the seed"
	allowLeak = ": %v keeps %vs in %s (dst.AllowLeak accepts this)"
	waitForIt = "; make the body wait for the work that it starts"
)

// Work that outlives the body.
var (
	LateFailure = define("late-failure", Doubt,
		"a failure after the body returned was ignored (-v -dst.v=2 shows it)"+waitForIt)
	LateError = define("late-error", Doubt,
		"a call such as t.Error after the body returned was ignored"+waitForIt)
	OpenEventually = define("open-eventually", Doubt,
		"a call of Eventually was still waiting when the body returned, so it checked nothing")
	OpenWithin = define("open-within", Doubt,
		"a call of Within was still running when the body returned, so it checked nothing")
	OpenScenario = define("open-scenario", Doubt,
		"a function passed to Scenario.Do was still running when the body returned, so the rest of it checked nothing; call the scenario's Wait")
	UnstartedGo = define("unstarted-go", Doubt,
		"the world ended before a function passed to Host.Go started; use Host.Do to wait for it")
	StillComputing = define("still-computing", Doubt,
		"a goroutine was still computing without blocking when the body returned or its process ended, so it may loop without end")
	UnjudgedPanic = define("unjudged-panic", Doubt,
		"%v panicked at %v, and was destroyed during the deferred calls, before the panic could be judged")
)

// Processes that end.
var (
	ExitRestarted = define("exit-restarted", Doubt,
		"%s %v failed (%s) and was restarted"+excused+seeOutput)
	ExitStayedDown = define("exit-stayed-down", Doubt,
		"%s %v failed (%s) and stayed down"+excused+seeOutput)
	ExitAfterBody = define("exit-after-body", Doubt,
		"%s %v failed (%s) after the body returned"+excused+seeOutput)
	ExitAfterRot = define("exit-after-rot", Doubt,
		"%v failed long after its disk had rotted"+excused+seeOutput)
	ExitOnBadDisk = define("exit-on-bad-disk", Doubt,
		"%v kept failing with damaged files or a failing disk, which it may"+seeOutput)
	StoppedServing = define("stopped-serving", Doubt,
		"%v stopped serving in the middle of the test (%s)"+excused+seeOutput)
	CrashLoop = define("crash-loop", Doubt,
		"%v was in a crash loop when the body returned; end the faults and call Faults.Wait or Host.WaitTCP to check that it recovers")
	NotBack = define("not-back", Doubt,
		"%v had not come back when Faults.Wait returned: it was down, or not listening as before"+seeOutput)
)

// The checks Recovers and Stops.
var (
	SlowRecovery = define("slow-recovery", Doubt,
		"%q took over %v after a black hole, so the service or the test's client may rely on TCP to give up%s")
	NarrowedMix = define("narrowed-mix", Doubt,
		"without the other operations, %s cannot be checked (set Workload.FixedMix if that is by design): %s")
	StuckAfterMix = define("stuck-after-mix", Doubt,
		"after a time with only %s, a wait fails even without faults and with all operations resumed; "+
			"that is a bug, unless the other operations must never pause (then set Workload.FixedMix): %s")
	UnjudgedError = define("unjudged-error", Doubt,
		"Recovers could not tell whether an error is by design, since the test does not reach Clients.Wait without faults: %s")
	ErrorSurge = define("error-surge", Doubt,
		"an error that also occurs without faults is over twice as frequent after them: %s")
	StopOrder = define("stop-order", Doubt,
		"%v stops well if it is stopped first and has been idle, but otherwise fails: %s")
	StopWaitsForPeers = define("stop-waits-for-peers", Doubt,
		"http.Server.Shutdown (%v) timed out, but only on connections of its peers"+excused)
	StopByTest = define("stop-by-test", Doubt,
		"%v failed when the test stopped it; the check Stops judges only the hosts that run when the body returns")
	StopGaveUp = define("stop-gave-up", Doubt,
		"the stop of %v may have given up: its process ended while %v still waited for a WaitGroup")
	StopCanceledWork = define("stop-canceled-work", Doubt,
		"the stop of %v may have canceled its final work; return nil if it has not: it %s")
	StopOnBadDisk = define("stop-on-bad-disk", Doubt,
		"%v failed to stop after a fault of its disk"+excused)
)

// The check NoLeaks.
var (
	LeakOrPool = define("leak-or-pool", Doubt,
		"NoLeaks could not tell a leak from a pool: it repeated the workload after the body, and that failed %s: %s")
	LeakOrCache = define("leak-or-cache", Doubt,
		"NoLeaks could not tell a leak from a cache that is still filling"+allowLeak)
	LeakOrData = define("leak-or-data", Doubt,
		"NoLeaks takes a growing number of files for data, since a restart opens them again"+allowLeak)
	LeakNotRepeated = define("leak-not-repeated", Doubt,
		"NoLeaks could not repeat the cause of a possible leak, such as a request of the body or a scripted disk fault"+allowLeak)
	LeakWithoutLoad = define("leak-without-load", Doubt,
		"NoLeaks could not tell whether %v leaks %vs: it repeated the workload after the body, and no operation succeeded (%s)")
	LeakWithoutChaos = define("leak-without-chaos", Doubt,
		"NoLeaks could not repeat the faults of Chaos: %v")
)
