package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/cmdtest"
)

func TestSummarize(t *testing.T) {
	rules, err := readSkips(fstest.MapFS{skipsFile: {Data: []byte("# A comment.\n\n* TestChild why\n./sched TestSlow/cgo* why not\n./simfs TestElsewhere why\n")}})
	if err != nil {
		t.Fatal(err)
	}
	out := func(test, text string) event { return event{Action: "output", Test: test, Output: text + "\n"} }
	end := func(action, test string) event { return event{Action: action, Test: test} }
	passes := func(events ...event) []event { return append(events, out("", "ok sched"), end("pass", "")) }
	for _, c := range []struct {
		name            string
		events          []event
		printed, failed string
	}{
		{"pass", passes(out("TestA", "noise"), end("pass", "TestA")), "ok sched\n", ""},
		{"listed skips", passes(end("skip", "TestChild"), end("skip", "TestSlow/cgo-pie/seed=1")), "ok sched\n", ""},
		{"new skip", passes(out("TestA", "no redis"), end("skip", "TestA")), "no redis\nok sched\n", "./sched TestA skipped"},
		{"parent of a listed skip", passes(end("skip", "TestSlow")), "ok sched\n", "./sched TestSlow skipped"},
		{"listed for another package", passes(end("skip", "TestElsewhere")), "ok sched\n", "./sched TestElsewhere skipped"},
		{"missing tool", passes(event{Action: "attr", Test: "TestScript", Key: cmdtest.MissingAttr, Value: "postgres"}), "ok sched\n", "for lack of postgres"},
		{"other attribute", passes(event{Action: "attr", Test: "TestA", Key: "seed", Value: "1"}), "ok sched\n", ""},
		{"failure", []event{out("TestA", "noise"), end("pass", "TestA"), out("TestB", "wrong"), end("fail", "TestB"), out("", "FAIL"), end("fail", "")}, "wrong\nFAIL\n", "./sched failed"},
		{"timeout", []event{out("TestA", "panic: test timed out"), end("fail", "")}, "panic: test timed out\n", "./sched failed"},
		{"build error", []event{{Action: "build-output", Output: "a.go:1: wrong\n"}, end("fail", "")}, "a.go:1: wrong\n", "./sched failed"},
		{"no tests", []event{end("skip", "")}, "", "found no package"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var input, printed strings.Builder
			for _, e := range c.events {
				e.Package = gocmd.Module + "/sched"
				if err := json.NewEncoder(&input).Encode(e); err != nil {
					t.Fatal(err)
				}
			}
			err := summarize(&printed, strings.NewReader(input.String()), rules)
			if (err != nil) != (c.failed != "") || err != nil && !strings.Contains(err.Error(), c.failed) {
				t.Errorf("got the error %v, want %q", err, c.failed)
			}
			if printed.String() != c.printed {
				t.Errorf("printed %q, want %q", &printed, c.printed)
			}
		})
	}
}

func TestSkipNeedsReason(t *testing.T) {
	if _, err := readSkips(fstest.MapFS{skipsFile: {Data: []byte("./sched TestA\n")}}); err == nil {
		t.Error("a line without a reason is accepted")
	}
}

// Package testscript decides [exec:…] by itself, so only a skip tells CI that the program is missing.
func TestScriptsSkipWithoutPrograms(t *testing.T) {
	var scripts []string
	for _, dirs := range []string{"*/*", "*/*/*"} {
		found, _ := filepath.Glob("../../../" + dirs + "/" + scriptDir + "/*") // the pattern is valid
		scripts = append(scripts, found...)
	}
	if len(scripts) == 0 {
		t.Fatal("found no scripts")
	}
	conditional := regexp.MustCompile(`(?m)^(?:\[\S+\] )*\[!?exec:\S+\] (?:\[\S+\] )*(\S+).*`)
	for _, name := range scripts {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range conditional.FindAllStringSubmatch(string(data), -1) {
			if m[1] != "skip" {
				t.Errorf("%s: expected [!exec:PROGRAM] skip, found %s", name, m[0])
			}
		}
	}
}
