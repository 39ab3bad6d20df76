package sweep

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/trial"
)

var mutations = []struct {
	Mutation
	what string
	need string // what has to happen for it to make a difference
	fine bool   // some services are right to survive it
}{
	{trial.NoFileSync, "fsync of files does nothing", "a host's fsync", false},
	{trial.NoDirSync, "fsync of folders does nothing, and names in them are lost", "a host's fsync of a folder", false},
	{trial.ResetDisk, "hosts that boot again have forgotten their files", "a restart of a host that had changed its files", false},
	{trial.DuplicateUDP, "each datagram arrives twice", "a datagram", true},
}

// runMutations asks of each mutation whether the test notices it, and tells.
func (r *runner) runMutations(t *testing.T, spans []span) {
	var b strings.Builder
	ran := count(spans)
	fmt.Fprintf(&b, "does the test notice? (%d seeds)\n", ran)
	for _, m := range mutations {
		found, differs := r.notices(t, m.Mutation, spans)
		switch {
		case found != "":
		case differs == 0:
			found = "made no difference: no seed had " + m.need
		case m.fine:
			found = "not noticed, which is right if the service expects it"
		default:
			found = "NOT NOTICED"
		}
		fmt.Fprintf(&b, "    %s: %s\n", m.what, found)
	}
	r.notice(t, strings.TrimSpace(b.String()))
}

// notices runs seeds with a mutation until one fails, and says which. Differs is how often the
// mutation made a difference.
func (r *runner) notices(t *testing.T, m Mutation, spans []span) (found string, differs int) {
	running.Lock()
	defer running.Unlock()
	for seed := range eachSeed(spans) {
		if why := r.stops(); why != "" {
			t.Fail()
			return "unknown: stopped " + why, differs
		}
		w := r.again(t, seed, Request{Mutation: m})
		differs += w.Noticed
		if len(w.Failures) == 0 {
			continue
		}
		if len(r.again(t, seed, Request{}).Failures) > 0 {
			t.Fatalf("dst: -dst.mutate needs a test that passes, but seed %d fails without a mutation\nrerun: %s", seed, r.rerun(seedFlag(seed)))
		}
		text, _, _ := strings.Cut(w.Failures[0].Message, "\n")
		return fmt.Sprintf("noticed under seed %d: %s", seed, text), differs
	}
	return "", differs
}
