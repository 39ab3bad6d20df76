package cause

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

// Requirements are what a minimized run shows about its bug. They have no hosts, times or values, so they
// can be compared with those of another seed or another sweep.
type Requirements struct {
	Faults point.Needs `json:"faults,omitempty"` // that the failure requires
	Error  string      `json:"error,omitempty"`  // see [LastError]

	// Disturbances are what the failure requires besides Faults. If it is known to require neither,
	// Suspects are those that no rerun has ruled out. Causes are compared without both.
	Disturbances []Disturbance `json:"disturbances,omitempty"`
	Suspects     []Disturbance `json:"suspects,omitempty"`

	// Line is that of the write that was lost, of the call that the disk has failed, or of the update
	// that a crash has interrupted. An update in place has the line of its truncation. It identifies the
	// point better than a file does, since one function may write many.
	Line string `json:"line,omitempty"`

	// Inputs are the lines of the test's draws that the failure requires.
	Inputs []string `json:"inputs,omitempty"`

	// Request is the one whose exchange a fault has interrupted, without its values. Several kinds of faults
	// can do that, with the same effect.
	Request string `json:"request,omitempty"`

	// Lock is the line that has acquired the lock of a deadlock. It is chance which goroutines then block
	// behind that one, and which check notices.
	Lock string `json:"lock,omitempty"`

	Avoidable point.Needs `json:"-"` // those of Faults that the test does not script itself

	// Unproven is set if the faults may only shift the run, or if time ran out before reruns tested them.
	Unproven bool `json:"unproven,omitempty"`
}

// A Disturbance names a departure from an ideal machine or network, such as "packet loss".
type Disturbance string

// These disturbances are a part of any real run.
const (
	PacketLatency Disturbance = "packet latency"
	DiskLatency   Disturbance = "disk latency"
	Stall         Disturbance = "stall"
	Quirk         Disturbance = "quirk"
)

// IsFaultFree reports whether the failure needs nothing that a healthy machine and network lack.
func (r *Requirements) IsFaultFree() bool {
	healthy := []Disturbance{PacketLatency, DiskLatency, Stall, Quirk}
	isFault := func(d Disturbance) bool { return !slices.Contains(healthy, d) }
	return len(r.Faults) == 0 && !slices.ContainsFunc(slices.Concat(r.Disturbances, r.Suspects), isFault)
}

// endsLike reports whether two failures have one cause, whatever their messages are. Several kinds of
// faults can damage the same write, so the line takes precedence over them. Without a line, neither
// the lack of any fault nor the error of an outage tells one bug from another.
func (r *Requirements) endsLike(s *Requirements) bool {
	if !r.HasError(s.Error) {
		return false
	}
	sameFaults := len(r.Faults) > 0 && slices.Equal(r.Faults, s.Faults)
	sharesInput := slices.ContainsFunc(r.Inputs, func(line string) bool { return slices.Contains(s.Inputs, line) })
	sameInput := sharesInput && len(r.Faults)+len(s.Faults) == 0
	return r.SharesLine(s) || (sameFaults || sameInput) && !outage.MatchString(r.Error)
}

// HasError reports whether the failure ends in an error, apart from its values. See [LastError].
func (r *Requirements) HasError(lastError string) bool {
	return r.Error != "" && slices.Equal(plainWords(r.Error), plainWords(lastError))
}

// IsSpecific reports whether other failures with the same error probably have this cause too.
func (r *Requirements) IsSpecific() bool {
	needsOnlyInputs := len(r.Inputs) > 0 && len(r.Faults) == 0
	return r.Line != "" || needsOnlyInputs && !outage.MatchString(r.Error)
}

// SharesTrigger reports whether the faults of two causes hit the same update of a file, or the same request.
func (r *Requirements) SharesTrigger(s *Requirements) bool {
	return r.SharesLine(s) || r.Request != "" && r.Request == s.Request
}

// SharesLock reports whether two causes are the same deadlock.
func (r *Requirements) SharesLock(s *Requirements) bool { return r.Lock != "" && r.Lock == s.Lock }

// FitsFaults reports whether a run with some faults can have the cause.
func (r *Requirements) FitsFaults(faults point.Family) bool {
	return faults.Covers(r.Faults.Families())
}

// Excludes reports whether two failures with one symptom need unrelated faults. One of them may need
// further faults, which only prepare the others.
func (r *Requirements) Excludes(s *Requirements) bool {
	own := r.Faults.Families()
	other := s.Faults.Families()
	nested := (s.FitsFaults(own) || r.FitsFaults(other)) && (own == 0) == (other == 0)
	isRelated := nested || r.SharesTrigger(s) || r.Unproven || s.Unproven
	return !isRelated || r.differsAt(s, point.CustomFaults)
}

// fileFaults have a file as their point.
const fileFaults = point.DiskErrors | point.LostData

// DamagesOtherFile reports whether two causes need faults of different files. One line may write many.
func (r *Requirements) DamagesOtherFile(s *Requirements) bool {
	return !r.SharesLine(s) && r.differsAt(s, fileFaults)
}

// differsAt reports whether two causes have points among some families, but none in common. A file and
// its directory count as one point.
func (r *Requirements) differsAt(s *Requirements, families point.Family) bool {
	own := r.pointsOf(families)
	other := s.pointsOf(families)
	for _, p := range own {
		if slices.ContainsFunc(other, func(q string) bool { return isWithin(p, q) || isWithin(q, p) }) {
			return false
		}
	}
	return len(own) > 0 && len(other) > 0
}

func (r *Requirements) pointsOf(families point.Family) []string {
	var points []string
	for _, n := range r.Faults {
		if n.Family&families != 0 && n.Point != "" {
			points = append(points, n.Point)
		}
	}
	return points
}

func isWithin(file, directory string) bool {
	return strings.HasPrefix(file+"/", strings.TrimSuffix(directory, "/")+"/")
}

// SharesLine reports whether two causes have a line, and the same one.
func (r *Requirements) SharesLine(s *Requirements) bool { return r.Line != "" && r.Line == s.Line }

// String says which faults the failure requires.
func (r *Requirements) String() string {
	switch {
	case r.List() == "":
		return "requires no fault"
	case r.Unproven || len(r.Suspects) > 0:
		return "may require " + r.List()
	}
	return "requires " + r.List()
}

// List lists the faults and disturbances.
func (r *Requirements) List() string {
	var names []string
	for _, n := range r.Faults {
		names = append(names, n.String())
	}
	for _, s := range slices.Concat(r.Disturbances, r.Suspects) {
		names = append(names, string(s))
	}
	return strings.Join(names, "; ")
}
