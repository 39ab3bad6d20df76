// Package service describes a service and what it needs to run: arguments, variables, files,
// database servers and their schemas. Both dst init and dst hunt use it.
//
// A description is plain data, which the command passes to a simulation as JSON. Package discover
// completes a description, and package launch starts what it describes.
package service

import (
	"slices"
	"strings"
)

// A Description is what a service needs.
type Description struct {
	Args   []string
	Env    []string // the user's variables, as NAME=value
	Dirs   []string // to create
	Copies []Copy
	Empty  []string // files to create

	Example Example // all other variables take precedence over these

	Servers   []Server
	Variables []Variable // these lead the service to its servers, or have values that were made up
	Aliases   []string   // names that a host cannot have; each leads to HostFor(name)
	Migration Program    // if it has a package, it runs to its end on the service's host, before the service

	Responses []FixedResponse // of other hosts
}

// Sets reports whether the user has set a variable.
func (d Description) Sets(name string) bool { return sets(d.Env, name) }

// A Copy is a real file or directory that is put on the service's disk.
type Copy struct {
	From, To string
	IsDir    bool
}

// An Example is a file of the project that shows values for the service's variables.
type Example struct {
	File    string   // an absolute path
	Compose bool     // it is a compose file, not one like .env.example
	Env     []string // as NAME=value
}

// Fills reports whether the example has a value for a variable, other than an empty one.
func (e Example) Fills(name string) bool {
	return sets(e.Env, name) && !slices.Contains(e.Env, name+"=")
}

func sets(env []string, name string) bool {
	return slices.ContainsFunc(env, func(setting string) bool { return strings.HasPrefix(setting, name+"=") })
}

// A Variable of the service describes the server on a host, unless Host is "".
type Variable struct{ Name, Value, Host string }

// A Program is a main package with its arguments.
type Program struct {
	Package string // an import path, or a directory relative to the command's own
	Args    []string
}

// LinkedName returns the name under which a hunt links the program: see package linked.
func (p Program) LinkedName() string { return "-with " + p.Package }

// HostFor returns the host that stands for a name. Compose files often have names with underscores.
func HostFor(name string) string { return strings.ReplaceAll(name, "_", "-") }

// AliasRecord returns the DNS record for an element of [Description.Aliases].
func AliasRecord(name string) string { return name + " CNAME " + HostFor(name) }
