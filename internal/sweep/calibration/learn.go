package calibration

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// These bounds keep the file small.
const (
	similarWorks     = 2 // for a method; further ones must set other fields
	mostWorks        = 6
	worksOfRun       = 2
	mostRefused      = 12
	longestArguments = 600
	longestError     = 160
)

// reliableCalls is how often a method has to succeed, without ever failing, to get the mark "succeeds".
const reliableCalls = 50

// A tally counts the results of a method.
type tally struct {
	succeeded   int
	blocksAlone bool           // see [calls.Made.IsAlone]
	errors      map[string]int // by their shape
	commonest   string         // an error with the most frequent shape
	unfit       string         // see [calls.Log.Unfit]
}

// learn adds the results of some calls to the profile. It reports whether a method has worked or blocked
// for the first time.
func (c *Calibrator) learn(made []calls.Made) (isNews bool) {
	producers := map[string]calls.Made{} // the call that has returned each variable
	generalize := func(variable string) string { return cmp.Or(producers[variable].Method, variable) }
	added := map[string]int{}
	for i, call := range made {
		if call.Closing {
			continue
		}
		for _, variable := range call.Results {
			producers[variable] = call
		}
		m, t := c.Profile.Method(call.Name), c.tallies[call.Name]
		m.Calls++
		if call.Status != nil {
			t.unfit = "no call has received the status of its stream"
		}
		example := calls.Call{Method: call.Method, Args: calls.Rename(call.Args, generalize), Variadic: call.Variadic}
		switch result, message := resultOf(made[i:]); result {
		case calls.Succeeded:
			isNews = isNews || len(m.Works) == 0 && isWorthKeeping(m, example)
			t.succeeded++
			if added[m.Name] < worksOfRun && isWorthKeeping(m, example) {
				added[m.Name]++
				m.Works = append(m.Works, example)
			}
		case calls.Failed:
			shape := event.Shape(message)
			if t.errors[shape] == 0 && len(m.Refused) < mostRefused {
				m.Refused = append(m.Refused, example)
			}
			t.errors[shape]++
			if t.errors[shape] > t.errors[event.Shape(t.commonest)] {
				t.commonest = message
			}
		case calls.Blocked:
			isNews = isNews || !m.Blocks
			m.Blocks = true
			t.blocksAlone = t.blocksAlone || call.IsAlone
			if message == "" && len(m.Works) == 0 && isWorthKeeping(m, example) { // it may just be slow
				m.Works = append(m.Works, example)
			}
		}
	}
	return isNews
}

// resultOf returns the result of the first of some calls. One that opens a stream succeeds with any
// arguments, so it counts as the stream's status. Without one, it fails if all later calls of the object do.
func resultOf(made []calls.Made) (result calls.Result, message string) {
	const horizon = 100 // calls within which an object is closed
	first := made[0]
	result, message = first.Result, first.Error
	if result == calls.Succeeded && first.Status != nil {
		return first.Status.Result, first.Status.Error
	}
	for _, later := range made[1:min(len(made), horizon)] {
		if later.Closing || !slices.Contains(first.Results, later.Receiver) {
			continue
		}
		if later.Result != calls.Failed || len(later.Args) > 0 {
			return first.Result, first.Error
		}
		result, message = later.Result, later.Error
	}
	return result, message
}

func isWorthKeeping(m *calls.Method, example calls.Call) bool {
	arguments := example.Arguments()
	isEqual := func(old calls.Call) bool { return old.Arguments() == arguments }
	isSimilar := func(old calls.Call) bool { return slices.EqualFunc(old.Args, example.Args, hasSameForm) }
	switch {
	case len(arguments) > longestArguments, len(m.Works) >= mostWorks, slices.ContainsFunc(m.Works, isEqual):
		return false
	case len(m.Works) < similarWorks:
		return true
	}
	return !slices.ContainsFunc(m.Works, isSimilar)
}

// hasSameForm reports whether two values differ only in their literals.
func hasSameForm(a, b calls.Value) bool {
	sameText := a.Text == b.Text || a.Kind == calls.Literal
	return a.Kind == b.Kind && a.Key == b.Key && sameText && slices.EqualFunc(a.Elements, b.Elements, hasSameForm)
}

// conclude sets the marks that depend on all runs. A person may have removed "succeeds" from the file,
// so only a new method can gain it.
func (c *Calibrator) conclude() {
	for _, m := range c.Profile.Methods {
		t := c.tallies[m.Name]
		earlier, isOld := c.earlier[m.Name]
		m.Succeeds = len(t.errors) == 0 && !t.blocksAlone && (earlier.Succeeds || !isOld && t.succeeded >= reliableCalls)
		m.Succeeds = m.Succeeds && c.outlastsQuotas(m)
		m.Error = ""
		if len(m.Works) == 0 {
			m.Error = text.Shorten(cmp.Or(t.commonest, t.unfit), longestError)
		}
	}
}

// outlastsQuotas reports whether a method of the client still succeeds after more calls than a seed makes.
// Otherwise a quota or a rate limit would look like a failure to recover.
func (c *Calibrator) outlastsQuotas(m *calls.Method) bool {
	const callsOfOperation = 16
	examples := m.Standalone()
	if len(examples) == 0 {
		return false
	}
	script := new(calls.Script)
	for i := range callsOfOperation {
		call := examples[i%len(examples)]
		call.Operation = calls.Every
		call.Receiver = calls.Client
		call.Method = m.Name
		script.Calls = append(script.Calls, call)
	}
	o := c.Run(1, c.Setup, script)
	if o.Failed() && o.Failures[0].Kind != event.TimedOut { // a quota may make calls wait, but not crash
		record(m, findingOf(o.Failures[0]), o)
	}
	return !o.Failed() && len(o.Calls.Made) > 0 && !slices.ContainsFunc(o.Calls.Made, hasFailed)
}
