//go:build !dst

// In a simulation build the package links only into tests that its overlay has prepared.

package inhost

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

func TestReason(t *testing.T) {
	library, user, other := event.Frame{File: "/assert/assert.go", Line: 3}, event.Frame{File: "/m/a_test.go", Line: 9}, event.Frame{File: "/m/b/a_test.go", Line: 9}
	for _, tt := range []struct {
		log          []logEntry
		want, former string
	}{
		{[]logEntry{{user, "want 2\ngot 1\n"}, {other, "logged\n"}}, "a_test.go:9: want 2 got 1", ""},
		{[]logEntry{{other, "logged\n"}}, "a_test.go:9: failed without a message", ""},
		{[]logEntry{{user, "\n    \tError Trace:\t/m/a_test.go:9\n    \tError:      \tNot equal: \n"}}, "a_test.go:9: Not equal:", ""},
		{[]logEntry{{library, "\n    Expected\n        1\n"}}, "a_test.go:9: Expected 1", "assert.go:3: "},
	} {
		c := testCase{log: tt.log, failedAt: []event.Frame{library, user}}
		if got, former := c.reason("/m"); got.Message != tt.want || cmp.Or(former, new(event.Failure)).Message != tt.former {
			t.Errorf("%+v: got %q and %+v, want %q and %q", tt.log, got.Message, former, tt.want, tt.former)
		}
	}
}

func TestQuote(t *testing.T) {
	testify := func(lines ...string) string {
		return "\n\tError Trace:\t/m/a_test.go:9\n\t            \t/m/b_test.go:3\n\tError:      \t" + strings.Join(lines, "\n\t            \t") + "\n\tTest:       \tTestA\n"
	}
	long := strings.Repeat("x", 2*maxQuote)
	for _, tt := range []struct{ message, want string }{
		{testify("Not equal: ", "expected: 1", "actual  : 2", "", "Diff:", "-1", "+2") + "\tMessages:   \trow 7\n", `Not equal: expected: 1 actual : 2; Messages: row 7`},
		{testify("Not equal: ", "expected: "+long, "actual  : "+long, "", "Diff:", " same", "-a", "+b"), `Not equal: same -a \+b`},
		{testify("Not equal: ", "expected: "+long, "actual  : y"+long), `Not equal: expected: x+… actual : yx+…`},
		{testify(long) + "\tMessages:   \t" + long, `x+…; Messages: x+…`},
		{"mismatch (-want +got):\n" + strings.Repeat("  same,\n", 200) + "- a\n+ b\n", `mismatch \(-want \+got\): - a \+ b`},
		{"\nerror:\n  values are not equal\ngot:\n  int(1)\nstack:\n  /m/a_test.go:9\n", `error: values are not equal got: int\(1\)`},
		{"FATAL\tno database\nm.TestMain\n\t/m/a_test.go:9\n", `FATAL no database`},
		{"FATAL\tno database\nm.TestMain\n\t/my dir/a_test.go:9\n", `FATAL no database`},
		{strings.Repeat("é\n", 9999), `(é ?)+… é`},
		{"migration failed:\n" + strings.Repeat("SELECT 1;\n", 99) + "(details: no such table)", `migration failed: .*… \(details: no such table\)`},
	} {
		if got := quote(tt.message); !regexp.MustCompile("^"+tt.want+"$").MatchString(got) || len(got) > maxQuote+maxRemark+20 {
			t.Errorf("of %.200q\ngot  %s\nwant %s", tt.message, got, tt.want)
		}
	}
}

