package gocmd

import (
	"flag"
	"fmt"
	"slices"
	"strings"
)

// A Flag is a flag of go test.
type Flag struct {
	Name    string // without "test."
	Value   string // "true" for a boolean flag without a value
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

// A TestLine is a command line in the syntax of go test.
type TestLine struct {
	Flags    []Flag
	Packages []string
	Args     []string // for the test binary
}

// ParseTestLine parses the arguments of a command that has the flags of go test and its own, which
// it sets and which take precedence. An unknown flag is for the test binary. It must follow a
// package, so that a misspelled flag does not turn the packages into arguments.
func ParseTestLine(args []string, own *flag.FlagSet) (line TestLine, err error) {
	for i := 0; i < len(args); i++ {
		name, value, hasValue, isFlag := splitFlag(args[i])
		f, known := testFlag(name, value, hasValue)
		ours := own.Lookup(f.Name)
		if ours != nil {
			b, ok := ours.Value.(interface{ IsBoolFlag() bool })
			known, f.Boolean = true, ok && b.IsBoolFlag()
		}
		switch {
		case args[i] == "--" && line.Packages == nil:
		case args[i] == "--":
			line.Args = append(line.Args, args[i:]...)
			return line, nil
		case name == "args":
			line.Args = append(line.Args, args[i+1:]...)
			return line, nil
		case !isFlag && line.Args == nil:
			line.Packages = append(line.Packages, args[i])
		case !known && line.Packages == nil:
			return line, fmt.Errorf("flag provided but not defined: -%s; put flags of the tests after the packages or after -args", name)
		case !known:
			line.Args = append(line.Args, args[i])
		default:
			if !hasValue && !f.Boolean {
				if i++; i == len(args) {
					return line, fmt.Errorf("flag needs an argument: -%s", name)
				}
				f.Value = args[i]
			}
			if ours == nil {
				line.Flags = append(line.Flags, f)
			} else if err := own.Set(f.Name, f.Value); err != nil {
				return line, fmt.Errorf("invalid value %q for flag -%s: %w", f.Value, name, err)
			}
		}
	}
	return line, nil
}

// HasFlag reports whether args set one of the named flags, which may be those of a test binary.
func HasFlag(args []string, names ...string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		name, _, _, isFlag := splitFlag(arg)
		return isFlag && slices.Contains(names, name)
	})
}

// WithTestFlag returns the arguments of go test with one more flag, which follows only -C.
func WithTestFlag(args []string, flag string) []string {
	return slices.Insert(slices.Clone(args), len(parseArgs("test", args).chdir), flag)
}

// TestFlagsIn returns the flags of go test in a value of GOFLAGS.
func TestFlagsIn(goflags string) (list []Flag, err error) {
	words, err := splitQuoted(goflags)
	if err != nil {
		return nil, fmt.Errorf("cannot read GOFLAGS %q: %w", goflags, err)
	}
	for _, word := range words {
		name, value, hasValue, _ := splitFlag(word)
		if f, known := testFlag(name, value, hasValue); known {
			list = append(list, f)
		}
	}
	return list, nil
}

func testFlag(name, value string, hasValue bool) (f Flag, known bool) {
	needsValue, known := lookup("test", name)
	if known {
		name = strings.TrimPrefix(name, "test.")
	}
	if !hasValue {
		value = "true"
	}
	_, build := buildFlags[name]
	return Flag{Name: name, Value: value, Boolean: !needsValue, Build: build}, known
}
