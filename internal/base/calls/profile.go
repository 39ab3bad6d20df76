package calls

import (
	"slices"
	"unicode"
	"unicode/utf8"
)

// A Profile is what calibration has learned about the methods of a client.
type Profile struct {
	Comments []string // that precede the first method in the file
	Methods  []*Method
}

// Method returns the method with a name, or nil.
func (p *Profile) Method(name string) *Method {
	i := slices.IndexFunc(p.Methods, func(m *Method) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return p.Methods[i]
}

// Findings returns those of all methods.
func (p *Profile) Findings() (all []Finding) {
	for _, m := range p.Methods {
		all = append(all, m.Findings...)
	}
	return all
}

// A Method is a method of the client, or of an object that a call returns.
type Method struct {
	Name string // "Begin" for the client, and "kv.Tx.Commit" for an object

	Skip     bool // it is never called
	Blocks   bool // it may wait until its context ends, or its receiver is closed
	Stops    bool // the node serves no more until it is restarted
	Succeeds bool // it has never returned an error, and has blocked only while an object was open

	// Works holds arguments with which the method has succeeded. A reference among them names the
	// method whose result it uses, in place of a variable.
	Works []Call

	// The file does not have these fields, which only calibration uses.
	Refused []Call // like Works, with arguments for each error
	Calls   int

	Error    string // the most frequent, if the method has never succeeded
	Findings []Finding
	Comments []string // of a person who has edited the file
}

// Standalone returns the entries of Works that need no result of another call.
func (m *Method) Standalone() []Call {
	needsResult := func(c Call) bool { return slices.ContainsFunc(c.Uses(), IsMethod) }
	return slices.DeleteFunc(slices.Clone(m.Works), needsResult)
}

// IsMethod reports whether the start of a reference is a method, as in [Method.Works], and not a variable.
func IsMethod(name string) bool {
	first, _ := utf8.DecodeRuneInString(name)
	return unicode.IsUpper(first)
}

// A Finding is a failure that needs no faults and no concurrency.
type Finding struct {
	Message string
	Place   string   // the function and line of a panic, or ""
	Calls   []string // a comment with the seed, and a [Listing]
}
