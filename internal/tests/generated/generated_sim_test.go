//go:build dst

package generated_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/internal/tests/child"
)

// A project is a directory in which a service's test runs.
type project struct {
	t       *testing.T
	service string
	dir     string
	env     []string
}

// newProject returns one with the calibration file of the correct service.
func newProject(t *testing.T, service string, b bug) *project {
	t.Helper()
	p := &project{t: t, service: service, dir: t.TempDir(), env: []string{bugVariable + "=" + string(b)}}
	data, err := os.ReadFile(filepath.Join("testdata", strings.TrimPrefix(service, "lone-")+".calls"))
	if err != nil {
		t.Fatal(err)
	}
	p.setCalibration(string(data))
	return p
}

func (p *project) path() string { return filepath.Join(p.dir, "testdata", "TestChild.calls") }

func (p *project) setCalibration(text string) {
	p.t.Helper()
	if err := os.MkdirAll(filepath.Dir(p.path()), 0o700); err != nil {
		p.t.Fatal(err)
	}
	if err := os.WriteFile(p.path(), []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func (p *project) calibration() string {
	p.t.Helper()
	data, err := os.ReadFile(p.path())
	if err != nil {
		p.t.Fatal(err)
	}
	return string(data)
}

func (p *project) uncalibrated() *project {
	p.t.Helper()
	if err := os.Remove(p.path()); err != nil {
		p.t.Fatal(err)
	}
	return p
}

func (p *project) edit(old, replacement string) {
	p.t.Helper()
	if !strings.Contains(p.calibration(), old) {
		p.t.Fatalf("the calibration file does not have %q:\n%s", old, p.calibration())
	}
	p.setCalibration(strings.Replace(p.calibration(), old, replacement, 1))
}

func (p *project) run(args ...string) child.Result {
	p.t.Helper()
	return child.RunIn(p.t, p.dir, p.service, p.env, append(args, "-test.timeout=10m")...)
}

// savedCalls returns the number of calls in each saved failure.
func (p *project) savedCalls() []int {
	p.t.Helper()
	paths, _ := filepath.Glob(filepath.Join(p.dir, "testdata", "dst", "TestChild", "*"))
	var counts []int
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			p.t.Fatal(err)
		}
		counts = append(counts, strings.Count(string(data), "\ncall "))
	}
	return counts
}

const diagnose = "-dst.shrink=5m"

// .ci/long runs 500 seeds.
func TestCorrectServicesPass(t *testing.T) {
	seeds := cmp.Or(os.Getenv("GENERATED_SEEDS"), "4")
	for service := range services {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			newProject(t, service, none).run("-dst.seeds="+seeds, "-dst.check").Passes(t)
		})
	}
}

func TestPlantedBugsNeedFewCalls(t *testing.T) {
	tests := []struct {
		service string
		bug     bug
		seeds   string
		want    []string
	}{
		{"store", nilFilter, "3", []string{"nil pointer", "when the test called List.", "client.List(ctx, &generated_test.ListRequest{})"}},
		{"store", nilMapAfterRestart, "8", []string{"nil map", "because a crashed", "client.Clear(ctx)", "client.Put(ctx, "}},
		{"lone-store", lockedAfterDiskError, "50", []string{"gets no response", "disk failed a call"}},
		{"locks", renewDuringDestroy, "30", []string{"v1, _ := client.Create(ctx)", "client.Destroy(ctx, &generated_test.SessionRequest{SessionID: v1.ID})"}},
		{"locks", leakAfterCancel, "5", []string{"goroutine leak", "client.Acquire("}},
		{"broker", sendToClosedSubscriber, "3", []string{"send on closed channel", "v1.Close()", "client.Publish(ctx, "}},
		{"broker", nextOutlastsClose, "2", []string{"has not returned 3m0s after the faults", "v1.Next() // has not returned"}},
		{"counter", panicOnDuplicate, "4", []string{"applied twice", "client.Add("}},
		{"catalog", pollOutlastsContext, "8", []string{"has not returned 5s after its deadline", "client.Poll(ctx)"}},
		{"members", evictSelf, "2", []string{"not its own peer", "called Join and Evict."}},
		{"members", miscountAfterEvict, "2", []string{"it counts", "called Join and Evict."}},
	}
	for _, test := range tests {
		t.Run(string(test.bug), func(t *testing.T) {
			if testing.Short() && test.bug != nilFilter && test.bug != sendToClosedSubscriber {
				t.Skip("its minimization takes seconds")
			}
			t.Parallel()
			p := newProject(t, test.service, test.bug)
			r := p.run("-dst.seeds="+test.seeds, diagnose).Has(t, test.want...)
			counts := p.savedCalls()
			if len(counts) == 0 || slices.Max(counts) > 5 {
				t.Errorf("the saved failures have %v calls, want at most 5 each:\n%s", counts, r.Out)
			}
		})
	}
}

