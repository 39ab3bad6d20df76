package notice

// Endings and the ready-made checks.
var (
	ExitOnBadDisk = define("exit-on-bad-disk", Doubt,
		"%v kept stopping on damaged files or a failing disk, so its recovery was not checked")
	LeakNotRepeated = define("leak-not-repeated", Doubt,
		"NoLeaks did not check whether %v leaks, since it could not repeat %s")
)

// Tests that check little.
var (
	OperationNeverSucceeds = define("operation-never-succeeds", Doubt,
		"operation %q never succeeded in %d seeds (-v -dst.v=2 shows its errors)")
	MethodsNeverSucceed = define("methods-never-succeed", Doubt,
		"%d of %s never succeeded in %d seeds, so little of their code was tested: %s; add arguments that work to API.Examples, and calibrate again")
	WorkloadFails = define("workload-fails", Doubt,
		"in %d of %s, 90%% or more of the operations of Host.Clients on %v failed, or they failed for over three quarters of the time, so the test checked little; "+
			"-v -dst.v=2 shows their errors; if the service is slow to recover from faults, raise the Until of the workload and of Chaos")
	OracleUnchecked = define("oracle-unchecked", Doubt,
		"the oracle at %s checked nothing in %d seeds: %s")
	OracleWaitCutShort = define("oracle-wait-cut-short", Doubt,
		"hosts that poll cut the wait for repeated effects short; if the service may repeat an effect much later, sleep for %v after the workload")
	ExperimentLeftOut = define("experiment-left-out", Doubt,
		"%s skipped %s to save time, and no seed ran it; to run it, add a seed such as 1, 6 or 11")
	NoFaults = define("no-faults", Doubt,
		"Chaos injected no fault in %d seeds; it returns at once, so keep the workload running or call Faults.Wait")
	ProfileRuledOut = define("profile-ruled-out", Doubt,
		"the profile %q had no effect, since %s")
	Starved = define("starved", Routine,
		"these took effect in few of the seeds that could have them:%s\nFor a fault, keep the workload running until Chaos ends, raise MaxFaults if it is set, or narrow Kinds. FullDisks needs writes that fill a new block of 4 KiB. Faults of zones must fit Down, and a custom one may need a host that calls FaultApplies. For an operation, check its errors and its weight.")
	ProbesUnknown = define("probes-unknown", Doubt,
		"dst cannot see %s: %v")
	RealDisk = define("real-disk", Doubt,
		"C code on %v used the real disk, which all seeds share, while Go used the simulated one, so faults did not reach its files; %s")
	NotSimulated = define("not-simulated", Hint,
		"not simulated: %v: %s: %s%s")
)

// Package cluster.
var (
	NodeRevived = define("node-revived", Doubt,
		"a node may give up after a disk error, so it was restarted, and its own recovery from that error is not checked")
	NoFailover = define("no-failover", Doubt,
		"the cluster does not fail over from one node, which counts as a fixed leader, so failover is not checked; Chaos.Degraded requires it")
	WorkloadUndecided = define("workload-undecided", Doubt,
		"a check reached no verdict, so part of the run is not judged")
	S3Unsupported = define("store-unsupported", Doubt,
		"%s does not implement a feature of S3, and responded with status 501")
	NoSnapshotReads = define("no-snapshot-reads", Doubt,
		"lists of earlier revisions fail, so snapshot reads are not checked; if the store has none, return oracle.NotDone")
)

// Known, expected and saved failures.
var (
	KnownFailures = define("known-failures", Routine,
		"%d of %s passed, and %d had a known failure%s")
	AvoidedFaults = define("avoided-faults", Routine,
		"the seeds left out these faults: %s")
	KnownInInput = define("known-in-input", Routine,
		"%s had a known failure%s: %s")
	UnexpectedFailure = define("unexpected-failure", Doubt,
		"in seed %d, another failure followed the expected one: %s")
	SavedLost = define("saved-lost", Doubt,
		"%s; %s")
	SavedUnclaimed = define("saved-unclaimed", Doubt,
		"%s: no test ran the saved failures in %s; %s")
	VerifySkipped = define("verify-skipped", Doubt,
		"-dst.verify has no conclusion, since %s")
)

// Sweeps.
var (
	SeedsMoved = define("seeds-moved", Routine,
		"seeds start at %d (%s)")
	RaceSeeds = define("race-seeds", Routine,
		"%d of %s ran with the race detector; it misses most races between goroutines that do I/O and never overlap, so also run go test -race")
	NotRepeated = define("not-repeated", Doubt,
		"-dst.diagnose: seed %d did not have its shard's failure here, so it has no diagnosis; run it with the same code as the shards (this is %v)")
	Shard = define("shard", Routine,
		"seeds %s, shard %d of %d (%s): %s\nThe other seeds run only if the other shards run the same tests. If they do not, set DST_PART=1/1.")
	DoubtfulSetting = define("doubtful-setting", Doubt,
		"%s")
	NoSeeds = define("no-seeds", Routine,
		"tests with no seeds to run and no saved failures were skipped")
	SeedsSkipped = define("seeds-skipped", Doubt,
		"%s, so the test is skipped")
	SeedCutOff = define("seed-cut-off", Doubt,
		"%s\nto run it to its end: %s -dst.seed=%d")
	CostlySeed = define("costly-seed", Doubt,
		"seed %d passed, but took %d steps, %d times the median (-dst.seed=%[1]d -v -dst.v=2 shows its log)")
	PointsWithoutCode = define("points-without-code", Doubt,
		"-dst.points cannot list the unreached code of %s: %v")
)
