package life

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the manual's table")

var (
	succeeds = []Ending{{Cause: Exited}, {Cause: Returned}}
	errs     = []Ending{{Cause: Returned, Err: errors.New("failed")}}
	exits    = []Ending{{Cause: Exited, Code: 1}, {Cause: Exited, Code: 134, Signal: syscall.SIGABRT}}
	panics   = []Ending{{Cause: Panicked, Code: 2}}
	signaled = []Ending{{Cause: Signaled, Code: 143, Signal: syscall.SIGTERM}}
	crashed  = []Ending{{Cause: Crashed}}
	overdue  = []Ending{{Cause: Overdue}}
	killed   = []Ending{{Cause: PowerLost}, {Cause: Overdue}, {Cause: Replaced}}
	canceled = []Ending{{Cause: Returned, Err: context.Canceled}}
)

type when = []Circumstances

// A rule is a row of the manual's table. It holds for each of its endings, in each of its
// circumstances.
type rule struct {
	text    string // "" leaves the rule out of the manual
	endings []Ending
	when    when
	want    Verdict
}

var rules = []rule{
	{"ends abnormally with an excuse", slices.Concat(errs, exits, succeeds),
		when{
			{Needed: true, Troubled: true}, {Needed: true, Troubled: true, Main: Function}, {Needed: true, BadDisk: true, Task: Exiting},
			{Needed: true, Troubled: true, UnderChaos: true, Looping: true, Task: Awaited},
		}, Verdict{Host: Restart, Seed: Excused}},
	{"exits abnormally without an excuse", exits,
		when{{}, {Main: Function}, {Main: NoMain}, {UnderChaos: true, Target: true}, {Late: true}, {Initializing: true}, {Policy: Always, Looping: true}},
		Verdict{Seed: Unexpected}},
	{"returns an error from main without an excuse, or panics", slices.Concat(errs, panics),
		when{{Main: Function}, {Asked: Signal}, {UnderChaos: true, Target: true}, {Policy: Always}, {Starting: true}, {Late: true}}, Verdict{Seed: Fails}},
	{"is killed by a fault, or is stopped in a test without the check `Stops`", slices.Concat(succeeds, errs, exits, signaled, crashed, killed),
		when{{Asked: Stop}, {Asked: Stop, Policy: Always}, {Asked: Stop, Task: Exiting}}, Verdict{}},
	{"ends successfully, unless it is a server during a workload or Chaos", succeeds,
		when{{}, {Troubled: true, Task: Awaited}, {Needed: true, Asked: Signal}, {Needed: true, Policy: Never}}, Verdict{Host: Done}},

	// Servers that end successfully.
	{"", succeeds, when{{Needed: true}, {Initializing: true}}, Verdict{Host: Done, Seed: Unexpected}},

	// Stops and signals.
	{"", slices.Concat(succeeds, errs, exits), when{{Asked: Stop, FailedStop: true}, {Asked: Stop, FailedStop: true, Policy: Always}}, Verdict{Seed: Unexpected}},
	{"", exits, when{{Asked: Signal, FailedStop: true}}, Verdict{Seed: Unexpected}},
	{"", overdue, when{{Asked: Stop, FailedStop: true}}, Verdict{Seed: Fails}},
	{"", slices.Concat(errs, exits, overdue), when{{Asked: Stop, FailedStop: true, Troubled: true}, {Asked: Stop, FailedStop: true, BadDisk: true}}, Verdict{Seed: Excused}},
	{"", slices.Concat(exits, signaled, canceled), when{{Asked: Signal}, {Asked: Signal, Troubled: true, UnderChaos: true, Task: Awaited}}, Verdict{}},
	{"", slices.Concat(crashed, killed), when{{}, {Target: true, BadDisk: true}, {Task: Awaited}}, Verdict{}},
	{"", signaled, when{{Target: true}}, Verdict{Host: Restart}},
	{"", canceled, when{{Late: true}}, Verdict{}},
	{"", canceled, when{{}}, Verdict{Seed: Fails}},

	// Panics.
	{"", panics, when{{Troubled: true}, {Asked: Stop}, {Troubled: true, Starting: true, Main: NoMain}}, Verdict{Seed: Fails}},
	{"", panics, when{{Troubled: true, Starting: true}, {BadDisk: true}}, Verdict{Host: Restart, Seed: Excused}},
	{"", []Ending{{Cause: Panicked, Code: 2, RuntimeError: true}}, when{{}, {BadDisk: true}, {Troubled: true, Starting: true}}, Verdict{Seed: Fails}},
	{"", panics, when{{AllowPanics: true}, {AllowPanics: true, Main: NoMain, Task: Exiting}}, Verdict{}},
	{"", panics, when{{AllowPanics: true, Target: true}, {AllowPanics: true, Troubled: true}}, Verdict{Host: Restart}},

	// Policies.
	{"", slices.Concat(succeeds, crashed, signaled), when{{Policy: Always}, {Policy: Always, Looping: true, Needed: true}}, Verdict{Host: Restart}},
	{"", exits, when{{Policy: Always, Troubled: true, Looping: true}}, Verdict{Host: Restart, Seed: Excused}},
	{"", killed, when{{Policy: Always}}, Verdict{}},
	{"", exits, when{{Policy: Always}, {Policy: Always, Main: Function}}, Verdict{Host: Restart}},
	{"", exits, when{{Policy: Never}, {Policy: Never, Main: Function, Troubled: true, Target: true}}, Verdict{Host: Done, Seed: Unexpected}},
	{"", slices.Concat(errs, exits, panics), when{{Policy: Never, BadDisk: true}}, Verdict{Host: Done, Seed: Excused}},

	// Tasks.
	{"", exits, when{{Task: Awaited}, {Main: Function, Task: Exiting}, {Main: NoMain, Task: Background}, {Main: NoMain, Initializing: true, Task: Unstarted}},
		Verdict{Seed: Unexpected, Skipped: true}},
	{"", exits, when{{Task: Exiting, Troubled: true, UnderChaos: true}, {Task: Awaited, Troubled: true}}, Verdict{Host: Restart, Seed: Unexpected, Skipped: true}},
	{"", succeeds, when{{Task: Unstarted}}, Verdict{Host: Done, Seed: Unexpected, Skipped: true}},
}

