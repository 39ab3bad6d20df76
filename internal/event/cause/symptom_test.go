package cause

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// assertion returns a message as package testify formats it.
func assertion(text string) string {
	text = strings.ReplaceAll(text, "\n", "\n\t            \t")
	return "\n\tError Trace:\t/m/x_test.go:3\n\t            \t\t\t\t/m/run.go:9\n\tError:      \t" + text + "\n\tTest:       \tTestX\n"
}

func TestSummaryOfAssertion(t *testing.T) {
	gauge := "x_test.go:3: " + assertion("Received unexpected error:\nthe gauge is off")
	if got, want := Summary(gauge), "x_test.go:3: Received unexpected error: the gauge is off"; got != want {
		t.Errorf("got the summary %q, want %q", got, want)
	}
}

func TestSummaryOfAssertionWithDumps(t *testing.T) {
	message := assertion("elements differ\n\nlistA:\n([]int) (len=1) {\n (int) 1\n}") + "\tMessages:   \tvoters"
	if got, want := strings.TrimSpace(Summary(message)), "elements differ; listA: Messages: voters"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// These are the messages of one call of t.Error.
func TestCauseOfMessages(t *testing.T) {
	cause := func(message string) Symptom {
		return Of(&event.Failure{Kind: event.FailedCheck, Place: event.Frame{Function: "m.TestX", File: "/x_test.go", Line: 3}, Text: message})
	}
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"order-1 was charged 2 times", "order-27 was charged 3 times", true},
		{"apple is missing", "pear is missing", true},
		{"user alice: the balance is wrong", "user bob: the balance is wrong", true},
		{"alice paid bob twice", "carol paid k7 twice", true},
		{`got "a red apple", want ""`, `got "pear", want "two ripe figs"`, true},
		{"got 'a red apple' for it", "got 'pear' for it", true},
		{"replicas differ: map[a:x b:y] and []", "replicas differ: map[] and [p q r]", true},
		{"no index for 1, 2, 3 in shard 1", "no index for 4 in shard 2", true},
		{"open /data/ab/cd: file exists", "open /data/ef: file exists", true},
		{"GET /a: 502: dial tcp 10.0.0.1:80: connect: connection refused", `GET /b: 502: Get "http://origin/b": EOF`, true},
		{"get k1: context deadline exceeded", "get k2: read tcp 10.0.0.2:1->10.0.0.1:80: i/o timeout", true},
		{"missing effect: 1 is not present", "missing effect: 2 is not present (3 are missing in all)", true},
		{"订单7丢失了", "订单12丢失了", true},
		{"bad hash deadbeef\n    0.1s  get k1", "bad hash 12ab\n    0.2s  put k1\n    0.3s  delete k2 again\n3 others play no part", true},
		{"states differ:\n  T{\n- \tOwner: \"ann\",\n+ \tActive: true,\n  }", "states differ:\n  []int{\n- \t1,\n  }", true},
		{"it hangs\ngoroutine 7 [running]:\nmain.get()\n\t/m/a.go:1", "it hangs\ngoroutine 9 [select]:\nstore.put(x)\n\t/m/b.go:2 +0x1", true},
		{"it fails; log:\n2026/01/01 00:00:01 compaction is done", "it fails; log:\n2026/01/01 00:00:02 no peer responds", true},
		{"1 error occurred:\n\t* node 1 is behind", "2 errors occurred:\n\t* node 1 is behind\n\t* node 2 is behind", true},
		{"texts differ:\n  \tthe first line of it\n- \tx", "texts differ:\n  \tquite another beginning\n+ \ty", true},
		{"order 1 is lost\norder 2 is lost", "order 3 is lost", true},
		{assertion("Not equal: \nexpected: 1\nactual  : 2"), assertion("Not equal: \nexpected: \"a b\"\nactual  : \"\"\n\nDiff:\n--- Expected\n-a b"), true},

		{"订单7丢失了", "订单7被重复扣款", false},
		{"a job failed: unexpected EOF", "a job failed: its steps were replayed in another order", false},
		{"get k1: checksum mismatch", "get k2: context deadline exceeded", false},
		{"gave up; last error: no such host", "gave up; last error: bad checksum", false},
		{"log:\n2026/01/01 00:00:01 ERROR the gauge is off", "log:\n2026/01/01 00:00:01 ERROR no payment came in", false},
		{"audit failed:\nthe gauge is off", "audit failed:\na payment has been lost", false},
		{"1 error occurred:\n\t* gauge 1 is off\n", "1 error occurred:\n\t* order-7 was charged twice\n", false},
		{assertion("Received unexpected error:\nthe gauge is off"), assertion("Received unexpected error:\nno such payment"), false},
		{strings.Repeat("step one: then two: ", 20) + "no such host", strings.Repeat("step one: then two: ", 20) + "bad checksum", false},
	} {
		a, b := cause(c.a), cause(c.b)
		if a.Same(b) != c.same || b.Same(a) != c.same {
			t.Errorf("%q is the same as %q: want %t", a.Text, b.Text, c.same)
		}
	}
}

