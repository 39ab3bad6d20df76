// Package rerun is what the dst command and the tests that it builds agree on, so that a failed seed
// names a command that runs it again.
package rerun

import (
	"os"
	"slices"
	"strings"
)

// Variable is the environment variable in which the command tells the tests how they were run,
// up to their own flags.
const Variable = "DST_COMMAND"

// Called is the variable in which the launcher tells the command in a container how dst was called
// outside of it, one word a line.
const Called = "DST_CALLED"

// Outside is the variable in which the launcher lists the names of the user's variables.
const Outside = "DST_OUTSIDE"

// InContainer reports whether the launcher has started this command.
func InContainer() bool { return os.Getenv(Called) != "" }

// SetOutside reports whether the user has set a variable, which the launcher need not have passed on.
func SetOutside(name string) bool { return slices.Contains(strings.Fields(os.Getenv(Outside)), name) }

// Default is the command if nothing says how the tests were run.
const Default = "go run github.com/dstkit/dst/cmd/dst test"

// Flags is the variable in which the command passes flags to the tests that import dst, one a line.
const Flags = "DST_FLAGS"

// Terminal is the variable that names the terminal at which somebody waits for the tests.
const Terminal = "DST_TERMINAL"

// Plain is its value in the environment that dst env prints.
const Plain = "go test"

// Tagged is the variable that is set if the tests were run by go test -tags dst.
const Tagged = "DST_TAGGED"

// Quote quotes s for a POSIX shell.
func Quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// Line returns a command as it is typed in a shell.
func Line(words []string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, Word(word))
	}
	return strings.Join(quoted, " ")
}

// Word is s as a word of a shell's command: quoted where that is needed.
func Word(s string) string {
	plain := func(c rune) bool {
		return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || strings.ContainsRune("/._-=,:@%+", c)
	}
	if s != "" && strings.TrimLeftFunc(s, plain) == "" {
		return s
	}
	return Quote(s)
}

// Executable is the environment variable that tells the linker which command compiles the programs
// of dst.Main.
const Executable = "DST_EXECUTABLE"

// RaceBuilds is the environment variable with a directory of test binaries for -dst.race. Each is
// named [RaceBinary], and is at the path of its package's directory below that one.
const (
	RaceBuilds = "DST_RACE_BUILDS"
	RaceBinary = "race.test"
)
