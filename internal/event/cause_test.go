package event

import "testing"

func TestCauseOfMessages(t *testing.T) {
	cause := func(message string) Cause {
		place := Frame{File: "/x_test.go", Line: 3}
		f := Failure{Kind: FailedCheck, Place: place, Name: Topic(message), Message: place.String() + ": " + message}
		return f.Cause()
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
		{"bad hash deadbeef\nfirst", "bad hash 12ab\nsecond detail", true},

		{"a job failed: unexpected EOF", "a job failed: its steps were replayed in another order", false},
		{`a job failed: "unexpected EOF"`, `a job failed: "no such step"`, false},
		{"job 1 failed: timeout", "job 2 failed: corrupted", false},
		{"key a was lost, want 1", "key b was duplicated, want 1", false},
		{"get k1: connection refused", "get k2: context deadline exceeded", false},
		{"lost write: x=1", "phantom write: x=1", false},
		{"wait: deletion violated: k1 is wrong", "wait: durability violated: k2 is wrong", false},
		{"gave up; last error: no such host", "gave up; last error: bad checksum", false},
	} {
		a, b := cause(c.a), cause(c.b)
		if a.Like(b) != c.same || b.Like(a) != c.same {
			t.Errorf("%q is like %q: got %t, want %t", a.Wording, b.Wording, a.Like(b), c.same)
		}
	}
}

func TestCauseOfHangs(t *testing.T) {
	blocked := func(name string, lines ...int) Cause {
		f := Failure{Kind: TimedOut, Name: name, Message: name, Goroutine: 1}
		for _, line := range lines {
			f.Stack = append(f.Stack, Frame{File: "store.go", Line: line})
		}
		return f.Cause()
	}
	if a, b := blocked("late get", 1, 10), blocked("hung put", 1, 20); a != b {
		t.Errorf("operations that are blocked at one line have the causes %v and %v", a, b)
	}
	if a, b := blocked("late get", 1, 10), blocked("late get", 2, 10); a.Like(b) {
		t.Errorf("hangs at two lines share the cause %v", a)
	}
}

func TestCauseOfSpins(t *testing.T) {
	spin := func(function string, line int) Cause {
		f := Failure{Kind: Runaway, Name: Spin, Place: Frame{Function: function, File: "store.go", Line: line}}
		return f.Cause()
	}
	if a, b := spin("store.scan", 1), spin("store.scan", 2); a != b {
		t.Errorf("two lines of one loop have the causes %v and %v", a, b)
	}
	livelock := Failure{Kind: Runaway, Name: "livelock", Place: Frame{Function: "store.scan", File: "store.go", Line: 1}}
	if a, b := spin("store.scan", 1), livelock.Cause(); a != b {
		t.Errorf("one loop has the causes %v and %v", a, b)
	}
	if a, b := spin("store.scan", 1), spin("store.merge", 9); a.Like(b) {
		t.Errorf("two loops share the cause %v", a)
	}
}

func TestCauseOfLocks(t *testing.T) {
	locking := func(function string) Cause {
		f := Failure{Kind: TimedOut, Goroutine: 1, Locking: true, Stack: []Frame{{Function: function}}}
		return f.Cause()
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
	exit := func(host, err string) Cause {
		return (&Failure{Kind: EarlyExit, Host: host, Message: "main of host " + host + " returned an error: " + err}).Cause()
	}
	panics := func(value string) Cause {
		return (&Failure{Kind: Panic, Place: Frame{File: "store.go", Line: 1}, Name: Shape(value)}).Cause()
	}
	for _, c := range []struct {
		a, b Cause
		same bool
	}{
		{exit("node1", "no index for apple"), exit("node2", "no index for pear"), true},
		{exit("api", "unexpected EOF"), exit("worker", "unexpected EOF"), false},
		{exit("api", "unexpected EOF"), exit("api", "no such table"), false},
		{exit("api", "(exit status 1)"), exit("api", "(killed by signal 9)"), false},
		{panics("key apple is unknown"), panics("key pear is unknown"), true},
		{panics("index out of range"), panics("assignment to entry in nil map"), false},
	} {
		if c.a.Like(c.b) != c.same {
			t.Errorf("%v is like %v: got %t, want %t", c.a, c.b, !c.same, c.same)
		}
	}
}
