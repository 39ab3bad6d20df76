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
	selecting   // rerun commands have values of their own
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
	case "C", "run", "skip":
		return selecting
	case "tags", "mod", "modfile", "overlay":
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

// CheckFlags returns an error if a flag of go test is invalid or has no meaning in a hunt.
func CheckFlags(l gocmd.Flags) error {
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

// withGoflags returns the flags after those of GOFLAGS that apply to a hunt.
func withGoflags(l gocmd.Flags, goflags string) (gocmd.Flags, error) {
	defaults, err := gocmd.TestFlagsIn(goflags)
	if err != nil {
		return nil, err
	}
	defaults = slices.DeleteFunc(defaults, func(f gocmd.Flag) bool { return useOf(f) == unsupported || slices.Contains(l, f) })
	if err := CheckFlags(defaults); err != nil {
		return nil, fmt.Errorf("GOFLAGS: %w", err)
	}
	return append(defaults, l...), nil
}

// argsFor returns the flags that have one of the uses, as arguments.
func argsFor(l gocmd.Flags, uses ...use) (args []string) {
	for _, f := range l {
		if slices.Contains(uses, useOf(f)) {
			args = append(args, f.String())
		}
	}
	return args
}

// testArgs returns the flags for the test binary, in its spelling.
func testArgs(l gocmd.Flags) []string {
	args := argsFor(l, forTests)
	for i, arg := range args {
		args[i] = "-test." + strings.TrimPrefix(arg, "-")
	}
	return args
}
