package merge

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	live "github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A shard writes results as a test binary does.
type shard struct {
	n, of  uint64
	all    dialect.Seeds
	plan   report.Plan
	result func(seed uint64) *live.Result
}

func failure(line int, message string) event.Failure {
	place := event.Frame{Function: "m.TestX.func1", File: "/src/x_test.go", Line: line}
	return event.Failure{Kind: event.FailedCheck, Place: place, Text: message, Message: fmt.Sprintf("%v: %s", place, message)}
}

// usualResult has two failures among ten seeds, and a notice for each seed.
func usualResult(seed uint64) *live.Result {
	r := &live.Result{Run: report.Seed{Seed: seed, Verdict: report.Passed, Steps: 1000 - seed%7}}
	r.Faults = trial.Faults{Kinds: map[string]int{"crashes": 1}, Families: point.Crashes, Total: 1}
	r.Notices = notice.List{notice.ExitOnBadDisk.With(notice.Host("a"))}
	switch seed % 10 {
	case 3:
		r.Run.Failures = []event.Failure{failure(10, fmt.Sprintf("write %d was lost", seed))}
	case 7:
		r.Run.Failures = []event.Failure{failure(20, "the replicas disagree")}
	default:
		return r
	}
	r.Run.Verdict = report.Failed
	return r
}

func shardOf(n, of, seeds uint64) shard {
	plan := report.Plan{Command: "./x.test", Selection: fmt.Sprint(" -dst.seeds=", seeds), Code: report.Code{Digest: "1"}}
	return shard{n: n, of: of, all: dialect.Count(seeds), plan: plan, result: usualResult}
}

// run appends the results of at most so many seeds to a file. It is killed if there are more.
func (x shard) run(tb testing.TB, path string, most uint64) *live.Sweep {
	tb.Helper()
	x.plan.Seeds = dialect.Shard{N: x.n, Of: x.of}.Pick(x.all)
	plan := live.Plan{Test: artifact.Test{Name: "TestX"}, Seeds: x.plan.Seeds, Stream: path, Head: x.plan}
	if x.of > 1 {
		plan.Shard = x.n
		plan.Head.All = x.all
		plan.Head.Shards = x.of
	}
	s := live.New(plan)
	for i := range min(most, plan.Seeds.Len()) {
		seed, _ := plan.Seeds.At(i)
		s.End(x.result(seed))
	}
	if most >= plan.Seeds.Len() {
		s.Finish("")
		if x.of > 1 {
			s.Err = cmp.Or(s.Err, report.Append(path, report.Entry{Package: testbin.Package(), Shard: x.n, Exited: true}))
		}
	}
	if s.Err != nil {
		tb.Fatal(s.Err)
	}
	return s
}

const whole = 1 << 40

// runShards returns the files of the first shards among four with 100 seeds.
func runShards(t *testing.T, count uint64, edit func(*shard)) (paths []string) {
	t.Helper()
	dir := t.TempDir()
	for n := uint64(1); n <= 4; n++ {
		paths = append(paths, filepath.Join(dir, fmt.Sprint(n, ".json")))
		if x := shardOf(n, 4, 100); n <= count {
			edit(&x)
			x.run(t, paths[n-1], whole)
		}
	}
	return paths
}

func unchanged(*shard) {}

func overview(tb testing.TB, paths ...string) *report.Overview {
	tb.Helper()
	results, err := Read(paths)
	if err != nil {
		tb.Fatal(err)
	}
	return results.Overview()
}

func editFile(t *testing.T, path string, edit func([]byte) []byte) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, edit(data), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// checkWhole checks that an overview is that of 100 seeds on one machine.
func checkWhole(t *testing.T, o *report.Overview) {
	t.Helper()
	alone := shardOf(1, 1, 100).run(t, "", whole)
	got := o.Tests[0]
	var groups []report.Group
	for _, r := range got.Rows {
		groups = append(groups, r.Group)
	}
	if table := report.Table(groups, got.Count.Passing); table != alone.Table() {
		t.Errorf("got the table\n%swant\n%s", table, alone.Table())
	}
	if len(o.Incomplete) > 0 || got.Count.Ran != 100 || got.Count.Failed != 20 {
		t.Errorf("want 20 failures in all 100 seeds, got\n%s", o.Text())
	}
}

// checkGap checks that one remark says what is missing.
func checkGap(t *testing.T, o *report.Overview, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if len(o.Incomplete) != 1 || !strings.Contains(o.Incomplete[0].Text(), part) {
			t.Errorf("want one gap with %q, got %q", part, o.Incomplete)
		}
	}
}

