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

func TestSummaryAndGistOfAssertion(t *testing.T) {
	gauge := "x_test.go:3: " + assertion("Received unexpected error:\nthe gauge is off")
	if got, want := Summary(gauge), "x_test.go:3: Received unexpected error: the gauge is off"; got != want {
		t.Errorf("got the summary %q, want %q", got, want)
	}
	payment := "x_test.go:3: " + assertion("Received unexpected error:\na payment is gone")
	if got := Compare(Cause{Message: gauge}, Cause{Message: payment}, Rerun); got != Different {
		t.Errorf("minimization may turn one error into another: both have the gist %q", Gist(gauge))
	}
}

func TestSummaryOfAssertionWithDumps(t *testing.T) {
	message := assertion("elements differ\n\nlistA:\n([]int) (len=1) {\n (int) 1\n}") + "\tMessages:   \tvoters"
	if got, want := strings.TrimSpace(Summary(message)), "elements differ; listA: Messages: voters"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLastWords(t *testing.T) {
	for output, want := range map[string]string{
		"":                                  "",
		"worker started\nlease was lost":    "lease was lost",
		"error: disk is bad\nshutting down": "error disk bad shutting down",
		"lease was lost\ngoroutine 7 [running]:\nlog.Fatalf()\n\t/m/a.go:1 +0x58": "lease was lost",
	} {
		if got := LastWords(strings.Split(output, "\n")); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}

func TestCauseOfMessages(t *testing.T) {
	cause := func(message string) Symptom {
		place := event.Frame{File: "/x_test.go", Line: 3}
		f := event.Failure{Kind: event.FailedCheck, Place: place, Name: event.Topic(message), Message: place.String() + ": " + message}
		return Of(&f)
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
		{"no index for apple, pear", "no index for fig", true},
		{"no index for apple, pear, kiwi in shard 1", "no index for fig, lime in shard 2", true},
		{"2 states differ (a = b = e, c = d); - is only in a", "3 states differ (a, b, c); - is only in b", true},
		{"check: a is lost; b is lost; c is lost", "check: d is lost", true},
		{"open /data/ab/cd: file exists", "open /data/ef: file exists", true},
		{"missing effect: 1 is not present", "missing effect: 2 is not present (3 are missing in all)", true},
		{"bad hash deadbeef\n    0.1s  get k1", "bad hash 12ab\n    0.2s  put k1\n    0.3s  delete k2 again\n3 others play no part", true},
		{"states differ:\n  T{\n- \tOwner: \"ann\",\n+ \tActive: true,\n  }", "states differ:\n  []int{\n- \t1,\n  }", true},
		{"it hangs\ngoroutine 7 [running]:\nmain.get()\n\t/m/a.go:1", "it hangs\ngoroutine 9 [select]:\nstore.put(x)\n\t/m/b.go:2 +0x1", true},
		{"it fails; log:\n2026/01/01 00:00:01 compaction is done", "it fails; log:\n2026/01/01 00:00:02 no peer responds", true},
		{"the gauge is off\nno payment came in", "no payment came in\nthe gauge is off", true},
		{"1 error occurred:\n\t* node 1 is behind", "2 errors occurred:\n\t* node 1 is behind\n\t* node 2 is behind", true},
		{"a replica is wrong\n(b is right so far)", "a replica is wrong\n(c cannot be read)", true},
		{"durability violated: k1 is lost\nb is right so far", "durability violated: k2 is lost\nno other replica can be read", true},
		{"texts differ:\n  \tthe first line of it\n- \tx", "texts differ:\n  \tquite another beginning\n+ \ty", true},
		{"order 1 is lost\norder 2 is lost", "order 3 is lost", true},
		{assertion("Not equal: \nexpected: 1\nactual  : 2"), assertion("Not equal: \nexpected: \"a b\"\nactual  : \"\"\n\nDiff:\n--- Expected\n-a b"), true},

		{"a job failed: unexpected EOF", "a job failed: its steps were replayed in another order", false},
		{`a job failed: "unexpected EOF"`, `a job failed: "no such step"`, false},
		{"job 1 failed: timeout", "job 2 failed: corrupted", false},
		{"key a was lost, want 1", "key b was duplicated, want 1", false},
		{"get k1: connection refused", "get k2: context deadline exceeded", false},
		{"lost write: x=1", "phantom write: x=1", false},
		{"wait: deletion violated: k1 is wrong", "wait: durability violated: k2 is wrong", false},
		{"gave up; last error: no such host", "gave up; last error: bad checksum", false},
		{"the gauge is off", "the gauge is off\na payment is gone", false},
		{"the gauge is off", "the gauge is off\n3 payments are gone", false},
		{"durability violated: k1 is lost", "durability violated: k1 is lost\norder violated: it came twice", false},
		{"it fails\nmain.get()\n\t/m/a.go:1\ncaused by: bad token", "it fails\nmain.get()\n\t/m/a.go:1\ncaused by: no such tenant", false},
		{strings.Repeat("node 1 is behind\n", 40), strings.Repeat("node 1 is behind\n", 40) + "there are two leaders", false},
		{"log:\n2026/01/01 00:00:01 ERROR the gauge is off", "log:\n2026/01/01 00:00:01 ERROR no payment came in", false},
		{"audit failed:\nthe gauge is off", "audit failed:\na payment has been lost", false},
		{"audit failed\n  the gauge is off", "audit failed\n  a payment has been lost", false},
		{"1 error occurred:\n\t* gauge 1 is off\n", "1 error occurred:\n\t* order-7 was charged twice\n", false},
		{assertion("Received unexpected error:\nthe gauge is off"), assertion("Received unexpected error:\nno such payment"), false},
		{assertion("Should be true") + "\tMessages:   \tthe gauge is right", assertion("Should be true") + "\tMessages:   \tall orders are paid", false},
		{strings.Repeat("step one: then two: ", 20) + "no such host", strings.Repeat("step one: then two: ", 20) + "bad checksum", false},
	} {
		a, b := cause(c.a), cause(c.b)
		if a.Like(b) != c.same || b.Like(a) != c.same {
			t.Errorf("%q is like %q: got %t, want %t", a.Wording, b.Wording, a.Like(b), c.same)
		}
	}
}

func TestCauseOfHangs(t *testing.T) {
	blocked := func(name string, lines ...int) Symptom {
		f := event.Failure{Kind: event.TimedOut, Name: name, Message: name, Goroutine: 1}
		for _, line := range lines {
			f.Stack = append(f.Stack, event.Frame{File: "store.go", Line: line})
		}
		return Of(&f)
	}
	if a, b := blocked("late get", 1, 10), blocked("hung put", 1, 20); a != b {
		t.Errorf("operations that are blocked at one line have the causes %v and %v", a, b)
	}
	if a, b := blocked("late get", 1, 10), blocked("late get", 2, 10); a.Like(b) {
		t.Errorf("hangs at two lines share the cause %v", a)
	}
}

func TestCauseOfSpins(t *testing.T) {
	spin := func(function string, line int) Symptom {
		f := event.Failure{Kind: event.Runaway, Name: event.Spin, Place: event.Frame{Function: function, File: "store.go", Line: line}}
		return Of(&f)
	}
	if a, b := spin("store.scan", 1), spin("store.scan", 2); a != b {
		t.Errorf("two lines of one loop have the causes %v and %v", a, b)
	}
	livelock := event.Failure{Kind: event.Runaway, Name: "livelock", Place: event.Frame{Function: "store.scan", File: "store.go", Line: 1}}
	if a, b := spin("store.scan", 1), Of(&livelock); a != b {
		t.Errorf("one loop has the causes %v and %v", a, b)
	}
	if a, b := spin("store.scan", 1), spin("store.merge", 9); a.Like(b) {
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
	if get.Like(locking("kv.(*Cache).Get")) {
		t.Errorf("the locks of two types share the cause %v", get)
	}
}

func TestCauseOfEndings(t *testing.T) {
	exit := func(host, err string) Symptom {
		return Of(&event.Failure{Kind: event.EarlyExit, Host: host, Message: "main of host " + host + " returned an error: " + err})
	}
	panics := func(value string) Symptom {
		return Of(&event.Failure{Kind: event.Panic, Place: event.Frame{File: "store.go", Line: 1}, Name: event.Shape(value), Message: "host a panicked: " + value})
	}
	for _, c := range []struct {
		a, b Symptom
		same bool
	}{
		{exit("node1", "no index for apple"), exit("node2", "no index for pear"), true},
		{exit("api", "unexpected EOF"), exit("worker", "unexpected EOF"), false},
		{exit("api", "unexpected EOF"), exit("api", "no such table"), false},
		{exit("api", "(exit status 1)"), exit("api", "(killed by signal 9)"), false},
		{panics("key apple is unknown"), panics("key pear is unknown"), true},
		{exit("api", "cannot start\nthe index is empty"), exit("api", "cannot start\nno such table"), false},
		{panics("bad state:\nthe index is empty"), panics("bad state:\nno such table"), false},
		{panics("index out of range"), panics("assignment to entry in nil map"), false},
	} {
		if c.a.Like(c.b) != c.same {
			t.Errorf("%v is like %v: got %t, want %t", c.a, c.b, !c.same, c.same)
		}
	}
}
