package notice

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
