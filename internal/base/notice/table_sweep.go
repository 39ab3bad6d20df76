package notice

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
