package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestHuntOptions(t *testing.T) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "DST_") {
			t.Setenv(name, "")
		}
	}
	const quiet = "notices []"
	for _, tt := range []struct{ env, args, want string }{
		{"", "", "seeds 1-100, time 5m0s, default true, budget false, replay false, stalls {0s false}, args [], " + quiet},
		{"", "./p -dst.seeds=5-9,20 -dst.time 1m", "seeds 5-9,20-20, time 1m0s, default false, budget false"},
		{"", "-seeds 7 -dst.seeds 8", "seeds 1-8,"},
		{"", "-seeds 1_000", "seeds 1-1000,"},
		{"", "-seed 010", "seeds 8-8,"},
		{"", "-dst.stalls ./p", "stalls {50ms true}"},
		{"", "-dst.stalls 1s ./p", "stalls {1s true}"},
		{"", "./p -part 1/2", "write -dst.part"},
		{"", "-stalls 1s ./p", "stalls {1s true}"},
		{"", "./p -part x -from y -args -seed 3", "args [-part x -from y -seed 3]"},
		{"", "-from 101 -seeds 10 -part 2/3 ./p", "seeds 105-107,"},
		{"", "./p -seeds 2 -dst.part=3/3", "it has none"},
		{"DST_SEEDS=7", "", "seeds 1-7, time 5m0s, default false"},
		{"DST_SEEDS=7 DST_SEED=3", "-seeds 9", "seeds 1-9,"},
		{"DST_TIME=1m", "", "time 1m0s, default false, budget true"},
		{"DST_SEED=3", "", "seeds 3-3, time 5m0s, default true, budget false, replay true"},
		{"DST_PART=2/4", "", "seeds 26-50,"},
		{"DST_PART=2/4 DST_FROM=new DST_SEEDS=9", "-seed 3", "seeds 3-3,"},
		{"CI_NODE_INDEX=2 CI_NODE_TOTAL=4", "", "seeds 1-100,"},
		{"CI_NODE_INDEX=2 CI_NODE_TOTAL=4 DST_PARTS=4", "", "seeds 26-50,"},
		{"DST_PART=2/4", "-faults", "a share of the fault points"},

		{"DST_SEED=3", "", "DST_SEED selects a single run"},
		{"DST_SEED=3", "-from 50", "seeds 50-149,"},
		{"DST_SEED=3", "-time 5s", "DST_SEED is ignored"},
		{"DST_SEED=3", "-json", "DST_SEED is ignored"},
		{"DST_SEED=3", "-baseline=f", "replay false"},
		{"DST_SEEDS=kept", "", "DST_SEEDS is ignored"},
		{"DST_STALLS=1s", "-faults", "stalls {0s true}, args [], notices [DST_STALLS is ignored"},
		{"DST_PCAP=dir", "", "DST_PCAP is ignored"},
		{"DST_PCAP=dir", "-seed 1", quiet},
		{"DST_SEDS=5", "", "did you mean DST_SEEDS?"},
		{"DST_HOST=h", "-env DST_HOST", quiet},

		{"", "-seeds 0", `invalid value "0" for flag -seeds: expected at least 1 seed`},
		{"", "./p -args -test.run=TestA", "use -run"},
		{"", "./p -args -test.run TestA", "use -run"},
		{"", "-seeds=", `invalid value "" for flag -seeds`},
		{"", "-seeds kept", "a hunt has no saved failures"},
		{"", "-dst.time=0", "flag -dst.time: expected a duration above 0"},
		{"", "-part 4/3", "flag -part: expected a shard"},
		{"", "-from 5 -seeds 1-9", "needs a count of seeds"},
		{"", "-faults -from new", "do not apply"},
		{"", "-dst.seed 1 -json", "cannot be used with -json"},
		{"DST_SEEDS=lots", "", `invalid value "lots" for DST_SEEDS`},
		{"DST_SCHEDULE=none", "", `invalid value "none" for DST_SCHEDULE`},
	} {
		t.Run(tt.env+" "+tt.args, func(t *testing.T) {
			for _, v := range strings.Fields(tt.env) {
				name, value, _ := strings.Cut(v, "=")
				t.Setenv(name, value)
			}
			var o huntOptions
			err := o.parse(strings.Fields(tt.args))
			got := fmt.Sprintf("seeds %v, time %v, default %t, budget %t, replay %t, stalls {%v %t}, args %v, notices %v",
				o.Seeds, o.Time, o.Default, o.Budget, o.replay, o.Stalls.Max, o.Stalls.Set, o.Args, o.Notices)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, tt.want) {
				t.Errorf("got %s\nwant %s", got, tt.want)
			}
		})
	}
}
