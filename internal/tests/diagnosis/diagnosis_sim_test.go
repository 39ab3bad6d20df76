//go:build dst

// Package diagnosis checks what dst reports for small programs with planted bugs.
package diagnosis

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A scenario is a failing test and what its report must and must not contain. In want, "…" matches
// anything within a line, and "@name" stands for the source line that ends in the comment "@name".
type scenario struct {
	body   func(*dst.World)
	seed   uint64 // if 0, the first that fails
	budget string
	want   []string
	not    []string
}

var scenarios = map[string]scenario{}

func add(name string, s scenario) {
	scenarios[name] = s
	child.Tests[name] = func(t *testing.T) {
		childTest = t
		dst.Run(t, s.body, dst.Seeds(300))
	}
}

// childTest is the test that runs a scenario.
var childTest *testing.T

func TestChild(t *testing.T) { child.Main(t) }

func TestDiagnosis(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	marks := []string{"…", ".*"}
	files, _ := filepath.Glob("*_test.go")
	for _, file := range files {
		for i, line := range strings.Split(child.ReadFile(t, file), "\n") {
			if _, name, ok := strings.Cut(line, " //"+" @"); ok {
				marks = append(marks, "@"+name, fmt.Sprintf(`%s:%d\b`, file, i+1))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(scenarios)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, args := scenarios[name], []string{"-test.failfast", "-test.timeout=10m", "-dst.shrink=5m"}
			if s.seed != 0 {
				args = append(args, fmt.Sprint("-dst.seed=", s.seed))
			}
			if s.budget != "" {
				args = append(args, "-dst.shrink="+s.budget)
			}
			r := child.RunIn(t, t.TempDir(), name, nil, args...).Has(t)
			t.Log(r.Out)
			r.Out = regexp.MustCompile(`.*(w\.At|Then)\(.*`).ReplaceAllString(r.Out, "") // any point may time a fault
			r.HasNot(t, s.not...)
			for _, want := range s.want {
				if pattern := strings.NewReplacer(marks...).Replace(regexp.QuoteMeta(want)); !regexp.MustCompile(pattern).MatchString(r.Out) {
					t.Errorf("the output does not match %#q", pattern)
				}
			}
		})
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
