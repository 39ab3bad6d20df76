package artifact

import (
	"strings"
	"testing"
)

func TestFileName(t *testing.T) {
	if got := FileName(`TestA/b c:"d"_seed=1.txt`); got != "TestA_b_c__d__seed=1.txt" {
		t.Errorf("got %s", got)
	}
	if got := FileName(strings.Repeat("x", 1000) + "_seed=1.txt"); len(got) > 255 || !strings.HasSuffix(got, "_seed=1.txt") {
		t.Errorf("a long name became one of %d bytes: %s", len(got), got)
	}
}
