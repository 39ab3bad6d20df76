package sweep

import "flag"

// What the person who runs the tests can ask for.
var (
	seedSetting  = setting{flag: "dst.seed", env: "DST_SEED"}
	seedsSetting = setting{flag: "dst.seeds", env: "DST_SEEDS"}
	verbose      = setting{flag: "dst.v", env: "DST_V", bare: "1"}
	checking     = setting{flag: "dst.check", env: "DST_CHECK", bare: "1"}
	tracing      = setting{flag: "dst.trace", env: "DST_TRACE"}
	shrinking    = setting{flag: "dst.shrink", env: "DST_SHRINK"}
	mutating     = setting{flag: "dst.mutate", env: "DST_MUTATE", bare: "1"}
	verifying    = setting{flag: "dst.verify", env: "DST_VERIFY", bare: "1"}
	capturing    = setting{flag: "dst.pcap", env: "DST_PCAP"}
	working      = setting{flag: "dst.workers", env: "DST_WORKERS"}
	partition    = setting{flag: "dst.part", env: "DST_PART"}
	recording    = setting{flag: "dst.events", env: "DST_EVENTS"}
	comparing    = setting{flag: "dst.compare", env: "DST_COMPARE"}
	stopping     = setting{flag: "dst.stop", env: "DST_STOP"}
	streaming    = setting{flag: "dst.json", env: "DST_JSON"}
	scheduling   = setting{flag: "dst.schedule", env: "DST_SCHEDULE"}
)

func init() {
	flag.Var(&streaming, "dst.json", "append results to this `file`, as lines of JSON (or DST_JSON)")
	flag.Var(&seedSetting, "dst.seed", "run simulations under this one `seed` (or DST_SEED)")
	flag.Var(&seedsSetting, "dst.seeds", "run simulations under these `seeds`: 100 (the first hundred), 5-900, 1,7,9 (or DST_SEEDS)")
	flag.Var(&verbose, "dst.v", "print a line for each seed; 2 shows the output of hosts as it comes (or DST_V)")
	flag.Var(&tracing, "dst.trace", "keep the trace of each seed in this `directory`, and compare it with one that an earlier process left there (or DST_TRACE)")
	flag.Var(&capturing, "dst.pcap", "write the packets of each seed to a file in this `directory`, for Wireshark and tcpdump (or DST_PCAP)")
	flag.Var(&recording, "dst.events", "write what happens under each seed to this `file`, as lines of JSON (or DST_EVENTS)")
	flag.Var(&comparing, "dst.compare", "say what happens first that did not in the run which -dst.events has written to this `file`: of the same seed, if it is there (or DST_COMPARE)")
	flag.Var(&stopping, "dst.stop", "stop at a breakpoint when so much virtual `time` has passed, under a debugger: 3.239ms (or DST_STOP)")
	flag.Var(&shrinking, "dst.shrink", "make failures of a test smaller for so `long`: 10s by default, 0 leaves them as they are (or DST_SHRINK)")
	flag.Var(&mutating, "dst.mutate", "do not run the test but ask whether it would notice: disks that lie, hosts that forget (or DST_MUTATE)")
	flag.Var(&verifying, "dst.verify", "run the failures that are kept, and as many fresh seeds as it takes to say that they are gone (or DST_VERIFY)")
	flag.Var(&scheduling, "dst.schedule", "choose who runs next in the way of this `name`, whatever the seed says (or DST_SCHEDULE)")
	flag.Var(&working, "dst.workers", "run the seeds of long sweeps in so `many` processes; 0 runs them in the test's own (or DST_WORKERS)")
	flag.Var(&partition, "dst.part", "run this `part` of the seeds that were asked for: 3/8 is the third of eight (or DST_PART)")
	flag.Var(&checking, "dst.check", "run each seed twice and compare the runs step by step (or DST_CHECK)")
}

// testFlag returns the value of the flag -test.name.
func testFlag(name string) string {
	if f := flag.Lookup("test." + name); f != nil {
		return f.Value.String()
	}
	return ""
}
