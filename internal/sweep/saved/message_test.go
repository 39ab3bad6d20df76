package saved

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestFileHasFormerWording(t *testing.T) {
	const exit = "main of host a failed (exit status 1); last output: "
	for _, c := range []struct {
		comment          string
		f                event.Failure
		describes, holds bool
	}{
		{
			`a_test.go:9: not within 10s: "replicas agree": they differ`,
			event.Failure{Kind: event.TimedOut, Message: `a_test.go:9: "replicas agree" still false after 10s: they differ`},
			true, true,
		},
		{
			"still running after 1h0m0s of virtual time",
			event.Failure{Kind: event.TimedOut, Message: `a_test.go:9: "it ends" still false after 59m, at the run's limit of 1h0m0s: no`},
			true, true,
		},
		{
			"a_test.go:9: host a is still running",
			event.Failure{Kind: event.TimedOut, Message: "a_test.go:9: host a is still running: the stop function of Embed has not returned"},
			true, true,
		},
		{
			"a_test.go:9: goroutine leak: 3m0s after the faults, host a has 2 goroutines",
			event.Failure{Kind: event.Leak, Message: "a_test.go:9: goroutine leak: after the faults, host a has 2 goroutines"},
			true, true,
		},
		{
			"host a used 10s of real time",
			event.Failure{Kind: event.Runaway, Name: event.Spin, Message: "host a used 10s of CPU time; allow it", Brief: "host a used 10s of real time"},
			true, true,
		},
		{
			exit + `"\t/go/proc.go:283"`,
			event.Failure{Kind: event.EarlyExit, Message: exit + `"FATAL no store"`, Detail: "FATAL no store\n\t/go/proc.go:283"},
			true, true,
		},
		{
			exit + `"time=2026-01-01T00:00:00.000Z level=ERROR msg=\"no store\""`,
			event.Failure{Kind: event.EarlyExit, Message: exit + `"ERROR no store"`},
			true, true,
		},
		{
			exit + `"time=2026-01-01T00:00:00.000Z level=ERROR msg=\"no config\""`,
			event.Failure{Kind: event.EarlyExit, Message: exit + `"ERROR no store"`},
			false, false,
		},
		{
			"helper_test.go:4: the write is lost",
			event.Failure{Kind: event.FailedCheck, Message: "a_test.go:9: the write is lost", Text: "the write is lost"},
			true, false,
		},
		{
			"helper_test.go:4: the read is stale",
			event.Failure{Kind: event.FailedCheck, Message: "a_test.go:9: the write is lost", Text: "the write is lost"},
			false, false,
		},
		{
			"host a panicked: &{0xc000010000 map[] panic the term went back <nil>}",
			event.Failure{Kind: event.Panic, Message: "host a panicked: the term went back", Text: "the term went back"},
			true, false,
		},
	} {
		s := Inline(1, "dst saved failure 12\n# "+c.comment+"\nend\n")
		if s.Err != nil {
			t.Fatal(s.Err)
		}
		describes, holds := s.Describes(&c.f), s.Holds(&c.f)
		if describes != c.describes || holds != c.holds {
			t.Errorf("%s, for %s: got describes %t, holds %t", c.comment, c.f.Message, describes, holds)
		}
	}
}
