package point

import (
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// closureName matches the parts that the compiler adds to the name of a function for one within it.
var closureName = regexp.MustCompile(`^((func|gowrap|deferwrap)?\d+)?$`)

// swapSuffix matches what dstrewrite swap adds to the name of a file, which must not change a run.
var swapSuffix = regexp.MustCompile(`_dst([._])`)

// LineName returns the subject of the point at a line, such as "raft.go:dispatchLogs+4". The number
// counts from the start of the function, so edits elsewhere in the file do not change it. A function
// literal is named after the function around it, as in "raft.go:run.func+2".
//
// The full name of a function literal depends on inlining, so only its last identifier is used.
func LineName(file, function string, offset int) string {
	function, _, _ = strings.Cut(path.Base(function), "#") // the copy in another program
	function = strings.ReplaceAll(function, "[...]", "")
	function, _, literal := strings.Cut(function, "-range")
	parts := strings.Split(function, ".")
	last := len(parts) - 1
	for last > 1 && closureName.MatchString(parts[last]) {
		last--
		literal = true
	}
	name := parts[last]
	numberedInit := name == "init" && last == len(parts)-2 && !strings.HasPrefix(parts[last+1], "func")
	if literal && !numberedInit {
		name += ".func"
	}
	file = swapSuffix.ReplaceAllString(path.Base(file), "$1")
	return file + ":" + name + "+" + strconv.Itoa(offset)
}

// linePattern accepts no directory and no type. A line directive can make the offset negative.
var linePattern = regexp.MustCompile(`^(\*|([^:/]+:)?[^:+/.(]+(\.func)?\+(0|-?[1-9]\d*|\*))$`)

// CheckLine returns an error unless a pattern can match the names of lines.
func CheckLine(pattern string) error {
	if !linePattern.MatchString(pattern) {
		return fmt.Errorf(`expected a function without its type, and a number of lines after its first, such as "raft.go:dispatchLogs+4" or "dispatchLogs+*", found %q`, pattern)
	}
	return nil
}

// matchesLine reports whether a pattern, which may omit the file, matches the name of a line.
func matchesLine(pattern, name string) bool {
	if !strings.Contains(pattern, ":") {
		_, name, _ = strings.Cut(name, ":")
	}
	if !strings.Contains(pattern, "*") { // this runs for most operations of a host
		return pattern == name
	}
	return matchedPrefixes(pattern, name)[len(name)]
}
