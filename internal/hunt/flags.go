package hunt

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/gocmd"
)

// A use says what a hunt does with a flag of go test.
type use int

const (
	unsupported use = iota
	ignored
	interpreted // by the hunt itself
	forBuild
	forBuildOnce // does not change the binary, so rerun commands omit it
	forTests
)

func useOf(f gocmd.Flag) use {
	switch f.Name {
	case "asan", "msan", "n", "json", "cover", "covermode", "coverpkg":
		return unsupported
	case "v", "vet", "x", "work", "buildvcs", "trimpath": // failures are located by full paths
		return ignored
	case "C", "run", "skip", "tags", "mod", "modfile", "overlay":
		return interpreted
	case "a", "p", "modcacherw":
		return forBuildOnce
	case "short", "count", "cpu", "parallel", "failfast", "fullpath", "timeout":
		return forTests
	}
	if f.Build {
		return forBuild
	}
	return unsupported
}

// Flags are flags of go test. Of those with the same name, the last one applies.
type Flags []gocmd.Flag

// Check returns an error if a flag is invalid or has no meaning in a hunt.
func (l Flags) Check() error {
	for _, f := range l {
		if useOf(f) == unsupported {
			return fmt.Errorf("the flag -%s of go test is not supported; remove it", f.Name)
		}
		if err := checkValue(f); err != nil {
			return fmt.Errorf("invalid value %q for flag -%s: %w", f.Value, f.Name, err)
		}
	}
	return nil
}

func checkValue(f gocmd.Flag) (err error) {
	switch f.Name {
	case "run", "skip":
		_, err = ParseFilter(f.Value)
	case "timeout":
		_, err = time.ParseDuration(f.Value)
	case "short", "failfast", "fullpath", "race":
		if _, err := strconv.ParseBool(f.Value); err != nil {
			return errors.New("expected true or false")
		}
	case "count", "parallel":
		if n, err := strconv.Atoi(f.Value); err != nil || n < 1 {
			return errors.New("expected a number above 0")
		}
	case "cpu":
		for field := range strings.FieldsSeq(strings.ReplaceAll(f.Value, ",", " ")) {
			if n, err := strconv.Atoi(field); err != nil || n < 1 {
				return errors.New("expected numbers above 0, separated by commas")
			}
		}
	case "mod":
		if !slices.Contains([]string{"", "mod", "readonly", "vendor"}, f.Value) {
			return errors.New("expected mod, readonly or vendor")
		}
	}
	return err
}

// Value returns the value of a flag, or "".
func (l Flags) Value(name string) string {
	for _, f := range slices.Backward(l) {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// withDefaults returns the flags after those of GOFLAGS that apply to a hunt.
func (l Flags) withDefaults(goflags string) (Flags, error) {
	defaults, err := gocmd.TestFlagsIn(goflags)
	if err != nil {
		return nil, err
	}
	defaults = slices.DeleteFunc(defaults, func(f gocmd.Flag) bool { return useOf(f) == unsupported || slices.Contains(l, f) })
	if err := Flags(defaults).Check(); err != nil {
		return nil, fmt.Errorf("GOFLAGS: %w", err)
	}
	return append(defaults, l...), nil
}

// without returns the flags that have none of the names.
func (l Flags) without(names ...string) Flags {
	return slices.DeleteFunc(slices.Clone(l), func(f gocmd.Flag) bool { return slices.Contains(names, f.Name) })
}

// args returns the flags that have one of the uses, as arguments.
func (l Flags) args(uses ...use) (args []string) {
	for _, f := range l {
		if slices.Contains(uses, useOf(f)) {
			args = append(args, f.String())
		}
	}
	return args
}

// testArgs returns the flags for the test binary, in its spelling.
func (l Flags) testArgs() []string {
	args := l.args(forTests)
	for i, arg := range args {
		args[i] = "-test." + strings.TrimPrefix(arg, "-")
	}
	return args
}
