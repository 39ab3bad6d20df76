package notice

const (
	seeOutput = "; -v -dst.v=2 shows its output"
	seeErrors = " (-v -dst.v=2 shows their errors)"
	excused   = ", which does not fail the seed"
	allowLeak = ": %v keeps %vs in %s (dst.AllowLeak accepts this)"
	waitForIt = "; make the body wait for the work that it starts"
	byDesign  = "; if the store discards that history by design, return oracle.NotDone"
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

// Tests that check little.
var (
	OperationNeverSucceeds = define("operation-never-succeeds", Doubt,
		"operation %q never succeeded in %d seeds (-v -dst.v=2 shows its errors)")
	MethodsNeverSucceed = define("methods-never-succeed", Doubt,
		"%d of %s never succeeded in %d seeds, so little of their code was tested: %s; unless their errors show a bug, add arguments that work to API.Examples, and calibrate again")
	WorkloadFails = define("workload-fails", Doubt,
		"in %d of %s, 90%% or more of the operations of Host.Clients on %v failed, so the test checked little"+seeErrors)
	WorkloadStarves = define("workload-starves", Doubt,
		"in %d of %s, the operations of Host.Clients on %v failed for over three quarters of the time; if the service is slow to recover from faults, raise the Until of the workload and of Chaos")
	OracleUnchecked = define("oracle-unchecked", Doubt,
		"the oracle at %s was never checked in %d seeds; call its Check or Compare")
	OracleEmpty = define("oracle-empty", Doubt,
		"the oracle at %s saw no effect and no successful read in %d seeds, so it checked nothing")
	OracleErrorIgnored = define("oracle-error-ignored", Doubt,
		"in %s, the last check of the oracle at %s returned an error, and the test passed; report it with World.Failf")
	OracleTooSlow = define("oracle-too-slow", Doubt,
		"the operations after the last check of the oracle at %v took too long to judge; use fewer clients or more keys")
	OracleWaitCutShort = define("oracle-wait-cut-short", Doubt,
		"hosts that poll cut the wait for repeated effects short; if the service may repeat an effect much later, sleep for %v after the workload")
	ExperimentLeftOut = define("experiment-left-out", Doubt,
		"%s skipped %s to save time, and no seed ran it; to run it, add a seed such as 1, 41 or 81")
	NoFaults = define("no-faults", Doubt,
		"Chaos injected no fault in %d seeds; it returns at once, so keep the workload running or call Faults.Wait (dst.AllowMissed accepts this)")
	ProfileWithoutChaos = define("profile-without-chaos", Doubt,
		"the profile %q had no effect, since the test did not call World.Chaos")
	ProfileRuledOut = define("profile-ruled-out", Doubt,
		"Chaos used the profile %q, since %q needs %s; only what a seed does during Chaos counts")
	Starved = define("starved", Routine,
		"these took effect in few of the seeds that could have them:%s\nFor a fault, keep the workload running until Chaos ends, raise MaxFaults if it is set, or narrow Kinds. Those of zones must fit Down, and a custom one may need a host that calls FaultApplies. For an operation, check its errors and its weight.")
	NoRaceSeeds = define("no-race-seeds", Doubt,
		"-dst.race had no effect: the race build runs in workers, after the default seeds, and needs over ten more; allow more seeds and time, or use -race")
	DiskNeverFull = define("disk-never-full", Doubt,
		"FullDisks could fail no write, since none needed a new block of 4 KiB; write more, or add FailingDisks")
	ProbesUnknown = define("probes-unknown", Doubt,
		"cannot check for probes that were never reached: %s")
	AntithesisProgram = define("antithesis-program", Doubt,
		"dst.Antithesis cannot see the assertions of %s, whose SDK is turned off; %s")
	AntithesisBody = define("antithesis-body", Doubt,
		"dst.Antithesis cannot see assertions in the test body: %v")
	RealDisk = define("real-disk", Doubt,
		"C code on %v used the real disk, which all seeds share, while Go used the simulated one, so faults did not reach its files; %s")
	NotSimulated = define("not-simulated", Hint,
		"not simulated: %v: %s: %s%s")
)

// Package cluster.
var (
	NodeExited = define("node-exited", Doubt,
		"a node exited %s")
	NodeStop = define("node-stop", Doubt,
		"a node did not stop cleanly %s")
	NodeRevived = define("node-revived", Doubt,
		"after a disk error, the cluster worked only once a node was restarted, which is a bug unless that node gives up on purpose or recovers slowly")
	NodesNeverJoined = define("nodes-never-joined", Doubt,
		"some nodes refused every call and got no packet from a peer, so they may never have joined the cluster")
	NodesUnproven = define("nodes-unproven", Doubt,
		"the cluster does not fail over to the nodes that refuse every call, so nothing shows that they have the data; Log checks their replicas")
	NoFailover = define("no-failover", Doubt,
		"the cluster does not fail over, as Quorum promises; Chaos.Degraded makes that a failure, and a service with a fixed leader sets Chaos.Down in place of Quorum")
	MembershipRetried = define("membership-retried", Doubt,
		"%s only when the call is retried, although there was no fault; if the service asks for that, return oracle.NotDone")
	LateUpgrade = define("late-upgrade", Doubt,
		"a node was upgraded over a minute after the faults; if a restarted node cannot show that it has caught up, set Chaos.Ready")
	IdleLag = define("idle-lag", Doubt,
		"%sthe nodes caught up only once there was a new write, so an idle cluster would stay behind")
	NotQuiet = define("not-quiet", Doubt,
		"the cluster stays busier than when it was new, but %s; if that is intended, set Spec.Noisy")
	LateExpiry = define("late-expiry", Doubt,
		"a lease that its owner had abandoned lasted far beyond LeaseCalls.TTL")
	WorkloadUndecided = define("workload-undecided", Doubt,
		"a workload could not tell whether its history is right")
	S3Unsupported = define("store-unsupported", Doubt,
		"%s does not implement a feature of S3, and responded with status 501")
	NoSnapshotReads = define("no-snapshot-reads", Doubt,
		"lists of earlier revisions fail, so snapshot reads are not checked"+byDesign)
	ListLacksHistory = define("list-lacks-history", Doubt,
		"a list fails at a revision that no client has compacted"+byDesign)
	WatchLacksHistory = define("watch-lacks-history", Doubt,
		"a watch fails on a backlog that no client has compacted"+byDesign)
)

// Known, expected and saved failures.
var (
	KnownFailures = define("known-failures", Routine,
		"%d of %s passed, and %d had a known failure%s")
	KnownRace = define("known-race", Routine,
		"a known failure: %s")
	AvoidedFaults = define("avoided-faults", Routine,
		"the seeds left out these faults: %s")
	AvoidsNothing = define("avoids-nothing", Doubt,
		"a fault to avoid is unknown: %v")
	KnownInInput = define("known-in-input", Routine,
		"%s had a known failure: %s")
	KnownEndsInput = define("known-ends-input", Routine,
		"%s was not checked to its end, because of a known failure: %s")
	KnownEndsWait = define("known-ends-wait", Routine,
		"a check did not wait for a failure that would be known")
	KnownEndsScenario = define("known-ends-scenario", Routine,
		"a scenario's fault did not happen after a known failure")
	ExpectedToolError = define("expected-tool-error", Doubt,
		"ExpectFailure matched, but the test did not find a bug, since it could not run: %s")
	UnexpectedFailure = define("unexpected-failure", Doubt,
		"in seed %d, another failure followed the expected one: %s")
	SavedLost = define("saved-lost", Doubt,
		"%s; %s")
	SavedMisnamed = define("saved-misnamed", Doubt,
		"%s did not run: expected a saved failure to be named after its seed; rename or remove it")
	SavedUnclaimed = define("saved-unclaimed", Doubt,
		"%s: no test ran the saved failures in %s; if their test was renamed, rename the directory too")
	NoTestdata = define("no-testdata", Doubt,
		"%s: expected the directory testdata, as when this binary was built, found none under %s; %s")
	NothingToVerify = define("nothing-to-verify", Doubt,
		"-dst.verify: tests without saved failures have nothing to verify, and ran their usual seeds")
	VerifyWithProfile = define("verify-with-profile", Doubt,
		"-dst.verify has no conclusion about the whole test, since all fresh seeds had the profile %q")
	VerifySkipped = define("verify-skipped", Doubt,
		"-dst.verify has no conclusion, since %d of %s were skipped")
)

// Sweeps.
var (
	SeedsMoved = define("seeds-moved", Routine,
		"seeds start at %d (%s)")
	RaceSeeds = define("race-seeds", Routine,
		"%d of %s ran with the race detector; it misses most races between goroutines that do I/O and never overlap, so also run go test -race")
	OtherCode = define("other-code", Doubt,
		"-dst.diagnose: the shards ran %v, and this is %v; their seeds may not fail here")
	FirstRunDiffers = define("first-run-differs", Doubt,
		"seed %d ran differently at the end of the sweep, so rerun commands and saved failures may pass; if the body "+
			"fills a cache of a package on first use, make that call once before dst.Run, or on a host; "+
			"if it changes a variable of the test, reset that in the body\n%s")
	NotRepeated = define("not-repeated", Doubt,
		"-dst.diagnose: seed %d did not have its shard's failure here, so it has no diagnosis")
	NoResults = define("no-results", Doubt,
		"-dst.diagnose: %s has no results of this test, so it is skipped")
	Shard = define("shard", Routine,
		"seeds %s, shard %d of %d (%s): %s\nThe other seeds run only if the other shards run the same tests. If they do not, set DST_PART=1/1.")
	DoubtfulSetting = define("doubtful-setting", Doubt,
		"%s")
	NoSeeds = define("no-seeds", Routine,
		"tests with no seeds to run and no saved failures were skipped")
	SeedsExcluded = define("seeds-excluded", Doubt,
		"tests of which -run or -skip excluded every seed were skipped")
	SeedsSkipped = define("seeds-skipped", Doubt,
		"t.Skip was called under every seed, so the test is skipped")
	SeedCutOff = define("seed-cut-off", Doubt,
		"%s\nlook for an endless loop, or raise -dst.time; rerun: %s -dst.seed=%d")
	CostlySeed = define("costly-seed", Doubt,
		"seed %d passed, but took %d steps, %d times the median; if that is not real work, look for a loop that hardly pauses (-dst.seed=%[1]d -v -dst.v=2 shows its log)")
	BusyTest = define("busy-test", Doubt,
		"an experiment showed that %s (DST_LIMITS=steps=off accepts this)")
	WorkerLost = define("worker-lost", Doubt,
		"a worker ended without a result for seed %d; repeating it in the test process")
	FewerWorkers = define("fewer-workers", Doubt,
		"continuing with fewer workers, since they exit before running a seed; can two processes of this test run at once?")
	PacketsMissing = define("packets-missing", Doubt,
		"%v")
	PointsLeftOut = define("points-left-out", Routine,
		"-dst.points: tests with dst.ExpectFailure are left out")
	PointsWithoutCode = define("points-without-code", Doubt,
		"-dst.points cannot list the unreached code of %s: %v")
)
