package point

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/dstkit/dst/sched"
)

// A Visit is one time that a host is just before or after a point.
type Visit struct {
	Host    string
	After   bool
	Op      Op
	Role    Role
	Subject string // the actual path or name, without wildcards
	Peer    string // or ""
	About   string // the fault, for Ask
}

// A Place selects the visits of one or more points.
type Place struct {
	Host     string
	After    bool
	Op       Op     // a set
	Response bool   // selects the messages of a host that was dialed, instead of requests
	Pattern  string // for the subject
	Peer     string // a pattern, or "" for any
	About    string `json:",omitempty"` // the fault, for Ask; "" for any
}

// Matches reports whether p selects v.
func (p *Place) Matches(v *Visit) bool {
	switch {
	case p.After != v.After || p.Op&v.Op == 0 || p.Host != v.Host:
		return false
	case v.Op == Run:
		return matchesLine(p.Pattern, v.Subject)
	case v.Op == Ask:
		return (p.About == "" || p.About == v.About) && matchesMessage(p.Pattern, v.Subject)
	case v.Op == Connect:
		return matchedPrefixes(p.Pattern, v.Subject)[len(v.Subject)]
	case v.Op&Messages == 0:
		return matchesPath(p.Pattern, v.Subject)
	}
	return p.Response == (v.Role != Request) && (p.Peer == "" || matchedPrefixes(p.Peer, v.Peer)[len(v.Peer)]) &&
		matchesMessage(p.Pattern, v.Subject)
}

// String returns a text such as `after kv sends response "PUT /*" to client`.
func (p Place) String() string {
	s := "before "
	if p.After {
		s = "after "
	}
	s += p.Host + " " + p.Op.String() + " "
	if p.Response {
		s += string(Response) + " "
	} else if p.Op&Messages != 0 {
		s += string(Request) + " "
	}
	switch s += strconv.Quote(p.Pattern); {
	case p.Peer == "":
		return s
	case p.Op == Receive:
		return s + " from " + p.Peer
	}
	return s + " to " + p.Peer
}

// A Step is a fault at a place. In a scenario, each step waits for its place from the moment at
// which the fault of the previous one begins.
type Step struct {
	Place
	Nth   int           // the visit that triggers the fault, from 1; 0 also means the first
	Later time.Duration // from that visit to the fault; with 0, the call is suspended until then
	Action

	Function string `json:",omitempty"` // that was at the point, as a comment for readers: see [Tally]
}

// Check returns an error if the parts of a step contradict each other. It may still be incomplete.
func (s *Step) Check() error {
	switch k := s.Kind; {
	case (k == Delay || k == Late) && s.For <= 0:
		return fmt.Errorf("expected a positive duration, found %v", s.For)
	case s.Later < 0 || s.For < 0:
		return fmt.Errorf("expected a duration that is not negative, found %v", min(s.Later, s.For))
	case s.Stall < 0:
		return fmt.Errorf("expected a stall that is not negative, found %v", s.Stall)
	case s.Stall > 0 && k != "" && !k.Interrupts():
		return fmt.Errorf("a stall goes with a crash, power loss, stop or pause, found the fault %q", k)
	case s.Stall > 0 && s.Later > 0:
		return errors.New("a stall keeps the goroutine at its point, so the fault cannot also come later")
	case s.Op == Run && s.After:
		return fmt.Errorf("expected a point before a line, found the point %v", s.Place)
	case s.Op == Run && CheckLine(s.Pattern) != nil:
		return CheckLine(s.Pattern)
	case s.Keep < 0:
		return fmt.Errorf("expected a size that is not negative, found %d", s.Keep)
	case k == Apply && (s.Op != Ask || s.After):
		return fmt.Errorf("expected a point of InRequest for a fault without an Inject function, found the point %v", s.Place)
	case s.Op == Ask && (k != "" && k != Apply || s.Stall > 0 || s.Later > 0):
		return fmt.Errorf("the point %v takes only a fault without an Inject function, and no delay", s.Place)
	case k == Inject && len(s.Hosts) > 1:
		return fmt.Errorf("expected one host for the fault %q, found %d", s.Origin, len(s.Hosts))
	case k == Apply && len(s.Hosts) == 0:
	case k == Fail && (s.After || s.Op&(Network|Run) != 0):
		return fmt.Errorf("expected a point before an operation on a file, found the point %v", s.Place)
	case k != Fail && k != Apply && k.OnCall() && (s.After || s.Op != Send):
		return fmt.Errorf("expected a point before a message is sent, found the point %v", s.Place)
	case k == Reject && s.Response:
		return fmt.Errorf("expected a point before a request is sent, found the point %v", s.Place)
	case k.OnConnection() && s.Op&Network == 0:
		return fmt.Errorf("expected the point of a message or a connection, found the point %v", s.Place)
	case k.OnCall() && s.Later > 0:
		return fmt.Errorf("the fault %q applies to the call at its point, so it cannot come later", k)
	case (k.OnCall() || k.OnConnection() || k == Custom) && (len(s.Hosts) > 0 || s.For > 0 && k != Delay && k != Late && k != Duplicate):
		return fmt.Errorf("the fault %q takes neither hosts nor a duration", k)
	}
	return nil
}

// A Trigger counts the visits that a step waits for.
type Trigger struct {
	Step
	Seen int
}

// Reached counts v if the step's place selects it, and reports whether the fault is due. If the
// caller cannot inject it now, it is due again at the next visit.
func (t *Trigger) Reached(v *Visit) bool {
	if !t.Matches(v) {
		return false
	}
	t.Seen++
	return t.Seen >= cmp.Or(t.Nth, 1)
}

// StepSubject is the subject of the decisions by which a plan keeps the steps of a [Scenario]. They
// are numbered from 0.
const StepSubject sched.Thing = "step"

// IsStepDecision reports whether d is the decision to take a step.
func IsStepDecision(d sched.Decision) bool {
	return d.Choice == sched.ChooseFault && d.Key == StepSubject.Key()
}

// A Scenario holds the faults that replace the random ones of a run.
type Scenario struct {
	Steps []Step
	Chaos int `json:",omitempty"` // how many calls of dst.World.Chaos precede the one that injects them

	Cues []Cue `json:",omitempty"` // in place of Steps, for a search; they are never saved
}

// Taken returns s with only the steps whose decisions a plan has kept, or nil if none is left.
func (s *Scenario) Taken(kept []sched.Decision) *Scenario {
	taken := new(Scenario)
	for i := 0; s != nil && i < len(s.Steps); i++ {
		if slices.ContainsFunc(kept, func(d sched.Decision) bool { return IsStepDecision(d) && d.Nth == uint64(i) }) { //nolint:gosec // not negative
			taken.Steps, taken.Chaos = append(taken.Steps, s.Steps[i]), s.Chaos
		}
	}
	if taken.Steps == nil {
		return nil
	}
	return taken
}
