package sweep

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/rerun"
)

func TestCommand(t *testing.T) {
	t.Setenv("DST_COMMAND", "go tool dst test")
	byGo := flag.Lookup("test.paniconexit0").Value
	defer byGo.Set(byGo.String())
	short := flag.Lookup("test.short").Value
	setShort := func(value string) {
		if err := short.Set(value); err != nil {
			t.Fatal(err)
		}
	}
	defer setShort(short.String())
	setShort("false")
	t.Run("sub (1)", func(t *testing.T) {
		r := &runner{t: t, checked: true, scheduled: true, c: Options{Schedule: "uniform"}}
		byGo.Set("true")
		got := r.command()
		if want := ` -run '^TestCommand$/^sub_\(1\)$' github.com/dstkit/dst/internal/sweep -dst.check -dst.schedule=uniform`; !strings.HasPrefix(got, "go tool dst test ") || !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want one that ends in %s", got, want)
		}
		byGo.Set("false")
		if got, want := r.command(), rerun.Word(os.Args[0])+` -test.run='^TestCommand$/^sub_\(1\)$' -dst.check -dst.schedule=uniform`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestFileName(t *testing.T) {
	if got := fileName(`TestA/b c:"d"_seed=1.txt`); got != "TestA_b_c__d__seed=1.txt" {
		t.Errorf("got %s", got)
	}
	if got := fileName(strings.Repeat("x", 1000) + "_seed=1.txt"); len(got) > 255 || !strings.HasSuffix(got, "_seed=1.txt") {
		t.Errorf("a long name became one of %d bytes: %s", len(got), got)
	}
}

func TestRemoveReports(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	for name, age := range map[string]time.Duration{"old.txt": 2, "old.html": 2, "new.txt": 0, "old.other": 2} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, now, now.Add(-age*time.Hour))); err != nil {
			t.Fatal(err)
		}
	}
	removeReports(dir, now.Add(-time.Hour))
	left, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(left) != 2 || filepath.Base(left[0]) != "new.txt" || filepath.Base(left[1]) != "old.other" {
		t.Errorf("left are %q, want what is new, and what is no report", left)
	}
}
