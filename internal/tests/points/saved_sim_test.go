//go:build dst

package points

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

// durability is a test whose variables stand for edits to the program and to the test.
func durability(w *dst.World) {
	kv := w.Host("kv", store(os.Getenv("FIXED") != "")).WaitTCP(80)
	c, pause, key := dst.Chaos{Until: 5 * time.Second}, 500*time.Millisecond, "k"
	switch os.Getenv("EDIT") {
	case "unrelated":
		_, pause = put(w, "settings", "x"), 370*time.Millisecond
	case "keys":
		key = "item"
	case "kinds":
		c.Kinds = dst.Partitions
	}
	client := w.Host("client")
	faults := w.Chaos(c)
	var acknowledged []string
	for i := range 8 {
		if os.Getenv("EDIT") == "unrelated" {
			client.Do(func() { _, _ = request(http.MethodGet, "health", "") })
		}
		if put(w, fmt.Sprint(key, i), "x") == nil {
			acknowledged = append(acknowledged, fmt.Sprint(key, i))
		}
		time.Sleep(pause)
	}
	faults.Wait()
	fmt.Println("power losses:", faults.Count(dst.PowerLosses))
	for _, key := range acknowledged {
		if stored(kv, key) != "x" {
			w.Fatalf("an acknowledged write is lost")
		}
	}
}

// lateWrites checks only the last of its writes. With EDIT set, many writes at the same point come first.
func lateWrites(w *dst.World) {
	const checked = 3
	kv := w.Host("kv", store(os.Getenv("FIXED") != "")).WaitTCP(80)
	unchecked := 3
	if os.Getenv("EDIT") != "" {
		unchecked += 40
	}
	faults := w.Chaos(dst.Chaos{Until: 5 * time.Second, Kinds: dst.PowerLosses})
	for i := range unchecked {
		_ = put(w, fmt.Sprint("k", checked+i), "x") // its loss does not matter
	}
	var acknowledged []string
	for i := range checked {
		time.Sleep(time.Second)
		if key := fmt.Sprint("k", i); put(w, key, "x") == nil {
			acknowledged = append(acknowledged, key)
		}
	}
	faults.Wait()
	for _, key := range acknowledged {
		if stored(kv, key) != "x" {
			w.Fatalf("an acknowledged write is lost")
		}
	}
}

func init() {
	child.Tests["late-writes"] = func(t *testing.T) { dst.Run(t, lateWrites, dst.Seeds(20)) }
	child.Tests["durability"] = func(t *testing.T) { dst.Run(t, durability, dst.Seeds(20)) }
	child.Tests["checkpoint"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if checkpoint(w) {
				w.Failf("the state file is empty")
			}
		}, dst.Seeds(40))
	}
}

// A project is a directory with a saved failure of a child.
type project struct {
	t          *testing.T
	dir, child string
}

func saveFailure(t *testing.T, name string, report ...string) project {
	p := project{t, t.TempDir(), name}
	child.RunIn(t, p.dir, name, []string{"DST_SHRINK=1m"}, "-test.failfast").Has(t, report...)
	return p
}

func newProject(t *testing.T) project {
	return saveFailure(t, "durability", `w.At(w.Host("kv").AfterResponse("PUT /k*").To("client")`, ").PowerLoss().For(")
}

// file returns the path of the only saved failure.
func (p project) file() string {
	files, _ := filepath.Glob(filepath.Join(p.dir, "testdata/dst/TestChild/*"))
	if len(files) != 1 {
		p.t.Fatalf("want one saved failure, found %q", files)
	}
	return files[0]
}

// replay runs the saved failure, and checks what became of it.
func (p project) replay(want report.Replay, env ...string) child.Result {
	p.t.Helper()
	name := filepath.Join(p.t.TempDir(), "results")
	r := child.RunIn(p.t, p.dir, p.child, append(env, "DST_SHRINK=1m"), "-dst.seeds=kept", "-dst.json="+name)
	for entry, err := range child.Entries(strings.NewReader(child.ReadFile(p.t, name))) {
		if err != nil || entry.Ended != nil && entry.Ended.Replay != want {
			p.t.Errorf("%v: got %+v, %v; want the replay %q:\n%s", env, entry.Ended, err, want, r.Out)
		}
	}
	return r
}

func TestSavedScenarioLasts(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := newProject(t)
	saved := child.ReadFile(t, p.file())
	if !strings.Contains(saved, "\n"+`after kv sends response "PUT /k*" to client `) || strings.Contains(saved, "keep fault") {
		t.Errorf("want one step and no draws of Chaos, found:\n%s", saved)
	}
	p.replay(report.Applied, "EDIT=unrelated").Has(t, "an acknowledged write is lost")
	p.replay(report.Applied, "EDIT=unrelated", "FIXED=1").Passes(t).Says(t, "power losses: 1").HasNot(t, "out of date")
	p.replay(report.Applied).Has(t, "an acknowledged write is lost")
	if now := child.ReadFile(t, p.file()); strings.Count(now, "\nafter ") != 1 {
		t.Errorf("the file became:\n%s", now)
	}
}

func TestSavedScenarioOutlastsManyNewVisits(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := saveFailure(t, "late-writes", `AfterResponse("PUT /k*")`, ".Nth(")
	p.replay(report.Applied, "EDIT=1", "FIXED=1").Passes(t)
	saved := child.ReadFile(t, p.file())
	p.replay(report.Found, "EDIT=1").Has(t, "an acknowledged write is lost", "^TestChild$/^kept=")
	if now := child.ReadFile(t, p.file()); now != saved {
		t.Errorf("the file still applied, but became:\n%s", now)
	}
	p.replay(report.Applied, "EDIT=1", "DST_AVOID=lost-data").Passes(t)
}

func TestSavedScenarioFollowsItsFile(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := saveFailure(t, "checkpoint", `File(dst.File`, `"/state")`)
	p.replay(report.Applied, "FIXED=1").Passes(t).HasNot(t, "out of date")
	p.replay(report.Applied).Has(t, "the state file is empty")
}

func TestSavedScenarioThatNoLongerApplies(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := newProject(t)
	const reason = `is out of date: Chaos no longer injects its fault after kv sends response "PUT /k*"`
	p.replay(report.Lost, "EDIT=keys", "FIXED=1").Passes(t).Says(t, reason, "did not find its failure")
	p.replay(report.Lost, "EDIT=kinds").Passes(t).Says(t, reason).HasNot(t, "power losses: 1")
	p.replay(report.Found, "EDIT=keys").Has(t, reason, "found its failure again", "now saved as")
	if saved := child.ReadFile(t, p.file()); !strings.Contains(saved, `"PUT /item*"`) {
		t.Errorf("the failure was not saved anew:\n%s", saved)
	}
	p.replay(report.Applied, "EDIT=keys").Has(t, "an acknowledged write is lost")
}

func TestDamagedScenario(t *testing.T) {
	p := newProject(t)
	damaged := strings.Replace(child.ReadFile(t, p.file()), "do power-loss", "do powerloss", 1)
	if err := os.WriteFile(p.file(), []byte(damaged), 0o600); err != nil {
		t.Fatal(err)
	}
	p.replay("", "FIXED=1").Has(t, `after "do": expected one of`, "remove the file")
}
