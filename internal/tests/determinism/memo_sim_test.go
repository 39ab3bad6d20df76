//go:build dst

package determinism

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst"
)

// The first run of a seed computes results that the second one finds in a memo.
func TestMemosAreInvisible(t *testing.T) {
	first := map[uint64]string{}
	for range 2 {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				// The parser iterates over a map for the class, and loops long enough to yield.
				regexp.MustCompile(fmt.Sprint(`\p{Letter}`, strings.Repeat("x", 20_000), w.Seed()))
				field := reflect.StructField{Name: fmt.Sprint("F", w.Seed()), Type: reflect.TypeFor[int]()}
				data, err := json.Marshal(reflect.New(reflect.StructOf([]reflect.StructField{field})).Interface())
				order := slices.Collect(maps.Keys(map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true}))
				seen := fmt.Sprint(string(data), err, order, w.Steps(), w.Elapsed())
				if want, ok := first[w.Seed()]; ok && seen != want {
					w.Failf("second run: %s; first run: %s", seen, want)
				}
				first[w.Seed()] = seen
			})
		})
	}
}

func TestCompiledRegexpsAreSeparate(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			regexp.MustCompile(`a|ab`).Longest()
			if got := regexp.MustCompile(`a|ab`).FindString("ab"); got != "a" {
				w.Failf("found %q, want the first alternative", got)
			}
			if _, err := regexp.Compile(strings.Repeat("(", 2)); err == nil {
				w.Failf("an invalid expression was compiled")
			}
		})
	})
}
