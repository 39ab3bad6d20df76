package diagnose

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestRaceConcernsAPanic(t *testing.T) {
	own := event.Frame{Function: "example.com/app.serve", File: "/app/app_test.go"}
	transport := event.Frame{Function: "google.golang.org/grpc/internal/transport.write", File: "/mod/grpc@v1/internal/transport/t.go"}
	library := event.Frame{Function: "github.com/dstkit/dst/oracle.Check", File: "/mod/dst@v0/oracle/check.go"}
	itsPart := event.Frame{Function: "github.com/dstkit/dst/sched.Go", File: "/mod/dst@v0/sched/go.go"}
	for name, c := range map[string]struct {
		kind                    event.FailureKind
		fails, contested, rival event.Frame
		want                    bool
	}{
		"inside another library":       {event.Panic, own, transport, transport, false},
		"one side in the user's code":  {event.Panic, library, transport, own, true},
		"in the module that panics":    {event.Panic, library, itsPart, transport, true},
		"for a failure without a line": {event.FailedCheck, own, transport, transport, true},
	} {
		q := new(inquiry)
		q.failure = event.Failure{Kind: c.kind, Place: c.fails}
		var r race
		r.contested.stack, r.rival.stack = []event.Frame{c.contested, own}, []event.Frame{c.rival}
		if got := q.concerns(r); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
