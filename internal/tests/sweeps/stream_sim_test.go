//go:build dst

package sweeps

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["fails-then-crashes"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			switch w.Seed() {
			case 1, 4:
				w.Failf("no good")
			case 2:
				os.Exit(3)
			case 3:
				t.Skip()
			}
		})
	}
	child.Tests["logged-error"] = func(t *testing.T) {
		check := func(seed uint64) {
			t.Helper()
			t.Errorf("got %d\nwant 0", seed)
		}
		dst.Run(t, func(w *dst.World) {
			t.Log("before")
			time.Sleep(time.Second)
			if w.Seed()%2 == 1 {
				w.Host("a").Do(func() { check(w.Seed()) })
			} else {
				check(w.Seed())
			}
			t.Log("after")
			time.Sleep(time.Hour)
		})
	}
	child.Tests["concurrent-logs"] = func(t *testing.T) {
		out := t.Output()
		dst.Run(t, func(w *dst.World) {
			for i := range 3 {
				w.Host("a").Go(func() {
					t.Log("logged", i)
					time.Sleep(time.Millisecond)
					fmt.Fprintln(out, "written", i)
				})
			}
			time.Sleep(time.Second)
		}, dst.Seeds(100))
	}
	child.Tests["two-causes"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			got := collect(w)
			w.Host("client").Do(func() {
				time.Sleep(time.Second)
				if w.Seed() == 2 {
					w.Host("server").Crash()
				} else {
					w.Net().Cut("client", "server")
				}
				if c, err := net.Dial("udp", "server:7"); err == nil {
					fmt.Fprint(c, "x")
				}
			})
			if time.Sleep(time.Second); len(got()) == 0 {
				w.Failf("nothing arrived")
			}
		})
	}
}

// results runs the child like run, and returns its results stream and the reports in it.
func (p project) results(words ...string) (all []report.Entry, reports []*report.Report) {
	p.t.Helper()
	p.write("results", "")
	p.t.Log(p.run(append(words, "-dst.json=results")...).Out)
	for e, err := range child.Entries(strings.NewReader(p.read("results"))) {
		if err != nil {
			p.t.Fatal(err)
		}
		if all = append(all, e); e.Report != nil {
			reports = append(reports, e.Report)
		}
	}
	if len(reports) == 0 {
		p.t.Fatal("the stream has no report")
	}
	return all, reports
}

