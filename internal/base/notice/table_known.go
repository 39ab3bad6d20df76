package notice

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
