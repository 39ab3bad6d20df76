//go:build dst

package sweeps

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// failBy fails a seed in the way that how names, if any.
func failBy(t *testing.T, w *dst.World, how, message string) {
	switch how {
	case "Failf":
		for range 30 { // more than a run keeps
			w.Failf("%s", message)
		}
	case "Fatalf":
		w.Fatalf("%s", message)
	case "t.Error":
		t.Error(message)
	case "lines":
		w.Host("logger").Do(func() { t.Error("an assertion failed\n" + message) })
	case "Always":
		w.Always("all is well", func() error { return fmt.Errorf("%s at %v", message, w.Elapsed()) })
	case "panic":
		w.Host("buggy").Do(func() { panic(message) })
	case "exit":
		w.Host("quitter").Do(func() { fmt.Println(message); os.Exit(1) })
	case "unreached":
		w.At(w.Host("idle").BeforeRequest("*")).Crash()
	}
	time.Sleep(time.Second)
}

func init() {
	child.Tests["known"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			failBy(t, w, os.Getenv("FIRST"), "the old bug")
			failBy(t, w, os.Getenv("THEN"), "the new bug")
		}, dst.Seeds(2), dst.Twice(), dst.KnownFailure("old bug"))
	}
	child.Tests["known-and-lose"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Failf("the old bug")
			lose(w)
		})
	}
}

func TestKnownFailureHidesNoOther(t *testing.T) {
	p := newProject(t, "known")
	for _, c := range [][2]string{
		{"Failf", "Failf"}, {"Failf", "t.Error"}, {"t.Error", "t.Error"}, {"lines", "t.Error"}, {"Always", "Always"}, {"panic", "exit"},
	} {
		r := p.run("FIRST="+c[0], "THEN="+c[1], "DST_SHRINK=0").Has(t, "a known failure came first")
		matches(t, r, `seed 1 failed.*the new bug`)
		p.run("FIRST="+c[0]).Passes(t).Says(t, "2 had a known failure").HasNot(t, "not checked")
	}
	p.run("FIRST=Failf", "THEN=unreached").Passes(t).Says(t, "2 had a known failure")
}

func TestAlwaysStaysInForceAfterKnownFailure(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Always("all is well", func() error {
			if w.Elapsed() < time.Second {
				return errors.New("the old bug")
			}
			return errors.New("the new bug")
		})
		time.Sleep(time.Millisecond)
		time.Sleep(time.Second)
	}, dst.KnownFailure("bug"), dst.ExpectFailure("new bug"))
}

func TestFailureBehindKnownOneIsSaved(t *testing.T) {
	const known = "-dst.known=old bug"
	p := newProject(t, "known-and-lose")
	p.run(known, "-dst.seeds=20", "-dst.workers=2").Has(t, "the datagram is lost", "It fails because", "'"+known+"' -dst.seed=14")
	child.Result{Out: p.read(saved14)}.Says(t, "the datagram is lost").HasNot(t, "old bug")
	p.run(known, "-dst.seeds=kept").Has(t, "--- FAIL: TestChild/kept=14")
	p.run(known, "-dst.seeds=kept", "FIXED=1").Passes(t).Says(t, saved14+" had a known failure")
	p.run(known, "-dst.mutate").Passes(t).HasNot(t, "noticed under")
}

func TestOnlyKnownFailuresSkipTheTest(t *testing.T) {
	p := newProject(t, "known")
	p.run("FIRST=Fatalf", "THEN=Failf", "-test.v", "-dst.seeds=20", "-dst.workers=2", "-dst.json=results").Passes(t).
		Says(t, "--- SKIP: TestChild ", "in 20 seeds, a known failure ended the run")
	child.Result{Out: p.read("results")}.Says(t, `"known":20,"cutShort":20`)
	child.Run(t, "lose", "-dst.known=is lost", "-dst.seeds=13-14", "-test.v").Says(t, "--- PASS: TestChild ", "1 had a known failure")
}
