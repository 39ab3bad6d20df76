package gocmd

import (
	"slices"
	"strings"
	"testing"
)

func TestWatchFindsFailedPackages(t *testing.T) {
	output := strings.Join([]string{
		"--- FAIL: TestX (0.00s)",
		"    x_test.go:9: FAIL\tm/logged\t0.1s",
		strings.Repeat("x", 10_000),
		"FAIL",
		"FAIL\tm/a\t0.1s",
		"ok  \tm/b\t0.1s",
		"FAIL\tm/c [build failed]",
		`{"Action":"fail","Package":"m/test","Test":"TestX"}`,
		`{"Action":"pass","Package":"m/d"}`,
		`{"Action":"fail","Package":"m/e","Elapsed":0}`,
	}, "\n") + "\n"
	want := []string{"m/a", "m/c", "m/e"}
	for _, size := range []int{1, 7, len(output)} {
		var w Watch
		for piece := range slices.Chunk([]byte(output), size) {
			if _, err := w.Write(piece); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(w.Failed, want) {
			t.Errorf("in writes of %d bytes: got %q, want %q", size, w.Failed, want)
		}
	}
}
