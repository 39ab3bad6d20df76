//go:build linux

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A part is a part of a seed's work.
type part int

const (
	program   part = iota // the service, the test and the runtime's work for them
	collector             // of garbage
	points                // fault points and stalls
	kernel                // with the network and the disks
	scheduler             // and the rest of dst
	parts
)

// shares holds the CPU time of each part.
type shares [parts]time.Duration

const module = `github\.com/dstkit/dst`

// The parts go by the names of functions, so a rename may need an edit here.
var (
	inCollector = regexp.MustCompile(`^runtime\.(gcBgMarkWorker|bgsweep|gcAssist|bgscavenge)`)
	inPoints    = regexp.MustCompile(`/point/track\.|decideStall|dstWorld\)\.stall|chaos\.\(\*Engine\)\.Visit`)
	inKernel    = regexp.MustCompile(`^` + module + `/internal/kernel\.|^syscall\.dstSyscall`)
	inDst       = regexp.MustCompile(`^runtime\.(\(\*)?dst[A-Z]|^` + module)

	// The simulator calls these, but they are the program's.
	inTest = regexp.MustCompile(`^` + module + `/(examples|benchmarks)/`)
	inInit = regexp.MustCompile(`/sched\.rtInit$`)

	// common matches the parts of the standard library that work for whoever calls them.
	common = regexp.MustCompile(`^(runtime|sync|sort|slices|strings|fmt|strconv)[./]|^internal/|^[^.]*$`)
)

// partOf returns the part that a sample counts for, given its functions from the innermost.
func partOf(stack []string) part {
	has := func(pattern *regexp.Regexp) bool { return slices.ContainsFunc(stack, pattern.MatchString) }
	if has(inCollector) {
		return collector
	}
	if test := slices.IndexFunc(stack, inTest.MatchString); test >= 0 {
		stack = stack[:test]
	}
	switch {
	case has(inPoints):
		return points
	case has(inKernel):
		return kernel
	case has(inInit):
		return program
	}
	for _, function := range stack {
		if inDst.MatchString(function) {
			return scheduler
		}
		if !common.MatchString(function) {
			break
		}
	}
	return program
}

// sharesOf divides the CPU profiles of a binary among the parts.
func (l *lab) sharesOf(binary string, profiles []string) (shares, error) {
	args := append([]string{"tool", "pprof", "-traces", binary}, profiles...)
	traces, _, err := l.execute(l.temp, "go", args...)
	if err != nil {
		return shares{}, err
	}
	return parseTraces(traces), nil
}

// sample matches the time and the functions of a stack in the output of pprof -traces.
var sample = regexp.MustCompile(`(?m)^ *([\d.]+m?s) +(.+(?:\n +.+)*)`)

func parseTraces(traces string) (s shares) {
	for _, match := range sample.FindAllStringSubmatch(traces, -1) {
		spent, _ := time.ParseDuration(match[1]) // the pattern has checked it
		var stack []string
		for line := range strings.Lines(match[2]) {
			stack = append(stack, strings.TrimSuffix(strings.TrimSpace(line), " (inline)"))
		}
		s[partOf(stack)] += spent
	}
	return s
}

func (s shares) String() string {
	own := s[points] + s[kernel] + s[scheduler]
	total := own + s[program] + s[collector]
	percent := func(d time.Duration) float64 { return 100 * d.Seconds() / total.Seconds() }
	return fmt.Sprintf("dst takes %.0f%% (kernel %.0f, points and stalls %.0f, scheduler and the rest %.0f), the collector %.0f%%",
		percent(own), percent(s[kernel]), percent(s[points]), percent(s[scheduler]), percent(s[collector]))
}
