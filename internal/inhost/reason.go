package inhost

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// What package testing and the runtime write when a test fails, with -test.v.
var (
	verdict     = regexp.MustCompile(`(?m)--- (PASS|SKIP): (\S+) \([\d.]+s\)$`)
	said        = regexp.MustCompile(`^ {4,}([^\s:]+\.go:\d+): ?(.*)$`)
	panicked    = regexp.MustCompile(`(?m)^(?:panic|fatal error): .*$`)
	frame       = regexp.MustCompile(`(?m)^(?:created by )?(\S+?)(?:\(.*\))?(?: in goroutine \d+)?\n\t(/\S+\.go:\d+)`)
	runtimeFile = regexp.MustCompile(`(?m)^\t(/\S+/src/)runtime/`) // where the Go installation is
	failedTest  = regexp.MustCompile(`(?m)^\x16?--- FAIL: (\S+)`)
	blocked     = regexp.MustCompile(`^goroutine \d+ \[(chan send|chan receive|select|sync\.[^],]+)[^]]*\]:\n`)
	labelled    = regexp.MustCompile(`^\s+Error:\s+(.*)$`) // by package testify
)

// skipped reports whether tests that exited with status 0 checked nothing: they were all skipped,
// or none matched. If the user selected subtests, a test passes only through one of its subtests.
func skipped(output string, subtests bool) bool {
	if strings.Contains(output, "testing: warning: no tests to run\n") {
		return true
	}
	all := verdict.FindAllStringSubmatch(output, -1)
	for i, m := range all {
		parent := i+1 < len(all) && strings.HasPrefix(all[i+1][2], m[2]+"/")
		if m[1] == "PASS" && (!subtests || !parent) {
			return false
		}
	}
	return len(all) > 0
}

// cutShort reports whether tests started and did not reach the final verdict.
func cutShort(output string) bool {
	return strings.Contains(output, "=== RUN ") && !strings.Contains(output, "\nPASS\n")
}

// failedTests names the top-level tests that failed.
func failedTests(output string) string {
	var names []string
	for _, m := range failedTest.FindAllStringSubmatch(output, -1) {
		names = append(names, m[1])
	}
	return strings.Join(names, ",")
}

// waiting lists the goroutines that wait for others in code of the module in a folder: where, and for what.
func waiting(stacks, module string) (list []string) {
	for _, g := range strings.Split(stacks, "\n\n") {
		m := blocked.FindStringSubmatch(g)
		if m == nil {
			continue
		}
		for _, f := range frame.FindAllStringSubmatch(g, -1) {
			if strings.HasPrefix(f[2], module+"/") {
				list = append(list, filepath.Base(f[2])+": "+m[1])
				break
			}
		}
	}
	return list
}

// reason tells in a line why the tests failed that wrote output, and whose process ended with
// err: the place in the user's code, and what was said there. At is the stack of the first failure,
// as far as there is one, and module the folder of the module under test.
func reason(output string, at []string, module string, err error) string {
	if i := panicked.FindStringIndex(output); i != nil {
		return place(output[i[1]:]) + strings.TrimSuffix(output[i[0]:i[1]], " [recovered]")
	}
	if text := saidAt(output, at, module); text != "" {
		return text
	}
	if strings.Contains(output, "\ngot:\n") {
		return "the example's output is not what its comment says"
	}
	if _, after, ok := strings.Cut(output, "\nPASS\n"); ok { // TestMain looked at what they left
		if line, _, _ := strings.Cut(strings.TrimSpace(after), "\n"); line != "" {
			return "after the tests: " + line
		}
	}
	return "the tests ended with " + err.Error()
}

// saidAt returns the first message that has one of some places. Others were logged, or come from
// a test that failed later. If there is none, the innermost place in the module must do.
func saidAt(output string, at []string, module string) string {
	lines := strings.Split(output, "\n")
	for i, line := range lines {
		m := said.FindStringSubmatch(line)
		if m == nil || !slices.ContainsFunc(at, func(place string) bool { return filepath.Base(place) == m[1] }) {
			continue
		}
		text := m[1] + ": " + m[2]
		for j := i + 1; m[2] == "" && j < len(lines) && strings.HasPrefix(lines[j], "     "); j++ {
			if e := labelled.FindStringSubmatch(lines[j]); e != nil {
				return text + e[1]
			}
		}
		return text
	}
	for _, place := range at {
		if strings.HasPrefix(place, module+"/") {
			return filepath.Base(place) + ": failed without a message"
		}
	}
	return ""
}

// place finds the first line of stacks that is neither the Go installation's nor the toolkit's, nor
// that of the main function that the go command makes.
func place(stack string) string {
	std := "/none"
	if m := runtimeFile.FindStringSubmatch(stack); m != nil {
		std = m[1]
	}
	for _, m := range frame.FindAllStringSubmatch(stack, -1) {
		line := filepath.Base(m[2])
		if !strings.HasPrefix(m[2], std) && !strings.HasPrefix(m[1], "github.com/dstkit/dst") && !strings.HasPrefix(line, "_testmain.go:") {
			return line + ": "
		}
	}
	return ""
}
