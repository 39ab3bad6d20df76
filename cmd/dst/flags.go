package main

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
)

//go:generate go test -run TestFlagReference -update

// testFileFlags are the flags that dst test adds to those of the test binary.
var testFileFlags = []dialect.Flag{
	{Name: "junit", Example: "FILE", Usage: "write the results of the simulation tests as JUnit XML"},
	{Name: "sarif", Example: "FILE", Usage: "write their failures as a SARIF log for code scanning"},
}

var huntFlags = []dialect.Flag{
	{Name: "seeds", Example: "100", Usage: "run each test under this many seeds; also a range or list: 5-900, 1,7,9"},
	{Name: "from", Example: "new", Usage: "count the seeds from one that no earlier run had, or from a given one"},
	{Name: "part", Example: "3/8", Usage: "run shard 3 of 8 of the seeds, or with -faults, of the fault points"},
	{Name: "time", Example: "5m", Usage: "stop after this long, not counting builds and diagnoses"},
	{Name: "stalls", Example: "200ms", Usage: "change the bound on stalls of goroutines from 50ms; 0 disables them"},
	{Name: "env", Example: "NAME=VALUE", Usage: "set a variable for the tests, which inherit none; -env=NAME passes on its value"},
	{Name: "env-file", Example: "FILE", Usage: "set the variables of a dotenv file"},
	{Name: "copy", Example: "FILE:PATH", Usage: "put a file or directory at another path on the tests' disk"},
	{Name: "with", Example: "LIST", Usage: "run postgres, mysql or redis at the tests' localhost, or start a main package first"},
	{Name: "faults", Usage: "look for mishandled errors instead: fail each dial, request, datagram and file operation of non-test code"},
	{Name: "duplicates", Usage: "with -faults: also report the tests that fail when a datagram arrives twice"},
	{Name: "fault", Example: "12:lost", Usage: "run only this fault of a finding, and print the test's output and whole stacks"},
	{Name: "record", Example: "FILE", Usage: "run each test once, and write its HTTP requests to a new file for -requests"},
	{Name: "requests", Example: "FILE", Usage: "hunt in a web service instead: send it the requests of a .http file, with faults and concurrently"},
	{Name: "fail-on", Example: "low", Usage: "with -requests: fail from this priority up: high, medium, low or warning"},
	{Name: "trial", Example: "3:lost:2", Usage: "run only this trial of a finding, and print whole statements and stacks"},
	{Name: "seed", Example: "42", Usage: "run only this seed, and print the test's output and the full diagnosis"},
	{Name: "focus", Example: "NAME", Usage: "with -seed: report only the failure of this test or subtest"},
	{Name: "shuffle", Usage: "with -seed: run a package's tests in one process, in that seed's order"},
	{Name: "v", Usage: "print every test of every finding, and every line of progress"},
	{Name: "json", Usage: "print the result as JSON"},
	{Name: "sarif", Example: "FILE", Usage: "write a SARIF log for code scanning"},
	{Name: "junit", Example: "FILE", Usage: "write JUnit XML"},
	{Name: "baseline", Example: "FILE", Usage: "treat the findings in FILE as known, so they do not affect the exit status"},
	{Name: "accept", Usage: "add the findings to the baseline"},
}

var reportFlags = []dialect.Flag{
	{Name: "html", Example: "FILE", Usage: "write a page, and beside it one for each cause"},
	{Name: "junit", Example: "FILE", Usage: "write JUnit XML"},
	{Name: "sarif", Example: "FILE", Usage: "write a SARIF log for code scanning"},
	{Name: "markdown", Example: "FILE", Usage: "append a summary, as to $GITHUB_STEP_SUMMARY"},
	{Name: "json", Example: "FILE", Usage: "write the report, for -earlier or for a script"},
	{Name: "earlier", Example: "FILE", Usage: "mark each cause as new, ongoing, unseen or gone since that report"},
	{Name: "fail-on", Example: "new", Usage: "with -earlier, let ongoing causes pass"},
	{Name: "save", Usage: "add the saved failures in the results to this checkout"},
}

// listFlags formats flags for dst help and docs/flags.md. Each name follows the prefix.
func listFlags(prefix string, flags []dialect.Flag) string {
	const (
		flagWidth  = 19
		usageWidth = 74
	)
	var rows []string
	for _, f := range flags {
		spelling := prefix + f.Name
		if f.Example != "" {
			spelling += "=" + f.Example
		}
		usage := strings.ReplaceAll(f.Usage, "`", "")
		for _, line := range wrap(usage, usageWidth) {
			rows = append(rows, fmt.Sprintf("\t%-*s%s", flagWidth, spelling, line))
			spelling = ""
		}
	}
	return strings.Join(rows, "\n")
}

// wrap breaks text between words, into lines of at most width bytes.
func wrap(text string, width int) []string {
	var lines []string
	for word := range strings.FieldsSeq(text) {
		last := len(lines) - 1
		if last < 0 || len(lines[last])+1+len(word) > width {
			lines = append(lines, word)
			continue
		}
		lines[last] += " " + word
	}
	return lines
}