func TestSavedFailureOutlastsNewMethod(t *testing.T) {
	if testing.Short() {
		t.Skip("calibration takes seconds")
	}
	t.Parallel()
	p := newProject(t, "store", nilMapAfterRestart)
	p.run("-dst.seeds=8", diagnose).Has(t, "nil map")
	p.edit("method Get\n", "method Get\n\t# a person's note\n\tworks Get(ctx, \"by hand\")\n")

	p.env = append(p.env, newerVariable+"=1")
	p.run("-dst.seed=1").Has(t, "out of date: it lacks the method Has", "-dst.calibrate")
	p.run("-dst.calibrate", "-dst.seeds=10")
	for _, want := range []string{"method Has\n", "# a person's note", `works Get(ctx, "by hand")`} {
		if !strings.Contains(p.calibration(), want) {
			t.Errorf("the new file lacks %q:\n%s", want, p.calibration())
		}
	}
	p.run("-dst.seeds=kept").Has(t, "nil map").HasNot(t, "search")

	p.env = append(p.env, bugVariable+"=")
	p.run("-dst.seeds=kept").Passes(t)
}

// The file is a fixture of version 14.
func TestSavedFailureListsItsCalls(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/nil-filter.saved")
	if err != nil {
		t.Fatal(err)
	}
	replay := func(b bug, text string) child.Result {
		p := newProject(t, "store", b)
		dir := filepath.Join(p.dir, "testdata", "dst", "TestChild")
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "3"), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		return p.run("-dst.seeds=kept")
	}
	replay(nilFilter, string(data)).Has(t, "nil pointer").HasNot(t, "out of date")
	replay(none, string(data)).Passes(t).HasNot(t, "out of date")
	renamed := strings.Replace(string(data), "client.List(", "client.Scan(", 1)
	replay(nilFilter, renamed).Has(t, "out of date: its call of Scan no longer fits the client", "found its failure again")
}

func TestOnlyUserAcceptsFindings(t *testing.T) {
	if testing.Short() {
		t.Skip("calibration takes seconds")
	}
	t.Parallel()
	p := newProject(t, "store", nilFilter).uncalibrated()
	p.run("-dst.calibrate", "-dst.seeds=20").Has(t,
		"1 failure without faults or concurrency", "(*store).list", "client.List(ctx, &generated_test.ListRequest{})", "Shutdown stops its node")
	p.run("-dst.seeds=kept").Has(t, "TestChild.calls still cause 1 failure", "(*store).list")
	p.run("-dst.seed=1", "-dst.shrink=0").Has(t, "seed 1 failed", "nil pointer")

	// The method stays in the search, and most of its calls avoid the crash.
	const known = "-dst.known=nil pointer"
	p.run("-dst.seeds=kept", known).Passes(t)
	p.run("-dst.calibrate", "-dst.seeds=8", known).Passes(t)
	p.run("-dst.seeds=kept").Has(t, "still cause")
	r := p.run("-dst.seeds=30", known).Passes(t).Says(t, "had a known failure", "(*store).list").HasNot(t, "never succeeded")
	var passed int
	_, counts, _ := strings.Cut(r.Out, "TestChild: ")
	if _, err := fmt.Sscan(counts, &passed); err != nil || passed < 20 {
		t.Errorf("want at least 20 seeds to pass:\n%s", r.Out)
	}

	// Another panic is not known.
	p.env = append(p.env, bugVariable+"="+string(nilMapAfterRestart))
	p.run("-dst.seeds=30", known).Has(t, "of virtual time: host a panicked: assignment to entry in nil map")
}

func TestCalibrationTellsMistakesFromDesign(t *testing.T) {
	if testing.Short() {
		t.Skip("calibration takes seconds")
	}
	tests := []struct {
		service string
		bug     bug
		want    string
		inFile  string
	}{
		{"counter", exitOnLargeAmount, "the amount is too large", "finding"},
		{"broker", nextOutlastsClose, "v1.Next() // has not returned", "finding"},
		{"broker", none, "these block: generated_test.Subscription.Next", "Next\n\tblocks"},
		{"members", miscountAfterEvict, "it counts", "finding"},
		{"catalog", compareAnything, "client.Items.Compare(ctx, ", "finding"},
		{"catalog", yieldAfterBreak, "client.All()", "finding"},
		{"catalog", nextOutlastsStop, "v1.Next() // has not returned", "finding"},
		{"catalog", lockedOnEmptyName, "stays blocked on a mutex", `after client.Rename(ctx, "")`},
		{"catalog", none, "wrote", "method Rename\n\tsucceeds"},
		{"catalog", none, "wrote", "method Log.Append\n\tworks"},
		{"members", none, "Wait is never called", "method Wait\n\tskip"},
		{"renderer", slotKeptOnError, "Render gets no response", `after client.Render(ctx, "") // the name is empty`},
		{"renderer", stopOnEmptyName, `client.Preview(ctx, "")`, "finding"},
		{"renderer", hangOnEmptyName, `client.Escape("") // has not returned`, "finding"},
		{"renderer", panicAfterManyCalls, "the counter has overflowed", "finding"},
		{"renderer", none, "these block: Lock, Login, Pop\n", "method Render\n\tworks"},
	}
	for _, test := range tests {
		t.Run(test.service+"/"+string(test.bug), func(t *testing.T) {
			t.Parallel()
			p := newProject(t, test.service, test.bug).uncalibrated()
			r := p.run("-dst.calibrate", "-dst.seeds=8").Says(t, test.want)
			if r.Failed != (test.bug != none) || !strings.Contains(p.calibration(), test.inFile) {
				t.Errorf("failed: %t, want %q in the file:\n%s\n%s", r.Failed, test.inFile, p.calibration(), r.Out)
			}
			if test.bug == none {
				return
			}
			// The file fails the test without any seed, until the bug is fixed.
			p.run("-dst.seeds=kept").Has(t, "still cause", test.want)
			p.env = nil
			p.run("-dst.seeds=kept").Passes(t)
		})
	}
}

