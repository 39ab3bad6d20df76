package errlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestLogged(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		// log
		{"2000/01/01 00:00:01 dropped 3 files of /data/000012", "logged: dropped * files of /data/*"},
		{"[kv] 2000/01/01 00:00:01.000001 kv.go:17: cannot sync: EIO", "logged: [kv] cannot sync: EIO"},
		{"2000/01/01 00:00:01 moved the index aside", "other: moved the index aside"},
		{"2000/01/01 00:00:01 scan ended with 0 errors", "other: scan ended with * errors"},
		{"node=a lost its lease", "logged: lost its lease"},
		{`Get "http://kv/1": context canceled, giving up`, "logged: Get *: context canceled, giving up"},
		{"error: disk is slow", "logged: disk is slow"},
		{"write error: disk is full", "logged: write error: disk is full"},
		{"2000/01/01 00:00:01 GET /orders/7: FATAL: shutting down", "logged: GET /orders/*: shutting down"},
		// slog
		{"2000/01/01 00:00:01 WARN starting afresh dir=/data n=3", "logged: starting afresh"},
		{"2000/01/01 00:00:01 INFO served path=/a", ""},
		{`time=2000-01-01T00:00:01.000Z level=WARN+2 msg="slow disk" ms=17`, "logged: slow disk"},
		{`time=2000-01-01T00:00:01.000Z level=INFO msg=served err=<nil>`, ""},
		{`time=2000-01-01T00:00:01.000Z level=INFO msg=served err="key \"k\": gone"`, "logged: served: key *: gone"},
		{`time=2000-01-01T00:00:01.000Z level=INFO msg="dropping old logs"`, "other: dropping old logs"},
		{`{"time":"2000-01-01T00:00:01Z","level":"ERROR","source":{"file":"a.go","line":3},"msg":"put","keys":["x","y"],"err":"EOF"}`, "logged: put: EOF"},
		{`level=INFO msg=replay dropped=17 failed=0`, "other: replay: dropped *"},
		{`level=INFO msg=scan status=corrupt`, "other: scan: status corrupt"},
		{"BUG: negative balance", "logged: BUG: negative balance"},
		// zap
		{`{"level":"warn","ts":946684801.5,"caller":"kv/kv.go:3","msg":"put","error":"dial tcp 10.0.0.2:80: i/o timeout"}`, "logged: put: dial tcp *: i/o timeout"},
		{"2000-01-01T00:00:01.000Z\twarn\tkv/kv.go:3\tslow put\t{\"key\": \"abc\", \"ok\": true, \"error\": \"EOF\"}", "logged: slow put: EOF"},
		{"2000-01-01T00:00:01.000Z\tINFO\tkv/kv.go:3\tput\t{\"errors\": 0}", ""},
		// logrus, zerolog, hclog
		{`time="2000-01-01T00:00:01Z" level=warning msg="slow put" key=abc`, "logged: slow put"},
		{"\x1b[33mWARN\x1b[0m[0001] slow put      \x1b[33mkey\x1b[0m=abc", "logged: slow put"},
		{`{"level":"error","error":"EOF","time":946684801,"message":"put"}`, "logged: put: EOF"},
		{`{"level":"error","error":"EOF"}`, "logged: EOF"},
		{"12:00AM WRN slow put key=abc", "logged: slow put"},
		{`2000-01-01T00:00:01.000Z [ERROR] raft: failed to heartbeat to: peer={Voter a} error="EOF"`, "logged: raft: failed to heartbeat to: EOF"},
		{"2000/01/01 00:00:01 [DEBUG] memberlist: Stream connection from=10.0.0.1:7946", ""},
		{"2000/01/01 00:00:01 [ERR] memberlist: bad label from=<unknown address>", "logged: memberlist: bad label"},
		{"badger 2000/01/01 00:00:01 WARNING: slow put", "logged: badger slow put"},
		// glog, klog
		{"W0101 00:00:01.000000       1 kv.go:17] slow put", "logged: slow put"},
		{`E0101 00:00:01.000000       1 kv.go:17] "Slow put" err="EOF" key="abc"`, "logged: Slow put: EOF"},
		{"I0101 00:00:01.000000       1 kv.go:17] put", ""},
		// PostgreSQL, MariaDB, Redis
		{`2000-01-01 00:00:01.000 UTC [17] ERROR:  relation "t" does not exist`, "logged: relation * does not exist"},
		{"2000-01-01 00:00:01.000 UTC [17] STATEMENT:  DROP TABLE t", ""},
		{"2000-01-01 00:00:01.000 UTC [17] LOG:  invalid record length at 0/15A2B30", "logged: invalid record length at *"},
		{"2000-01-01  0:00:01 5 [Warning] Access for user 'app'@'kv'", "logged: Access for user *"},
		{"2000-01-01  0:00:01 0 [Note] InnoDB: Buffer pool loaded", ""},
		{"1:M 01 Jan 2000 00:00:01.000 # AOF loaded anyway", "logged: AOF loaded anyway"},
		{"1:M 01 Jan 2000 00:00:01.000 * Ready to accept connections", ""},
		// stacks
		{"goroutine 7 [running]:", ""},
		{"net/http.(*conn).serve.func1({0xc0, 0x1})", ""},
		{"\t/src/errors.go:17 +0x1d", ""},
		{"", ""},
	} {
		s, got := NewSet(), ""
		if s.Logged("h", false, c.line); len(s.List) > 0 {
			got = fmt.Sprintf("%s: %s", s.List[0].Kind, s.List[0].Pattern)
		}
		if got != c.want {
			t.Errorf("%q:\n got %q\nwant %q", c.line, got, c.want)
		}
	}
}

