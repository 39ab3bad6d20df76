package point

import (
	"go/parser"
	"strings"
	"testing"
	"time"
)

func TestStepTexts(t *testing.T) {
	for line, source := range map[string]string{
		`after kv sends response "PUT /*" to client nth 2 later 1.2ms do power-loss on kv for 17ms as "power losses"`: `w.At(w.Host("kv").AfterResponse("PUT /*").To("client").Nth(2)).Later(1200 * time.Microsecond).PowerLoss().For(17 * time.Millisecond)`,
		`before kv syncs "/a \"b\" # c" do fail error EIO as "failing disks"`:                                         `w.At(w.Host("kv").BeforeFile(dst.FileSync, "/a \"b\" # c")).Fail(syscall.EIO)`,
		`after db receives request "COMMIT" from api do crash on db,api for 2s as "all at once"`:                      `w.At(w.Host("db").AfterRequest("COMMIT").From("api")).Crash().On("db", "api").For(2 * time.Second)`,
		`before a sends request "SET" to b do truncate keep 0 as "truncations"`:                                       `w.At(w.Host("a").BeforeRequest("SET").To("b")).Truncate(0)`,
		`before a sends request "COMMIT" do sql-error error timeout as "SQL timeouts"`:                                `w.At(w.Host("a").BeforeRequest("COMMIT")).SQLError(dst.SQLTimeout)`,
		`before a sends request "vote" to b do drop as "lost datagrams"`:                                              `w.At(w.Host("a").BeforeRequest("vote").To("b")).Drop()`,
		`before a sends request "vote" do duplicate as "duplicated datagrams"`:                                        `w.At(w.Host("a").BeforeRequest("vote")).Duplicate(0)`,
		`before a sends request "vote" do late for 1s as "late datagrams"`:                                            `w.At(w.Host("a").BeforeRequest("vote")).Delay(1 * time.Second)`,
		`before a runs "raft.go:lead+4" nth 3 do pause on a stall 12ms for 2s as "pauses at lines"`:                   `w.At(w.Host("a").BeforeLine("raft.go:lead+4").Nth(3)).Stall(12 * time.Millisecond).Pause().For(2 * time.Second)`,
		`after a syncs "/x" do cut-file on a file "/a b" keep 0 for 1s as "damaged files"`:                            `w.At(w.Host("a").AfterFile(dst.FileSync, "/x")).Do(func() { h := w.Host("a"); h.Crash(); _ = h.Disk().Truncate("/a b", 0); time.AfterFunc(1 * time.Second, h.Restart) })`,
		`after a syncs "/x" do flip-bit on a file "/x" byte 7 for 1s as "damaged files"`:                              `w.At(w.Host("a").AfterFile(dst.FileSync, "/x")).Do(func() { h := w.Host("a"); h.Crash(); b, _ := h.Disk().ReadFile("/x"); if len(b) > 0 { b[7%len(b)] ^= 1; _ = h.Disk().WriteFile("/x", b) }; time.AfterFunc(1 * time.Second, h.Restart) })`,
		`after a connects "b" do reset as "resets"`:                                                                   `w.At(w.Host("a").AfterConnect("b")).Reset()`,
		`after b writes "/x" do partition links a>b,b>a for 1s as "flapping"`:                                         `w.At(w.Host("b").AfterFile(dst.FileWrite, "/x")).Partition("a").For(1 * time.Second)`,
		`after b writes "/x" do partition links a>b for 1s as "partitions"`:                                           `w.At(w.Host("b").AfterFile(dst.FileWrite, "/x")).Do(func() { w.Net().Cut("a", "b"); time.AfterFunc(1 * time.Second, w.Net().Heal) })`,
		`after b writes "/x" do clock-step on a by -5ms for 1s as "clock steps"`:                                      `w.At(w.Host("b").AfterFile(dst.FileWrite, "/x")).Do(func() { c := w.Host("a").Clock(); c.Step(-5 * time.Millisecond); time.AfterFunc(1 * time.Second, func() { c.Step(5 * time.Millisecond) }) })`,
		`after b writes "/x" do rule with "drop 25%" links >a for 1s as "loss"`:                                       "w.At(w.Host(\"b\").AfterFile(dst.FileWrite, \"/x\")).Do(func() { w.Net().Rule(`drop 25% to \"a\"`, `drop 25% to \"a\"`); time.AfterFunc(1 * time.Second, w.Net().Heal) })",
	} {
		s, err := ParseStep(line)
		if err != nil || s.String() != line {
			t.Errorf("%s\nbecame\n%v\nerror: %v", line, s, err)
			continue
		}
		if got := (&Scenario{Steps: []Step{s}}).Source(); got[0] != source {
			t.Errorf("%s\nhas the source\n%s\nwant\n%s", line, got[0], source)
		}
		commented := s
		commented.Function = "raft.sendVote"
		if _, err := parser.ParseExpr(strings.Join((&Scenario{Steps: []Step{commented, s}}).Source(), "\n")); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestBadSteps(t *testing.T) {
	for line, want := range map[string]string{
		`after kv`:                  "expected an operation",
		`after kv sends "PUT"`:      `expected "request" or "response"`,
		`after kv syncs "/a"`:       "expected a fault",
		`after kv syncs "/a" do`:    `expected a value after "do"`,
		`after kv syncs "/a" do it`: "expected one of",
		`after kv syncs "/a" do crash for 1s as "crashes"`:                 "expected hosts",
		`after kv syncs "/a" do crash on kv as "crashes"`:                  "expected a duration",
		`after kv syncs "/a" do crash on kv for 1 as "crashes"`:            "expected a duration",
		`after kv syncs "/a" do crash on kv for 1s for 2s`:                 "twice",
		`after kv syncs "/a" do crash on kv for 1s`:                        "the kind of Chaos",
		`after kv syncs "/a" nth 0 do crash on kv for 1s as "crashes"`:     "positive number",
		`after kv syncs "/a" do fail error EIO as "failing disks"`:         "expected a point before",
		`before kv syncs "/a" do fail error EPERM as "failing disks"`:      "EIO",
		`before a sends request "*" do sql-error error EIO as "x"`:         "error deadlock",
		`before a sends request "*" do late as "late datagrams"`:           "positive duration",
		`after a sends request "*" do duplicate as "duplicated datagrams"`: "before a message is sent",
		`after kv syncs "/a" do reset as "resets"`:                         "the point of a message",
		`after kv syncs "/a" do rule with "drop from x" for 1s as "loss"`:  "without hosts",
	} {
		if _, err := ParseStep(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}
}

func TestDelayOfACopyMayBeZero(t *testing.T) {
	s := Step{Place: Place{Op: Send}, Action: Action{Kind: Duplicate}}
	if err := s.Check(); err != nil {
		t.Errorf("without a delay: %v", err)
	}
	s.For = -time.Second
	if err := s.Check(); err == nil || !strings.HasSuffix(err.Error(), "not negative, found -1s") {
		t.Errorf("with a negative delay: got the error %v", err)
	}
}