func TestShardsInAnyOrderEqualOneMachine(t *testing.T) {
	paths := runShards(t, 4, unchanged)
	checkWhole(t, overview(t, paths...))
	slices.Reverse(paths)
	o := overview(t, append(paths, paths[0])...)
	checkWhole(t, o)
	if n := o.Tests[0].Count.Notices; len(n) != 1 || n[0].Seeds != 100 || n[0].Seed != 1 {
		t.Errorf("want one notice for 100 seeds, got\n%s", o.Text())
	}
}

func TestShardsInOtherDirectoriesShareRows(t *testing.T) {
	checkWhole(t, overview(t, runShards(t, 4, func(x *shard) {
		x.plan.Code = report.Code{Commit: "abc", Digest: fmt.Sprint(x.n)}
		x.result = func(seed uint64) *live.Result {
			r := usualResult(seed)
			for i := range r.Run.Failures {
				r.Run.Failures[i].Place.File = fmt.Sprintf("/builds/%d/x_test.go", x.n)
			}
			return r
		}
	})...))
}

func TestMissingAndKilledShards(t *testing.T) {
	paths := runShards(t, 2, unchanged)[:3]
	shardOf(3, 4, 100).run(t, paths[2], 10)
	checkGap(t, overview(t, paths...), "shard 3: killed", "shard 4: no results", "./x.test -dst.seeds=61-100 -dst.part=1/1 -dst.json="+paths[0])
	rest := shardOf(1, 1, 40)
	rest.all = dialect.Seeds{{Lo: 61, Hi: 100}}
	rest.run(t, paths[0], whole)
	checkWhole(t, overview(t, paths...))
}

func TestRequeuedShardCountsOnce(t *testing.T) {
	paths := runShards(t, 3, unchanged)
	shardOf(4, 4, 100).run(t, paths[3], 10)
	editFile(t, paths[3], func(data []byte) []byte { return data[:len(data)-20] })
	shardOf(4, 4, 100).run(t, paths[3], whole)
	checkWhole(t, overview(t, paths...))
}

// A data race, for one, shows only once in a process.
func TestFailureCountsIfAnotherAttemptPasses(t *testing.T) {
	paths := runShards(t, 4, unchanged)
	passing := shardOf(1, 4, 100)
	passing.result = func(seed uint64) *live.Result {
		return &live.Result{Run: report.Seed{Seed: seed, Verdict: report.Passed}}
	}
	other := filepath.Join(t.TempDir(), "other.json")
	passing.run(t, other, whole)
	if o := overview(t, append([]string{other}, paths...)...); o.Tests[0].Count.Failed != 20 {
		t.Errorf("want 20 failures, got\n%s", o.Text())
	}
}

func TestTruncatedFileLosesOnlyItsLastLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "results.json")
	shardOf(1, 1, 4).run(t, path, whole)
	var data []byte
	editFile(t, path, func(all []byte) []byte { data = all; return all })
	for size := 0; size < len(data); size += 5 {
		editFile(t, path, func([]byte) []byte { return data[:size] })
		lines := data[:bytes.LastIndexByte(data[:size+1], '\n')+1]
		ended := uint64(bytes.Count(lines, []byte(`"ended"`))) //nolint:gosec // a count
		o := overview(t, path)
		var got report.Sweep
		if len(o.Tests) > 0 {
			got = o.Tests[0].Count
		}
		hasSeeds := got.Ran == ended || got.Ran == ended+1 // the start of a line may suffice
		if !hasSeeds || (got.Failed == 1) != (got.Ran >= 3) || len(o.Incomplete) == 0 && size < len(data)-1 {
			t.Fatalf("%d bytes have %d seeds, got\n%s", size, ended, o.Text())
		}
	}
}

func TestLostLineIsMissingSeed(t *testing.T) {
	paths := runShards(t, 4, unchanged)
	editFile(t, paths[0], func(data []byte) []byte { return bytes.Replace(data, []byte(`"ended":{"seed":13,`), nil, 1) })
	checkGap(t, overview(t, paths...), "entries have been lost", "-dst.seeds=13-13 ")
}

