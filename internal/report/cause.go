package report

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

// A Cause is what a minimized run shows about its bug. It has no hosts, times or values, so it can be
// compared with that of another seed or another sweep.
type Cause struct {
	Faults point.Needs `json:"faults,omitempty"` // that the failure requires
	Error  string      `json:"error,omitempty"`  // see [event.Failure.LastError]

	// Disturbances are what the failure requires besides Faults. If it is known to require neither,
	// Suspects are those that no rerun has ruled out. Causes are compared without both.
	Disturbances []Disturbance `json:"disturbances,omitempty"`
	Suspects     []Disturbance `json:"suspects,omitempty"`

	// Line is that of the write that was lost, of the call that the disk has failed, or of the update
	// that a crash has interrupted. An update in place has the line of its truncation. It identifies the
	// point better than a file does, since one function may write many.
	Line string `json:"line,omitempty"`

	Avoidable point.Needs `json:"-"` // those of Faults that the test does not script itself

	// Unproven is set if the faults may only shift the run, or if time ran out before reruns tested them.
	Unproven bool `json:"unproven,omitempty"`
}

// A Disturbance names a departure from an ideal machine or network, such as "packet loss".
type Disturbance string

// Equal reports whether two failures have one cause, whatever their messages are. Several kinds of
// faults can damage the same write, so the line takes precedence over them.
func (c *Cause) Equal(d *Cause) bool {
	sameError := c.Error != "" && c.Error == d.Error
	return sameError && (c.SharesLine(d) || slices.Equal(c.Faults, d.Faults))
}

// FitsFaults reports whether a run with some faults can have the cause of a failure of a kind.
func (c *Cause) FitsFaults(faults point.Family, kind event.FailureKind) bool {
	// A leak is in a process that has survived. To that one, the end of a peer is a broken connection.
	const outages = point.Connections | point.Restarts | point.Crashes
	if kind == event.Leak && faults.Broad()&outages != 0 {
		faults |= outages
	}
	return faults.Covers(c.Faults.Families())
}

// Resembles reports whether two failures with about the same message have one cause. One of them may
// need further faults, which only prepare the others.
func (c *Cause) Resembles(d *Cause, kind event.FailureKind) bool {
	if c.SharesLine(d) && c.Error == d.Error {
		return true
	}
	own := c.Faults.Families()
	other := d.Faults.Families()
	nested := (d.FitsFaults(own, kind) || c.FitsFaults(other, kind)) && (own == 0) == (other == 0)
	sameError := c.Error == "" || d.Error == "" || event.Alike(c.Error, d.Error)
	faultsMayMatch := nested || c.Unproven || d.Unproven
	return faultsMayMatch && sameError
}

// SharesLine reports whether two causes have a line, and the same one.
func (c *Cause) SharesLine(d *Cause) bool { return c.Line != "" && c.Line == d.Line }

// IsElsewhere reports whether two causes have different lines.
func (c *Cause) IsElsewhere(d *Cause) bool { return c.Line != "" && d.Line != "" && c.Line != d.Line }

// String says which faults the failure requires.
func (c *Cause) String() string {
	switch {
	case c.needs() == "":
		return "requires no fault"
	case c.Unproven || len(c.Suspects) > 0:
		return "may require " + c.needs()
	}
	return "requires " + c.needs()
}

// needs lists the faults and disturbances.
func (c *Cause) needs() string {
	var names []string
	for _, n := range c.Faults {
		names = append(names, n.String())
	}
	for _, d := range slices.Concat(c.Disturbances, c.Suspects) {
		names = append(names, string(d))
	}
	return strings.Join(names, "; ")
}