func TestPatterns(t *testing.T) {
	for message, want := range map[string]string{
		"read tcp 10.0.0.1:4711->10.0.0.2:80: read: connection reset": "read tcp *: read: connection reset",
		"order 0f8fad5b-d9cb-469f-a165-70867728950e took 1.5s":        "order * took *",
		"dial tcp [fd00::a:2]:80: refused":                            "dial tcp *: refused",
		"no order ZKQWJXNVBHTRLPMCYDGFSAEUIO":                         "no order *",
		"segments [1 2 3] of node b":                                  "segments [*] of node *",
		"can't find deadbeef, won't retry user=alice":                 "can't find *, won't retry user=*",
		"unexpected status 503 after 200 ms":                          "unexpected status 503 after * ms",
		"first\nsecond \xff «ключ»":                                   `first second \xff «ключ»`,
	} {
		if got := clean(patternOf(message)); got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}

func TestSetIsBounded(t *testing.T) {
	name := func(i int) string { return string([]rune{'g' + rune(i%20), 'g' + rune(i/20%20), 'g' + rune(i/400)}) }
	s := NewSet()
	for i := range 8000 {
		s.Returned(name(i%10), "no user "+name(i))
		s.Logged("h", false, name(i)+" failed")
	}
	s.Returned("get", "a rare error")
	if want := maxSimilar + maxErrors + 1; len(s.List) != want || s.List[want-1].Example != "a rare error" {
		t.Errorf("got %d errors, the last %v, want %d and the rare one", len(s.List), s.List[len(s.List)-1], want)
	}
}

func TestSources(t *testing.T) {
	s := NewSet()
	for _, op := range strings.Fields("e d d c b a") {
		s.Returned(op, "key "+op+" is gone")
	}
	if len(s.List) != 1 || s.List[0].Example != "key e is gone" || !slices.Equal(s.List[0].Sources, []string{"a", "b", "c", "d"}) {
		t.Errorf("got %+v, want one error with the first example, and the sources a to d", s.List)
	}
}

func FuzzLogged(f *testing.F) {
	for _, line := range []string{`{"msg":"`, `a="\`, `"":`, "İ failed", `level= msg= err=[`, "E0101", strings.Repeat("é", maxLine)} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		s := NewSet()
		s.Logged("h", false, line)
		s.Returned("op", line)
		for _, e := range s.List {
			if both := e.Pattern + e.Example; !utf8.ValidString(both) || strings.ContainsAny(both, "\n\x00") {
				t.Errorf("got %q, want printable text", both)
			}
		}
	})
}
