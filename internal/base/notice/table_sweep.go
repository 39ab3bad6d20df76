package notice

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