func TestFurtherErrorsAreKept(t *testing.T) {
	for message, want := range map[string]string{
		"the gauge is off\n3 payments are gone":                         "3 payments are gone",
		"audit failed\n  a payment has been lost":                       "a payment has been lost",
		"it fails\nmain.get()\n\t/m/a.go:1\ncaused by: bad token":       "caused by: bad token",
		strings.Repeat("node 1 is behind\n", 40) + "it has two leaders": "it has two leaders",
	} {
		if got := Of(&event.Failure{Text: message}).More; got != "; "+want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}

func TestNamedCheckIsOneWhateverItsLineAndValues(t *testing.T) {
	failf := func(function string, line int, format, text string) Symptom {
		return Of(&event.Failure{Kind: event.FailedCheck, Place: event.Frame{Function: function, File: "x.go", Line: line}, Name: format, Text: text})
	}
	get := failf("m.TestX.func1.2", 1, "get: %v", "get: EOF")
	if other := failf("m.TestX.func3", 9, "get: %v", "get: no such host"); !get.Same(other) {
		t.Errorf("%+v differs from %+v", get, other)
	}
	if get.Same(failf("m.TestX", 1, "put: %v", "put: EOF")) || get.Same(failf("m.audit", 1, "get: %v", "get: EOF")) {
		t.Error("another format or function is the same check")
	}
}

func TestCauseOfHangs(t *testing.T) {
	blocked := func(name string, lines ...int) Symptom {
		f := event.Failure{Kind: event.TimedOut, Name: name, Message: name, Goroutine: 1}
		for _, line := range lines {
			f.Stack = append(f.Stack, event.Frame{Function: "m.get", File: "store.go", Line: line})
		}
		return Of(&f)
	}
	if a, b := blocked("late get", 1, 10), blocked("hung put", 1, 20); a != b {
		t.Errorf("operations that are blocked at one line have the causes %v and %v", a, b)
	}
	if a, b := blocked("late get", 1, 10), blocked("late get", 2, 10); a.Same(b) {
		t.Errorf("hangs at two lines share the cause %v", a)
	}
}

func TestCauseOfSpins(t *testing.T) {
	spin := func(function string, line int) Symptom {
		f := event.Failure{Kind: event.Runaway, Name: event.Spin, Place: event.Frame{Function: function, File: "store.go", Line: line}}
		return Of(&f)
	}
	if a, b := spin("store.scan", 1), spin("store.scan", 2); !a.Same(b) {
		t.Errorf("two lines of one loop have the causes %v and %v", a, b)
	}
	livelock := event.Failure{Kind: event.Runaway, Name: "livelock", Place: event.Frame{Function: "store.scan", File: "store.go", Line: 1}}
	if a, b := spin("store.scan", 1), Of(&livelock); a != b {
		t.Errorf("one loop has the causes %v and %v", a, b)
	}
	if a, b := spin("store.scan", 1), spin("store.merge", 9); a.Same(b) {
		t.Errorf("two loops share the cause %v", a)
	}
}

func TestCauseOfLocks(t *testing.T) {
	locking := func(function string) Symptom {
		f := event.Failure{Kind: event.TimedOut, Goroutine: 1, Locking: true, Stack: []event.Frame{{Function: function}}}
		return Of(&f)
	}
	get := locking("kv.(*Store).Get")
	if put := locking("kv.(*Store).Put"); get != put {
		t.Errorf("two methods that lock one type have the causes %v and %v", get, put)
	}
	if get.Same(locking("kv.(*Cache).Get")) {
		t.Errorf("the locks of two types share the cause %v", get)
	}
}

func TestCauseOfEndings(t *testing.T) {
	exit := func(host, err string) Symptom {
		return Of(&event.Failure{Kind: event.EarlyExit, Host: host, ReplicaOf: strings.TrimRight(host, "12"), Text: err})
	}
	panics := func(line int, value string) Symptom {
		return Of(&event.Failure{Kind: event.Panic, Place: event.Frame{Function: "m.get", File: "store.go", Line: line}, Text: value})
	}
	for _, c := range []struct {
		a, b Symptom
		same bool
	}{
		{exit("node1", "no index for apple"), exit("node2", "no index for pear"), true},
		{exit("api", "unexpected EOF"), exit("worker", "unexpected EOF"), false},
		{exit("api", "unexpected EOF"), exit("api", "no such table"), false},
		{exit("api", "exit status 1"), exit("api", "killed by signal 9"), false},
		{panics(1, "cannot begin: EOF"), panics(1, "cannot begin: no such host"), true},
		{panics(1, "index out of range"), panics(2, "index out of range"), false},
	} {
		if c.a.Same(c.b) != c.same {
			t.Errorf("%v is like %v: got %t, want %t", c.a, c.b, !c.same, c.same)
		}
	}
}
