package firsttest

import (
	"os"
	"testing"
)

func TestOnlyAnUneditedTestIsReplaceable(t *testing.T) {
	test := &Test{place: place{dir: t.TempDir()}}
	sealed := string(seal([]byte("// TODO " + noChecksum + ".\npackage p\n")))
	for source, want := range map[string]bool{sealed: true, sealed + "\n": false, "package p\n": false} {
		if err := os.WriteFile(test.File(), []byte(source), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := test.Replaceable(); got != want {
			t.Errorf("%q: got %t, want %t", source, got, want)
		}
	}
}