func TestExitReason(t *testing.T) {
	for _, tt := range []struct{ output, want string }{
		{"panic: send on closed channel\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x1\nexample.com/m.(*Queue).Put(...)\n\t/src/m/queue.go:21 +0x2\n",
			"queue.go:21: panic: send on closed channel"},
		{"fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [chan receive]:\nmain.main()\n\t/tmp/_testmain.go:132 +0x1\n\ngoroutine 7 [chan receive]:\nexample.com/m.TestA(0x1)\n\t/m/a_test.go:8 +0x2\n",
			"a_test.go:8: fatal error: all goroutines are asleep - deadlock!"},
		{"=== RUN   TestA\n--- PASS: TestA (0.00s)\nPASS\ngoleak: found unexpected goroutines:\n[…]\n", "after the tests: goleak: found unexpected goroutines:"},
		{"panic: boom\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/my go/src/runtime/panic.go:860 +0x1\nsort.Slice(...)\n\t/my go/src/sort/slice.go:9\nexample.com/m.F()\n\t/my dir/f.go:21 +0x2\n",
			"f.go:21: panic: boom"},
		{"=== RUN   TestA\n", "the tests ended with exit status 3"},
	} {
		if got := exitReason(tt.output, errors.New("exit status 3")).Message; got != tt.want {
			t.Errorf("of\n%s\ngot  %q\nwant %q", tt.output, got, tt.want)
		}
	}
}

func TestBlameParallelSubtests(t *testing.T) {
	var l caseLog
	for _, name := range []string{"TestA", "TestA/x", "TestA/x/1", "TestA/x/10"} {
		l.start(name)
	}
	if got := l.innermost().Name; got != "TestA/x" {
		t.Errorf("got %s, want the parent of the two running subtests", got)
	}
	l.end("TestA/x/1", false, false, 0)
	if got := l.innermost().Name; got != "TestA/x/10" {
		t.Errorf("got %s, want the only running subtest", got)
	}
}

func TestLeaks(t *testing.T) {
	goroutine := func(state, file string) inventory.Goroutine {
		stack := inventory.Stack{Frames: []event.Frame{{File: file, Line: 31}}}
		return inventory.Goroutine{Stack: stack, State: state, Creator: event.Frame{File: "/m/queue.go", Line: 13}}
	}
	stacks := []inventory.Goroutine{
		goroutine("runnable", "/m/a_test.go"), goroutine("chan send (nil chan)", "/m/queue.go"),
		goroutine("IO wait", "/m/serve.go"), goroutine("sync.Mutex.Lock", "/other/f.go"),
	}
	want := []string{"queue.go:31: chan send", "queue.go:13: sync.Mutex.Lock"}
	if got := leaks(stacks, "/m"); !slices.EqualFunc(got, want, func(f event.Failure, s string) bool { return f.Message == s }) {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestRaceInPathWithSpace(t *testing.T) {
	const log = `WARNING: DATA RACE
Write at 0x01 by goroutine 8:
  example.com/m.(*T).Put()
      /my dir/t.go:9 +0x2

Previous read at 0x01 by goroutine 7:
  example.com/m.(*T).Get()
      /my dir/t.go:5 +0x2
`
	if got, want := parseRaces(log, "/my dir")[0].Message, "t.go:5: data race with t.go:9"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := cause.Of(&parseRaces(log, "/my dir")[0]).Text, "data race: m.(*T).Get and m.(*T).Put"; got != want {
		t.Errorf("got the words %q, want %q, which have no line", got, want)
	}
}

func TestCrashIsPlacedWhereItBegan(t *testing.T) {
	const output = `panic: no cart [recovered, repanicked]

goroutine 7 [running]:
panic({0x1, 0x2})
	/go/src/runtime/panic.go:860 +0x1
example.com/m.End()
	/m/span.go:5 +0x2
panic({0x1, 0x2})
	/go/src/runtime/panic.go:860 +0x1
example.com/m.begin()
	/m/shop.go:9 +0x2
`
	f := crashFailure(output)
	if f.Message != "shop.go:9: panic: no cart" || f.Displaced == nil || f.Displaced.Message != "span.go:5: panic: no cart" {
		t.Errorf("got %q, and %+v for released baselines", f.Message, f.Displaced)
	}
}
