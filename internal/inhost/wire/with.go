package wire

import (
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/service"
)

// With is what the flag -with asks for.
type With struct {
	Servers  []Server
	Services []service.Program // that run on the test's host before the tests start
	Docker   bool              // the stand-in is wanted, even if the tests import no known client
	Warm     bool              // start the servers, which builds their cached directories, and run no test
}

// A Server is a database server, and how it appears at the test's localhost.
type Server struct {
	service.Server
	Clients []string   // the executables of its command-line clients on the real machine
	Ports   []uint16   // further ports that lead to it
	Hosts   []string   // further names that lead to it
	Strict  Strictness // what the user has fixed
}

// Published returns the address that the tests' variables describe.
func (s Server) Published() customary.Address {
	a := s.Address
	if a.Host = "localhost"; a.Kind.SQL() && !s.Strict.Password {
		a.Password = "dst" // the server accepts any
	}
	return a
}

// Strictness says which parts of a login the server checks as usual. For the others, whatever the
// tests ask for is made to work.
type Strictness struct{ User, Password, Database bool }

// Notes are what the surroundings of the test's host have to say about a seed.
type Notes struct {
	Substitutions []Substitution   `json:",omitempty"`
	Unsupported   []string         `json:",omitempty"` // a sentence for each request that was refused
	Unserved      []route.Endpoint `json:",omitempty"` // of localhost: dialed while nothing listened
	Unknown       []string         `json:",omitempty"` // host names that were looked up in vain
	Contacts      []Contact        `json:",omitempty"`
}

// A Contact is something that happened between the tests and a server of -with.
type Contact struct {
	Server string // its host
	Port   uint16 // that the tests dialed, or 0 for a socket file
	Kind   ContactKind
}

// A ContactKind says what happened in a [Contact].
type ContactKind int

// The kinds of contacts.
const (
	Connected ContactKind = iota + 1
	Addressed             // a client spoke the server's protocol
	Undefined             // a statement named a table, type or function that does not exist
	Duplicate             // a statement created a table or type that exists
)

// A Substitution is something that ran in place of what the tests asked for.
type Substitution struct {
	Asked string `json:"asked"` // such as "postgres:16"
	Ran   string `json:"ran"`   // such as "15.18"
}