func TestJudge(t *testing.T) {
	for _, r := range rules {
		for _, e := range r.endings {
			for _, c := range r.when {
				if got := Judge(e, c); got != r.want {
					t.Errorf("%s: Judge(%+v, %+v) = %+v, want %+v", r.text, e, c, got, r.want)
				}
			}
		}
	}
}

func TestManualHasTheRules(t *testing.T) {
	const page, header = "../../../docs/checks.md", "| the process | the host | the seed |\n|---|---|---|\n"
	var table strings.Builder
	for _, r := range rules {
		host := [...]string{Down: "stays down", Done: "is done", Restart: "restarts"}[r.want.Host]
		seed := [...]string{Continues: "continues", Excused: "continues", Unexpected: "fails, unless the test calls `Host.Err` before the next boot", Fails: "fails"}[r.want.Seed]
		if r.text != "" {
			fmt.Fprintf(&table, "| %s | %s | %s |\n", r.text, host, seed)
		}
	}
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(strings.ReplaceAll(string(data), "\r\n", "\n"), header)
	got, after, found := strings.Cut(rest, "\n\n")
	switch {
	case !found:
		t.Fatalf("expected a table in %s that starts with\n%s", page, header)
	case *update:
		if err := os.WriteFile(page, []byte(before+header+table.String()+"\n"+after), 0o666); err != nil {
			t.Fatal(err)
		}
	case got+"\n" != table.String():
		t.Errorf("expected these rows in %s; run this test with -update:\n%s", page, &table)
	}
}
