package dialect

// A Flag describes a command-line flag, for dst help and for docs/flags.md.
type Flag struct {
	Name    string
	Example string // a value, or "" if the flag is usually given without one
	Usage   string // as in package flag, back quotes mark the name of a required value
}

// TestFlags are the flags of a test binary, without their prefix "dst.". The most common come first.
var TestFlags = []Flag{
	{"seed", "42", "run only this `seed`; hexadecimal after 0x"},
	{"seeds", "1000", "run these `seeds`: a count, a range (5-900), a list (1,7,9), or kept for only the saved failures"},
	{"budget", "10m", "spend this `CPU time` on each test's seeds and diagnoses"},
	{"verify", "", "confirm a fix with the saved failures and enough fresh seeds"},
	{"known", "REGEXP", "set aside the seeds whose failures all match this `regexp`"},
	{"avoid", "FAULTS", "leave out these `faults`, such as 'disk-error at /data/*.idx'"},
	{"v", "", "with -v, print each seed's fingerprint, steps, virtual time and verdict; -dst.v=2 adds the output of hosts"},
	{"time", "10m", "run each test's seeds for this `duration` of real time"},
	{"from", "new", "count seeds from this `seed`; new is one that no earlier run had"},
	{"race", "25%", "spend this `share` of -dst.budget on a build with the race detector"},
	{"calibrate", "", "write the calibration file of package autocall, in place of a sweep"},
	{"points", "", "report uncalled methods, points without a fault, unnoticed errors and, with -cover, unreached code"},
	{"mutate", "", "report whether the test detects planted faults, such as an fsync that does nothing"},
	{"profile", "lines", "use this `profile` of Chaos for every seed"},
	{"schedule", "pos", "use this scheduling `strategy` for every seed"},
	{"stalls", "", "stall goroutines as a busy machine does; -dst.stalls=200ms sets the bound, and 0 disables all stalls"},
	{"shrink", "1m", "limit the diagnosis of each test's failures to this `duration`; 0 disables it"},
	{"notices", "LIST", "make notices fail or hide them, by a `list` such as all=fail,shard=hide; see dst help notices"},
	{"workers", "4", "use this `number` of processes, by default one for each core; 0 uses only the test process"},
	{"part", "3/8", "run one `shard` of the seeds, here the third of eight"},
	{"json", "FILE", "append results to this `file`, for dst report; - prints them"},
	{"diagnose", "GLOB", "run no seeds, and diagnose the failures in these `files` of results; colons separate patterns"},
	{"check", "", "run each seed twice, and compare the runs"},
	{"trace", "DIR", "write each seed's trace to this `directory`, or compare it with the trace there"},
	{"events", "FILE", "write each seed's events to this `file`"},
	{"compare", "FILE", "print the first difference from the events in this `file`"},
	{"stop", "3.239ms", "break into the debugger at this virtual `time`"},
	{"pcap", "DIR", "write each seed's packets to this `directory`, for Wireshark"},
}

// TestSettings has the names of the [TestFlags].
var TestSettings = names(TestFlags)

func names(flags []Flag) []string {
	var list []string
	for _, f := range flags {
		list = append(list, f.Name)
	}
	return list
}
