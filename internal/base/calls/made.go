package calls

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
)

// A Result says how a call has ended.
type Result uint8

// The results.
const (
	Running   Result = iota // it has not returned
	Succeeded               // it has returned nil, or io.EOF
	Failed                  // it has returned another error
	Canceled                // likewise, after its context was canceled early
	Blocked                 // it was still waiting when its operation ran out of time
)

// A Made is a call that a run has made.
type Made struct {
	Call
	Name    string // of the method: see [Method.Name]
	Node    string // of a cluster, or ""
	At      time.Duration
	Result  Result
	Error   string
	CanEnd  bool // it has a context, or a receiver that can be closed
	IsAlone bool // no object was open, apart from its receiver and the parents of that
	Closing bool // it is the Close at the end of an object's life, which no script lists

	Status *Status // of the stream that it has opened or sent on, or nil
}

// A Status says how a stream has ended. Its Result is Running if the run has not seen that.
type Status struct {
	Result Result
	Error  string
}

// ScriptOf returns the script that makes the same calls.
func ScriptOf(made []Made) *Script {
	s := new(Script)
	for _, m := range made {
		if !m.Closing {
			s.Calls = append(s.Calls, m.Call)
		}
	}
	return s
}

// Names returns the methods of some calls, each once.
func Names(made []Made) []string {
	var names []string
	for _, m := range made {
		if !m.Closing && !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Listing returns calls as lines of Go. A comment starts each operation, and only the results that are
// used have variables.
func Listing(made []Made) []string {
	variables := shortVariables(made)
	rename := func(variable string) string {
		if short, ok := variables[variable]; ok {
			return short
		}
		return variable
	}
	var lines []string
	for i, m := range made {
		if i == 0 || m.Operation != made[i-1].Operation {
			lines = append(lines, "// "+m.heading())
		}
		c := m.Call
		c.Receiver = rename(c.Receiver)
		c.Args = Rename(c.Args, rename)
		c.Results = nil
		for _, variable := range m.Results {
			c.Results = append(c.Results, cmp.Or(variables[variable], Blank))
		}
		lines = append(lines, c.String()+m.remark())
	}
	return lines
}

// shortVariables numbers the variables that some calls define and use.
func shortVariables(made []Made) map[string]string {
	used := map[string]bool{}
	for _, m := range made {
		for _, variable := range m.Uses() {
			used[variable] = true
		}
	}
	short := map[string]string{}
	for _, m := range made {
		for _, variable := range m.Results {
			if used[variable] {
				short[variable] = fmt.Sprint("v", len(short)+1)
			}
		}
	}
	return short
}

func (m Made) heading() string {
	heading := fmt.Sprintf("operation %d", m.Operation)
	switch m.Operation {
	case Every:
		return "each operation"
	case Recovery:
		return "to check for recovery"
	}
	if m.Node != "" {
		heading += " on node " + m.Node
	}
	return heading + ", at " + text.Seconds(m.At)
}

func (m Made) remark() string {
	const longest = 80
	switch m.Result {
	case Running:
		return " // has not returned"
	case Blocked:
		return " // blocks"
	case Failed, Canceled:
		return " // " + text.Shorten(text.OneLine(strings.Join(strings.Fields(m.Error), " ")), longest)
	}
	return ""
}
