package notice

// Endings and the ready-made checks.
var (
	StillComputing = define("still-computing", Doubt,
		"a goroutine was still computing without blocking when the body returned or its process ended, so it may loop without end")
	ExitOnBadDisk = define("exit-on-bad-disk", Doubt,
		"%v kept stopping on damaged files or a failing disk, so its recovery was not checked")
	LeakNotRepeated = define("leak-not-repeated", Doubt,
		"NoLeaks did not check whether %v leaks, since it could not repeat %s")
)