func TestResultsStream(t *testing.T) {
	all, reports := newProject(t, "fails-then-crashes").results("-dst.seeds=40", "-dst.workers=2")
	if plan := all[0].Plan; plan == nil || plan.Seeds.String() != "1-40" || plan.Code.Digest == "" {
		t.Fatalf("the first entry is %+v, want the plan", all[0])
	}
	all = slices.DeleteFunc(all[1:], func(e report.Entry) bool { return e.Sample != nil || e.Finding != nil })
	if len(all) != 2*40+2 {
		t.Fatalf("got %d entries, want two for each seed, a report and the sweep", len(all))
	}
	verdicts := map[uint64]report.Verdict{1: report.Failed, 2: report.Crashed, 3: report.Skipped, 4: report.Failed}
	for i := range uint64(40) {
		if started, ended := *all[2*i].Started, all[2*i+1].Ended; started != i+1 || ended.Seed != started || ended.Verdict != cmp.Or(verdicts[started], report.Passed) {
			t.Errorf("seed %d: started %d, ended %+v", i+1, started, ended)
		}
	}
	got := *all[len(all)-1].Sweep
	if len(got.Failures) != 2 || got.Failures[0].Seeds+got.Failures[1].Seeds != 3 {
		t.Errorf("got %+v, want two distinct failures in three seeds", got.Failures)
	}
	want := report.Sweep{
		Seeds: 40, Ran: 40, Failed: 3, Crashed: 1, Skipped: 1, Failures: got.Failures,
		Passing: report.Group{Seeds: 36, Free: 36}, CPU: max(got.CPU, 1), DiagnosisCPU: got.DiagnosisCPU,
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if !slices.Equal(reports[0].Seeds, []uint64{1, 4}) {
		t.Errorf("the report has the seeds %v", reports[0].Seeds)
	}
	all, _ = newProject(t, "summary").results("-test.failfast")
	if got := all[len(all)-1].Sweep; got.Incomplete != "by -failfast" {
		t.Errorf("a sweep that stopped early ends with %+v", got)
	}
	child.Run(t, "idle", "-dst.json=/dev/null/x").Has(t, "cannot write the results")
}

func TestErrorIsTheFailure(t *testing.T) {
	_, quiet := newProject(t, "logged-error").results()
	_, verbose := newProject(t, "logged-error").results("-test.v")
	if len(quiet) != 2 || len(verbose) != 2 {
		t.Fatalf("got %d and %d reports, want one for each call of the helper", len(quiet), len(verbose))
	}
	for i, r := range verbose {
		f := r.Failures[0]
		if f.Message != fmt.Sprintf("%v: got %d\nwant 0", f.Place, r.Seed) || f.At.Round(time.Second) != time.Second || r.Diagnosis == nil {
			t.Errorf("got the failure %+v with the diagnosis %v", f, r.Diagnosis)
		}
		if !reflect.DeepEqual(r.Failures, quiet[i].Failures) {
			t.Errorf("-v changes %+v to %+v", quiet[i].Failures, r.Failures)
		}
	}
}

func TestTwoCausesAtOneCheck(t *testing.T) {
	_, reports := newProject(t, "two-causes").results()
	if len(reports) != 2 || reports[0].Diagnosis.Topic() != report.Network || reports[1].Diagnosis.Topic() != report.Crash {
		t.Error("want a report about the partition and one about the crash")
	}
}

func TestContinueMinimizing(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.seed=14", "-dst.shrink=1ns").Has(t, "continue minimizing: ", "-dst.seeds=kept -dst.shrink=5m\n")
	partial := p.read(saved14)
	if p.run("DST_SHRINK=").Has(t); p.read(saved14) != partial {
		t.Error("a run without flags rewrote the saved failure")
	}
	p.run("-dst.seeds=kept").Has(t, "It fails because").HasNot(t, "continue minimizing")
	if p.read(saved14) == partial {
		t.Errorf("the saved failure is still\n%s", partial)
	}
	minimal := edited(p.read(saved14))
	p.write(saved14, minimal)
	if p.run("-dst.seeds=kept").Has(t); p.read(saved14) != minimal {
		t.Error("a replay rewrote a minimal saved failure")
	}
}

func TestDiagnosisIsIndependentOfWorkers(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	alone, parallel := newProject(t, "lossy"), newProject(t, "lossy")
	_, a := alone.results("-dst.seeds=2", "-dst.workers=0")
	_, b := parallel.results("-dst.seeds=2", "-dst.workers=4")
	if x, y := a[0].Diagnosis, b[0].Diagnosis; x.Inevitable == "" || y.Inevitable == "" {
		x.Inevitable, y.Inevitable = "", "" // this search has a time limit of its own
	}
	if !a[0].Diagnosis.Complete || !reflect.DeepEqual(a[0].Diagnosis, b[0].Diagnosis) || !slices.Equal(a[0].Explanation, b[0].Explanation) {
		t.Errorf("without workers: %+v\nwith workers: %+v", a[0].Diagnosis, b[0].Diagnosis)
	}
	if name := fmt.Sprint("testdata/dst/TestChild/", a[0].Seed); alone.read(name) != parallel.read(name) {
		t.Error("the saved failures differ")
	}
}

// Logging neither depends on -v nor looks like a data race.
func TestLogsOfHosts(t *testing.T) {
	quiet := child.Run(t, "concurrent-logs", "-dst.v").Passes(t)
	verbose := child.Run(t, "concurrent-logs", "-dst.v", "-test.v").Passes(t).Says(t, strings.Split(quiet.Out, "\n")[0])
	if n := strings.Count(verbose.Out, ": logged ") + strings.Count(verbose.Out, "\n    written "); n != 600 {
		t.Errorf("got %d lines of the log, want 600", n)
	}
}

func TestRerunMinimizedRunsOneCause(t *testing.T) {
	p := newProject(t, "two-causes")
	_, causes := p.results()
	if len(causes) != 2 {
		t.Fatalf("got %d reports, want two", len(causes))
	}
	for _, cause := range causes {
		flags := strings.Fields(strings.ReplaceAll(cause.RerunMinimized, "'", ""))[1:]
		_, again := p.results(append(flags, "-dst.shrink=0")...)
		if len(again) != 1 || again[0].Seed != cause.Seed {
			t.Errorf("%s gives %d reports, want only that of seed %d", cause.RerunMinimized, len(again), cause.Seed)
		} else if again[0].Rerun != cause.RerunMinimized {
			t.Errorf("the saved failure's command is %s, want %s", again[0].Rerun, cause.RerunMinimized)
		}
	}
}
