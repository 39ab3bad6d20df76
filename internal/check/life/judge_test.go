package life

import (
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
	killed   = []Ending{{Cause: PowerLost}, {Cause: Overdue}, {Cause: Replaced}}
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
	{"is ended by `Crash` or `PowerLoss`", slices.Concat(crashed, killed), when{{}, {Chaos: Target, Exposure: BadDisk}, {Task: Awaited}}, Verdict{}},
	{"ends after `Stop` or the SIGTERM of Chaos, other than by a panic", slices.Concat(succeeds, errs, exits, signaled, killed),
		when{{Asked: Stop}, {Asked: Stop, Policy: Always}, {Asked: Stop, Task: Exiting}}, Verdict{}},
	{"has a runtime error or a fatal error", []Ending{{Cause: Panicked, Code: 2, RuntimeError: true}},
		when{{}, {Exposure: BadDisk}, {Exposure: BadDisk, Asked: Stop}}, Verdict{Seed: Fails}},
	{"fails in another way while a [disk fault excuses it](disks.md#stopping-on-a-disk-error)", slices.Concat(errs, exits, panics),
		when{{Exposure: BadDisk}, {Main: Function, Exposure: BadDisk, Chaos: Ended, Task: Exiting}}, Verdict{Host: Restart}},
	{"panics, or is a function that returns an error", slices.Concat(errs, panics),
		when{{Main: Function}, {Asked: Signal}, {Exposure: Fault, Chaos: Target}, {Policy: Always}}, Verdict{Seed: Fails}},
	{"exits while it initializes its packages, in a healthy world", slices.Concat(succeeds, exits),
		when{{Starting: true}, {Starting: true, Main: Function}}, Verdict{Seed: Unexpected}},
	{"is a server, and ends successfully while still needed: during a workload, while Chaos targets it, or while it restarts after Chaos", succeeds,
		when{{Serving: true}, {Serving: true, Main: Function, Chaos: Target, Exposure: Fault}}, Verdict{Host: Done, Seed: Noticed}},
	{"returns nil, or exits with status 0", succeeds,
		when{{}, {Exposure: Fault, Task: Awaited}, {Serving: true, Asked: Signal}, {Serving: true, Policy: Never}}, Verdict{Host: Done}},
	{"is ended by `Signal`, or exits within 30 s of SIGTERM, SIGINT or SIGQUIT", slices.Concat(exits, signaled),
		when{{Asked: Signal}, {Asked: Signal, Exposure: Fault, Chaos: Ended, Task: Awaited}}, Verdict{}},
	{"is a function that calls `os.Exit` in a test without `Chaos`, unless its last fault was [over 30 minutes ago](#restarts)", exits,
		when{{Main: Function}, {Main: Function, Exposure: Fault, Task: Background}}, Verdict{Seed: Noticed}},
	{"exits with a nonzero status soon after a fault or another host's recovery, and does not do so in a [rerun without faults](#restarts)", exits,
		when{
			{Exposure: Fault}, {Exposure: Hiccup, Chaos: Target, Looping: true}, {Exposure: Recovery, Chaos: Ended, Looping: true}, {Exposure: Fault, Starting: true},
			{Main: Function, Exposure: Fault, Chaos: Bystander, Task: Awaited},
		}, Verdict{Host: Restart, Seed: Noticed}},
	{"exits with a nonzero status in a healthy world", exits,
		when{
			{}, {Chaos: Target}, {Main: Function, Chaos: Ended}, {Main: Function, Expired: true},
			{Policy: Always, Looping: true}, {Exposure: Hiccup, Chaos: Ended, Looping: true},
		}, Verdict{Seed: Unexpected}},

	// Policies.
	{"", slices.Concat(succeeds, crashed, signaled), when{{Policy: Always}, {Policy: Always, Looping: true}}, Verdict{Host: Restart}},
	{"", exits, when{{Policy: Always, Exposure: Fault, Looping: true}}, Verdict{Host: Restart}},
	{"", killed, when{{Policy: Always}}, Verdict{}},
	{"", exits, when{{Policy: Always}, {Policy: Always, Main: Function}}, Verdict{Host: Restart, Seed: Noticed}},
	{"", exits, when{{Policy: Never}, {Policy: Never, Main: Function, Exposure: Fault, Chaos: Target}}, Verdict{Host: Done, Seed: Unexpected}},
	{"", slices.Concat(errs, exits, panics), when{{Policy: Never, Exposure: BadDisk}}, Verdict{Host: Done}},

	// A ready-made server that exits with status 0 on a disk error.
	{"", succeeds, when{{ZeroIsFailure: true, Exposure: BadDisk, Serving: true}, {ZeroIsFailure: true, Exposure: Fault}}, Verdict{Host: Restart}},
	{"", succeeds, when{{ZeroIsFailure: true, Asked: Signal}, {ZeroIsFailure: true, Policy: Never}}, Verdict{Host: Done}},
	{"", succeeds, when{{ZeroIsFailure: true, Asked: Stop}}, Verdict{}},
	{"", succeeds, when{{Exposure: BadDisk, Serving: true}}, Verdict{Host: Done, Seed: Noticed}},

	// Panics and signals.
	{"", panics, when{{Asked: Stop}}, Verdict{Seed: Fails}},
	{"", panics, when{{AllowPanics: true}, {AllowPanics: true, Main: NoMain, Task: Exiting}}, Verdict{}},
	{"", panics, when{{AllowPanics: true, Chaos: Target}, {AllowPanics: true, Exposure: Fault}}, Verdict{Host: Restart}},
	{"", signaled, when{{Chaos: Target}}, Verdict{Host: Restart}},

	// Tasks.
	{"", exits, when{{Task: Awaited}, {Main: Function, Task: Exiting}, {Main: NoMain, Task: Background}, {Main: NoMain, Starting: true, Task: Unstarted}},
		Verdict{Seed: Unexpected, Skipped: true}},
	{"", exits, when{{Task: Exiting, Exposure: Fault, Chaos: Target}, {Task: Awaited, Exposure: Fault}}, Verdict{Host: Restart, Seed: Unexpected, Skipped: true}},
	{"", succeeds, when{{Task: Unstarted}}, Verdict{Host: Done, Seed: Unexpected, Skipped: true}},

	// After the body has returned.
	{"", exits, when{{Late: true}, {Late: true, Task: Exiting}}, Verdict{Seed: Noticed}},
	{"", exits, when{{Late: true, Exposure: Fault}, {Late: true, Main: Function}}, Verdict{}},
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
	const page, header = "../../../docs/processes.md", "| the process | the host | the seed |\n|---|---|---|\n"
	var table strings.Builder
	for _, r := range rules {
		host := [...]string{Down: "stays down", Done: "is done", Restart: "restarts"}[r.want.Host]
		seed := [...]string{Continues: "continues", Noticed: "continues, with a notice", Unexpected: "fails, unless the test calls `Err`", Fails: "fails"}[r.want.Seed]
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
