package wire

import (
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/hook"
)

// With is what the flag -with asks for.
type With struct {
	Servers  []Server
	Services []Program // that run on the test's host before the tests start
	Docker   bool      // the stand-in is wanted, even if the tests import no known client
	Warm     bool      // start the servers, which builds their cached directories, and run no test
}

// A Server is a database server at the test's localhost.
type Server struct {
	// Address is how the variables describe it. Its role and database exist from the start.
	customary.Address
	Name    string            // of its host
	Program string            // its executable on the real machine
	Clients []string          // the executables of its command-line clients there
	Ports   []uint16          // further ports that lead to it
	Hosts   []string          // further names that lead to it
	Strict  Strictness        // what the user has fixed
	Options map[string]string // the server's own settings

	Schema, Migrations string   // an absolute path, or ""
	Setup              *Program // or nil
}

// Strictness says which parts of a login the server checks as usual. For the others, whatever the
// tests ask for is made to work.
type Strictness struct{ User, Password, Database bool }

// A Program is a main package with its arguments.
type Program struct {
	Package string // an import path, or a directory relative to the hunt's own
	Args    []string
}

// Notes are what the surroundings of the test's host have to say about a seed.
type Notes struct {
	Substitutions []Substitution  `json:",omitempty"`
	Unsupported   []string        `json:",omitempty"` // a sentence for each request that was refused
	Unserved      []hook.Endpoint `json:",omitempty"` // of localhost: dialed while nothing listened
}

// A Substitution is something that ran in place of what the tests asked for.
type Substitution struct {
	Asked string `json:"asked"` // such as "postgres:16"
	Ran   string `json:"ran"`   // such as "15.18"
}