func TestSweepListsMethodsThatNeverSucceed(t *testing.T) {
	t.Parallel()
	p := newProject(t, "locks", none)
	p.edit("method Create\n", "method Create\n\tskip\n")
	p.run("-dst.seeds=3").Passes(t).Says(t, "3 of 3 methods never succeeded in 3 seeds", "Acquire, Destroy, Renew")
}

func TestBadCalibrationFiles(t *testing.T) {
	tests := []struct{ old, replacement, want string }{
		{"\nend", "", "the file is truncated; correct the file, or remove it and run: "},
		{"calibration 1", "calibration 2", "needs a newer dst"},
		{"method Get\n", "method Get\n\tblock\n", `found "block"`},
		{"method Get\n", "method Get\n\tworks Get(ctx, 7)\n", "out of date: in Get(ctx, 7): expected a value of type string, found 7"},
		{"method List\n", "method List\n\tworks List(ctx, &ListRequest{Size: 1})\n", `expected a field of generated_test.ListRequest, found "Size"`},
		{"method Get\n", "method Get\n\tworks Get(ctx, Lists[0])\n", "expected the name of a method whose result is used, found Lists"},
		{"method Get\n", "method Scan\nmethod Get\n", "the client has no method Scan"},
	}
	for _, test := range tests {
		p := newProject(t, "store", none)
		p.edit(test.old, test.replacement)
		p.run("-dst.seed=1").Has(t, test.want)
	}
	newProject(t, "store", none).uncalibrated().run("-dst.seed=1").Has(t, "expected the calibration file testdata/TestChild.calls", "-dst.calibrate")
}

func init() {
	mistakes := map[string]func(*dst.World, autocall.API[string]){
		"on-the-body": func(w *dst.World, api autocall.API[string]) {
			_ = api.Ops(w, "")[0].Do(context.Background(), dst.Call{ID: 1})
		},
		"no-ready": func(w *dst.World, api autocall.API[string]) {
			api.Ready = nil
			api.Ops(w, "")
		},
		"client-fails": func(w *dst.World, api autocall.API[string]) {
			api.Ready = func(context.Context, string) error { return nil }
			api.Client = func(context.Context, string) (any, func(), error) { return nil, nil, errors.New("bad password") }
			w.Host("client").Clients(load, api.Ops(w, "")...).Wait()
		},
		"broken-invariant": func(w *dst.World, api autocall.API[string]) {
			api.Invariant = func(context.Context, string) error {
				if w.Elapsed() > time.Second {
					return errors.New("too late")
				}
				return nil
			}
			w.Host("counter", func() error { return runCounter(none) })
			w.Host("client").Clients(dst.Workload{Until: 2 * time.Second}, api.Ops(w, "counter"+rpcPort)...).Wait()
		},
		"misspelled-skip": func(w *dst.World, api autocall.API[string]) {
			api.Skip = []string{"add"}
			w.Host("counter", func() error { return runCounter(none) })
			w.Host("client").Clients(load, api.Ops(w, "counter"+rpcPort)...).Wait()
		},
	}
	for name, body := range mistakes {
		child.Tests[name] = func(t *testing.T) { dst.Run(t, func(w *dst.World) { body(w, counterAPI()) }) }
	}
}

func TestMistakes(t *testing.T) {
	for name, want := range map[string]string{
		"on-the-body":     "expected an operation to run on a host of its simulation",
		"client-fails":    "API.Client: bad password",
		"no-ready":        "expected a function for API.Ready",
		"misspelled-skip": `API.Skip: expected the name of a method, such as Add and Get, found "add"`,
	} {
		p := newProject(t, "counter", none)
		p.service = name
		p.run("-dst.calibrate").Has(t, want)
	}
}

func TestInvariantNeedsNoChecks(t *testing.T) {
	p := newProject(t, "counter", none)
	p.service = "broken-invariant"
	p.run("-dst.seed=1").Has(t, "still fails", "API.Invariant: too late")
}

func TestRefusedOutsideOfSimulation(t *testing.T) {
	defer func() {
		if message, _ := recover().(string); !strings.Contains(message, "expected to run inside dst.Run") {
			t.Errorf("got the panic %q, want a refusal", message)
		}
	}()
	counterAPI().Ops(nil, "")
}
