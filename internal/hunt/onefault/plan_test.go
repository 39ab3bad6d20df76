package onefault

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// stack parses frames such as "Put:7", innermost first. A function whose name starts with "Test" is
// in a test file, one with "dep" in a dependency, and one with "Helper" in a package of test helpers.
func stack(frames string) (list []event.Frame) {
	for word := range strings.FieldsSeq(frames) {
		name, line, _ := strings.Cut(word, ":")
		f := event.Frame{Function: "example.com/latest." + name, File: "/latest/m.go"}
		f.Line, _ = strconv.Atoi(line)
		switch {
		case strings.HasPrefix(name, "Test"):
			f.File = "/latest/m_test.go"
		case strings.HasPrefix(name, "dep"):
			f.Function, f.File = "example.com/dep."+name, "/dep/dep.go"
		case strings.HasPrefix(name, "Helper"):
			f.File = "/latest/internal/dbtest/db.go"
		}
		list = append(list, f)
	}
	return list
}

func TestPlan(t *testing.T) {
	code := NewCode("/latest", "example.com/latest", []Package{{ImportPath: "example.com/latest/internal/dbtest", Dir: "/latest/internal/dbtest"}})
	test := func(cost time.Duration, points ...string) Test {
		clean := new(wire.Aftermath)
		for i, p := range points {
			subject, frames, _ := strings.Cut(p, " ")
			clean.Points = append(clean.Points, wire.Point{Call: uint64(i + 1), Name: point.Name{Op: point.Send, Subject: subject}, Stack: stack(frames)})
		}
		return Test{code, clean, cost}
	}
	var got []string
	for _, target := range Plan([]Test{
		test(time.Minute, "SET dep:1 Put:1 TestSlow:1", "DEL dep:1 Delete:1 TestSlow:2"),
		test(time.Millisecond, "SET dep:1 Put:1 TestFast:1", "SET dep:1 Put:1 TestFast:2", "SET dep:1 Put:1 Batch:1 TestFast:3",
			"FLUSH dep:1 TestFast:4", "FLUSH dep:1 Helper:1 TestFast:5", "GET dep:1 TestCallback:1 Each:1 TestFast:6", "POST"),
	}) {
		got = append(got, fmt.Sprintf("%d/%d %v", target.Test, target.Call, target.First))
	}
	// Test code makes calls 4 to 6. The third has a new chain, but the line and the name of the first.
	want := []string{"1/1 true", "1/7 true", "0/2 true", "1/3 true", "0/1 false", "1/2 false"}
	if !slices.Equal(got, want) {
		t.Errorf("got the order %q, want %q", got, want)
	}
}

func TestFork(t *testing.T) {
	for _, tc := range []struct{ failing, creating, want string }{
		{"openFile:1 openIndex:5 Open:9", "openFile:1 lock:2 Open:3", "Open"},
		{"write:1 get:5 wrapper:1 Do:9", "dial:1 get:3 Do:9", "get"},
		{"write:1 Do:9", "dial:1 Do:9", "Do"},
	} {
		failing := stack(tc.failing)
		if got := ownName(failing[fork(failing, stack(tc.creating))]); got != tc.want {
			t.Errorf("%s and %s part in %s, want %s", tc.failing, tc.creating, got, tc.want)
		}
	}
}
