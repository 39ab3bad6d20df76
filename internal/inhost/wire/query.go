package wire

import "fmt"

// GOROOT is where the tests find the go command, apart from their PATH.
const GOROOT = "/usr/local/go"

// A Query is what a test binary needs from the go command, usually for its stand-in. If the
// binary lacks the [Answer], it sends the query and exits. The hunt then starts it again.
type Query struct {
	Tests bool // it is for the ordinary executable of the tests, which call C; the other fields are zero

	Dir      string // absolute
	Patterns []string
	Tags     []string
	List     List // zero for a build

	NoCgo     bool
	Variables []string // that the flag -X of the linker sets; sorted
	Values    []string // of these variables
}

// List holds the flags of go list.
type List struct {
	Wanted                        bool
	Modules, Deps, Tolerant, Find bool
	Format                        string
	JSON                          bool
	Fields                        string // of -json
}

// Key identifies the query.
func (q Query) Key() string { return fmt.Sprintf("%#v", q) }

// General returns the query without its values. They may differ from seed to seed, as a build date
// does, so an answer covers all values unless it has a native program.
func (q Query) General() Query {
	q.Values = nil
	return q
}

// Answers are stored by [Query.Key].
type Answers map[string]Answer

// Find returns the answer to a query.
func (all Answers) Find(q Query) (a Answer, ok bool) {
	if a, ok = all[q.Key()]; !ok {
		a, ok = all[q.General().Key()]
	}
	return a, ok
}

// An Answer is the result of a query.
type Answer struct {
	Packages int     // that a build has matched
	Programs []Built // the main packages among them

	Executable, Digest string // the real file of the tests, and its hash

	Stdout, Stderr string
	Failed         bool
	Unsupported    string // why the command cannot be imitated, or ""
}

// A Built is a program in the test binary.
type Built struct {
	Name    string // for package linked
	Command string // the default name of its file
}
