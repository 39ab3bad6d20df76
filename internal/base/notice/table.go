package notice

// Endings and the ready-made checks.
var (
	ExitOnBadDisk = define("exit-on-bad-disk", Doubt,
		"%v kept stopping on damaged files or a failing disk, so its recovery was not checked")
	LeakNotRepeated = define("leak-not-repeated", Doubt,
		"NoLeaks did not check whether %v leaks, since it could not repeat %s")
)
