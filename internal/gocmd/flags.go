package gocmd

import (
	"slices"
	"strings"
)

// The flags of the go command, to tell a flag's value from the argument after a
// flag. A test holds them against go help. True: the flag needs a value, which
// may be the next argument; false: it is boolean, or takes a value after "=" only.
var (
	buildFlags = flagTable{
		"C": true, "a": false, "asan": false, "asmflags": true, "buildmode": true, "buildvcs": false, "compiler": true,
		"cover": false, "covermode": true, "coverpkg": true, "debug-actiongraph": true, "debug-runtime-trace": true,
		"debug-trace": true, "gccgoflags": true, "gcflags": true, "installsuffix": true, "json": false, "ldflags": true,
		"linkshared": false, "mod": true, "modcacherw": false, "modfile": true, "msan": false, "n": false, "overlay": true,
		"p": true, "pgo": true, "pkgdir": true, "race": false, "tags": true, "toolexec": true, "trimpath": false,
		"v": false, "work": false, "x": false,
	}
	commandFlags = map[string]flagTable{
		"build":   {"o": true},
		"install": {},
		"list": {
			"compiled": false, "deps": false, "e": false, "export": false, "f": true, "find": false, "m": false,
			"retracted": false, "reuse": true, "test": false, "u": false, "versions": false,
		},
		"run": {"exec": true},
		"test": {
			"artifacts": false, "bench": true, "benchmem": false, "benchtime": true, "blockprofile": true,
			"blockprofilerate": true, "c": false, "count": true, "coverprofile": true, "cpu": true, "cpuprofile": true,
			"exec": true, "failfast": false, "fullpath": false, "fuzz": true, "fuzzminimizetime": true, "fuzztime": true,
			"list": true, "memprofile": true, "memprofilerate": true, "mutexprofile": true, "mutexprofilefraction": true,
			"o": true, "outputdir": true, "parallel": true, "run": true, "short": false, "shuffle": true, "skip": true,
			"timeout": true, "trace": true, "vet": true,
		},
		"vet": {"c": true, "diff": false, "fix": false, "vettool": true},
	}
)

type flagTable map[string]bool

// lookup returns a flag of a command, without a value.
func lookup(command, name string) (f Flag, known bool) {
	// Go test takes its binary's spelling of the flags that it passes on.
	if short, ok := strings.CutPrefix(name, "test."); ok && command == "test" {
		if _, ok := commandFlags[command][short]; short == "v" || ok && !slices.Contains([]string{"c", "exec", "o", "vet"}, short) {
			name = short
		}
	}
	needsValue, build := buildFlags[name]
	if v, ok := commandFlags[command][name]; ok {
		needsValue, known = v, true
	}
	return Flag{Name: name, Boolean: !needsValue, Build: build}, known || build && command != ""
}

// A Flag is a flag with its value.
type Flag struct {
	Name    string // without "test."
	Value   string // "true" or "false" for a boolean flag of the go command
	Boolean bool
	Build   bool // go build has it too
}

// String returns the flag as one argument.
func (f Flag) String() string {
	if f.Boolean && f.Value == "true" {
		return "-" + f.Name
	}
	return "-" + f.Name + "=" + f.Value
}

// Flags are in the order given. Of those with the same name, the last one applies.
type Flags []Flag

// Value returns the value of a flag, or "".
func (l Flags) Value(name string) string {
	for _, f := range slices.Backward(l) {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// Has reports whether one of the named flags is set.
func (l Flags) Has(names ...string) bool { return len(l.Args(names...)) > 0 }

// Args returns the named flags as arguments.
func (l Flags) Args(names ...string) (args []string) {
	for _, f := range l {
		if slices.Contains(names, f.Name) {
			args = append(args, f.String())
		}
	}
	return args
}