func TestOtherCodeIsLeftOut(t *testing.T) {
	for name, codes := range map[string][2]report.Code{
		"binary":  {{Digest: "1"}, {Digest: "2"}},
		"commit":  {{Commit: "a"}, {Commit: "b"}},
		"changes": {{Commit: "a", Modified: true, Digest: "1"}, {Commit: "a", Modified: true, Digest: "2"}},
		"tags":    {{Commit: "a", Build: "x"}, {Commit: "a", Build: "y"}},
	} {
		o := overview(t, runShards(t, 4, func(x *shard) { x.plan.Code = codes[x.n/4] })...)
		if o.Tests[0].Count.Ran != 75 || len(o.Incomplete) != 2 || !strings.Contains(o.Incomplete[1].Text(), "-dst.seeds=76-100") {
			t.Errorf("%s: want shard 4 left out, got\n%s", name, o.Text())
		}
	}
}

func TestRerunReplacesOtherCode(t *testing.T) {
	paths := runShards(t, 4, func(x *shard) { x.plan.Code.Digest = fmt.Sprint(x.n / 4) })
	x := shardOf(4, 4, 100)
	x.plan.Code.Digest = "0"
	x.run(t, paths[3], whole)
	checkWhole(t, overview(t, paths...))
}

func TestTimedShardRunsAgainAsAWhole(t *testing.T) {
	paths := runShards(t, 3, func(x *shard) { x.plan.Open = true })[:3]
	checkGap(t, overview(t, paths...), "./x.test -dst.seeds=100 -dst.part=4/4 ")
}

func TestShardsWithNewSeeds(t *testing.T) {
	paths := runShards(t, 3, func(x *shard) { x.all = dialect.Seeds{{Lo: 1000 * x.n, Hi: 1000*x.n + 99}} })[:3]
	checkGap(t, overview(t, paths...), "shard 4: no results", "-dst.seeds=1075-1099 ")
}

func TestLogs(t *testing.T) {
	paths := runShards(t, 4, func(x *shard) { x.plan.Brief = true })
	for _, path := range paths {
		editFile(t, path, func(data []byte) []byte {
			return bytes.ReplaceAll(append([]byte("\n"), data...), []byte("\n"), []byte("\r\n{\"level\":1}\r\n[pod/x] "))
		})
	}
	checkWhole(t, overview(t, paths...))
	// A passing seed has no line, but a lost failure must not pass for one.
	editFile(t, paths[0], func(data []byte) []byte { return bytes.Replace(data, []byte(`"ended":{"seed":13,`), nil, 1) })
	checkGap(t, overview(t, paths...), "shard 1: stopped because entries have been lost")
}

func TestKilledLog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	x := shardOf(1, 1, 100)
	x.plan.Brief = true
	x.run(t, path, 30)
	checkGap(t, overview(t, path), "-dst.seeds=28-100 ")
}

func TestFailureAfterExpectedOneIsNoCause(t *testing.T) {
	for verdict, want := range map[report.Verdict]int{report.Expected: 0, report.Failed: 2} {
		path := filepath.Join(t.TempDir(), "results.json")
		x := shardOf(1, 1, 1)
		x.result = func(seed uint64) *live.Result {
			return &live.Result{Run: report.Seed{Seed: seed, Verdict: verdict, Failures: []event.Failure{failure(1, "first"), failure(2, "second")}}}
		}
		x.run(t, path, whole)
		if o := overview(t, path); len(o.Causes()) != want {
			t.Errorf("%s: want %d causes, got\n%s", verdict, want, o.Text())
		}
	}
}

// The release wrote both files for the test of cmd/dst/testdata/script/report.txt, with 20 seeds in two shards.
func TestReleasedResults(t *testing.T) {
	o := overview(t, "testdata/00a2c0d4-1.json", "testdata/00a2c0d4-2.json")
	for _, want := range []string{"6 of 20 seeds failed", "server crashed", "was cut", "the clock is odd", "(not recorded)", "some may be missing"} {
		if !strings.Contains(o.Text(), want) || len(o.Incomplete) > 0 {
			t.Errorf("want %q in\n%s", want, o.Text())
		}
	}
}

// BenchmarkMerge merges shards of 1,000 seeds. Compare the sizes within one run.
func BenchmarkMerge(b *testing.B) {
	for _, shards := range []uint64{100, 1000} {
		b.Run(fmt.Sprint(shards), func(b *testing.B) {
			var paths []string
			dir := b.TempDir()
			for n := range shards {
				paths = append(paths, filepath.Join(dir, fmt.Sprint(n)))
				shardOf(n+1, shards, 1000*shards).run(b, paths[n], whole)
			}
			b.ReportAllocs()
			for b.Loop() {
				overview(b, paths...)
			}
		})
	}
}
