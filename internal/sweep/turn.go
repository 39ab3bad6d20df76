package sweep

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dstkit/dst/internal/sweep/testbin"
)

// Initializers see the simulation's date, so that seeds can read their variables. A plain test compares
// those variables with the real date. So if an initializer has read the date, the supervisor's children
// take turns.
const (
	firstTurn = iota // all but the plain tests
	plainTurn        // the plain tests, after initializers that see the real date
	lastTurn         // those of them that have called dst.Run after all, through a helper
)

// plainMark ends the value of recordVar in plainTurn. The runtime looks for it.
const plainMark = "\nplain"

// A turnTaker is the testing.M of a simulation build.
type turnTaker interface {
	DSTDateRead() bool
	DSTContinue()
}

var (
	simulationFile = regexp.MustCompile(`(?m)^//go:build.*[^!]\bdst|"github.com/dstkit/dst"`)
	testFunction   = regexp.MustCompile(`(?m)^func (Test[^\s(]*)\(`)
)

// plainTests lists the tests in the files that neither need the tag dst nor import package dst.
var plainTests = sync.OnceValue(func() (names []string) {
	entries, _ := os.ReadDir(testbin.Dir) // a binary may run without its source
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), "_test.go") {
			continue
		}
		source, _ := os.ReadFile(filepath.Join(testbin.Dir, e.Name()))
		if !simulationFile.Match(source) {
			for _, match := range testFunction.FindAllSubmatch(source, -1) {
				names = append(names, string(match[1]))
			}
		}
	}
	return names
})

// belongsToOtherTurn reports whether this process leaves a test to another one.
func (r *record) belongsToOtherTurn(test string) bool {
	m, ok := any(new(testing.M)).(turnTaker)
	switch {
	case !ok || strings.Contains(test, "/"):
		return false
	case r.turn != firstTurn:
		return !slices.Contains(r.selected, test)
	}
	return m.DSTDateRead() && slices.Contains(plainTests(), test) && r.deferTest(test)
}

// deferTest passes a test to the next turn, and reports whether it could.
func (r *record) deferTest(test string) bool {
	m, ok := any(new(testing.M)).(turnTaker)
	if !ok || !r.write(entry{Deferred: test}, new(slot)) {
		return false
	}
	m.DSTContinue()
	return true
}

// RequireSimulatedDate ends a test that is about to run seeds after initializers with the real date. It
// starts again in another process.
func RequireSimulatedDate(t *testing.T) {
	if current.turn != plainTurn {
		return
	}
	t.Helper()
	if test, _, _ := strings.Cut(t.Name(), "/"); !current.deferTest(test) {
		t.Fatal("dst: cannot restart this test with the simulation's date; add //go:build dst to its file")
	}
	t.Skip("dst: this test starts again with the simulation's date; to avoid that, add //go:build dst to its file")
}

// startNextTurn reports whether tests are left that the package would have run, given the end of a turn.
func (r *record) startNextTurn(state *os.ProcessState) bool {
	failsFast := slices.Contains(os.Args, "-test.failfast=true") || slices.Contains(os.Args, "-test.failfast")
	goesOn := state.Success() || !failsFast && (state.ExitCode() == 1 || state.ExitCode() == testsFailed)
	if len(r.deferred) == 0 || !goesOn || !r.write(entry{NextTurn: true}, new(slot)) {
		return false
	}
	r.advance()
	return true
}

// advance applies the start of a turn.
func (r *record) advance() {
	r.turn++
	r.selected, r.deferred = r.deferred, nil
	r.finished = false
	clear(r.ended)
}

// command returns the arguments and the environment of the next child. After the first turn, it runs no
// examples, fuzz tests or benchmarks, and overwrites no profiles.
func (r *record) command(args []string) (_, env []string) {
	env = os.Environ()
	if r.turn == firstTurn {
		return args, env
	}
	if r.turn == plainTurn {
		i := slices.IndexFunc(env, func(v string) bool { return strings.HasPrefix(v, recordVar+"=") })
		env[i] += plainMark
	}
	skip := "-test.skip=^Example|^Fuzz"
	var rest []string
	for _, arg := range args[1:] {
		switch name, value, _ := strings.Cut(arg, "="); name {
		case "-test.skip":
			skip = strings.TrimSuffix(skip+"|"+value, "|")
		case "-test.testlogfile":
			rest = append(rest, testbin.WorkerLogFlag())
		case "-test.bench", "-test.fuzz", "-test.cpuprofile", "-test.memprofile", "-test.blockprofile", "-test.mutexprofile", "-test.trace":
			rest = append(rest, name+"=")
		default:
			rest = append(rest, arg)
		}
	}
	return slices.Concat(args[:1], []string{skip}, rest), env
}
