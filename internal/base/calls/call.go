// Package calls describes the calls that package autocall generates. A call is data, and prints as a
// Go statement. So minimization can edit it, and reports, saved failures and calibration files all
// have one notation.
package calls

import (
	"slices"
	"strconv"
	"strings"
)

// The variables that no call defines.
const (
	Client   = "client"
	Context  = "ctx"
	Examples = "examples"
)

// The functions that stand for arguments without a literal.
const (
	Background  = "context.Background" // a context that is canceled only if its call blocks
	CancelAfter = "cancelAfter"        // one that is canceled after some nanoseconds
	Drained     = "drained"            // a channel of some capacity, from which a goroutine receives
	Stub        = "stub"               // a function that returns zeros
	New         = "new"
	Repeat      = "strings.Repeat"
)

// Blank is the variable of a result that cannot be used.
const Blank = "_"

// A Kind is a form of expression.
type Kind uint8

// The kinds of values.
const (
	Literal   Kind = iota // Text is a number, a quoted string or a Boolean
	Reference             // Text is a variable, and Path selects a part of it
	Function              // Text is a function or a conversion, and Elements are its arguments
	Composite             // Text is a type, which follows & for a pointer
)

// A Value is an expression for an argument. It is never changed, so values may share their elements.
type Value struct {
	Kind     Kind
	Text     string
	Path     string  `json:",omitempty"` // such as ".Items[0].ID"
	Key      string  `json:",omitempty"` // of an element: the name of a field, or the literal of a map's key
	Elements []Value `json:",omitempty"`
}

func (v Value) String() string {
	prefix := ""
	if v.Key != "" {
		prefix = v.Key + ": "
	}
	switch v.Kind {
	case Function:
		return prefix + v.Text + "(" + join(v.Elements) + ")"
	case Composite:
		return prefix + v.Text + "{" + join(v.elided()) + "}"
	}
	return prefix + v.Text + v.Path
}

// elided returns the elements of a composite value, without the types that its own implies.
func (v Value) elided() []Value {
	elements := slices.Clone(v.Elements)
	for i, e := range elements {
		if e.Kind == Composite && v.Text == "[]"+strings.Replace(e.Text, "&", "*", 1) {
			elements[i].Text = ""
		}
	}
	return elements
}

func join(values []Value) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, v.String())
	}
	return strings.Join(texts, ", ")
}

// Simpler returns values that may take the place of v, the simplest first.
func (v Value) Simpler() []Value {
	const shortText = 16
	isText := v.Kind == Literal && strings.HasPrefix(v.Text, `"`)
	switch {
	case v.Kind == Function && (v.Text == Background || v.Text == CancelAfter):
		return []Value{{Kind: Reference, Text: Context}}
	case v.Kind == Function && v.Text == Repeat, isText && len(v.Text) > shortText:
		return []Value{{Text: `"x"`}}
	case v.Kind == Reference && v.Text != Context: // at most one of these has its type
		return []Value{{Text: `"k0"`}, {Text: "1"}}
	case v.Kind != Literal, isText, v.Text == "false", v.Text == "0":
		return nil
	case v.Text == "true":
		return []Value{{Text: "false"}}
	case v.Text == "1":
		return []Value{{Text: "0"}}
	}
	return []Value{{Text: "0"}, {Text: "1"}}
}

// Rename returns the values with other variables in their references.
func Rename(values []Value, rename func(variable string) string) []Value {
	values = slices.Clone(values)
	for i, v := range values {
		if v.Kind == Reference {
			values[i].Text = rename(v.Text)
		}
		values[i].Elements = Rename(v.Elements, rename)
	}
	return values
}

// The values of [Call.Operation] that are not the ID of an operation.
const (
	Every    = 0  // the call is made by each operation that has none of its own
	Recovery = -1 // it is made on each node, to check that the node has recovered
)

// A Call is a call of a method.
type Call struct {
	Operation int      // see dst.Call.ID
	Results   []string `json:",omitempty"` // a variable for each
	Receiver  string   // a variable
	Method    string
	Args      []Value `json:",omitempty"`
	Variadic  bool    `json:",omitempty"` // the last argument is a slice of the variadic ones
}

// String returns the call as a statement.
func (c Call) String() string {
	statement := c.Receiver + "." + c.Method + c.Arguments()
	isNamed := func(variable string) bool { return variable != Blank }
	if !slices.ContainsFunc(c.Results, isNamed) {
		return statement
	}
	return strings.Join(c.Results, ", ") + " := " + statement
}

// Arguments returns the list of arguments, in parentheses.
func (c Call) Arguments() string {
	if !c.Variadic {
		return "(" + join(c.Args) + ")"
	}
	last := len(c.Args) - 1
	if rest := c.Args[last]; rest.Kind == Composite {
		return "(" + join(slices.Concat(c.Args[:last], rest.Elements)) + ")"
	}
	return "(" + join(c.Args) + "...)"
}

// Uses returns the variables of the receiver and the arguments.
func (c Call) Uses() []string {
	variables := []string{c.Receiver}
	Rename(c.Args, func(variable string) string {
		variables = append(variables, variable)
		return variable
	})
	return variables
}

// A Script lists all the generated calls of a run, in place of those that its seed would give. A call
// is left out if a variable that it uses does not exist.
type Script struct{ Calls []Call }

// String returns the lines of the calls.
func (s *Script) String() string {
	if s == nil {
		return "none"
	}
	var b strings.Builder
	for _, c := range s.Calls {
		b.WriteString(c.Line() + "\n")
	}
	return b.String()
}

// Line returns the call as a saved failure has it.
func (c Call) Line() string { return "call " + strconv.Itoa(c.Operation) + ": " + c.String() }
