package diagnose

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

var (
	update   = flag.Bool("update", false, "rewrite the expected explanations in testdata")
	recorded = flag.String("import", "", "trim the recordings in this `directory`, and make them fixtures")
)

const (
	scoredDir = "testdata/scored"
	extension = ".json.gz"
)

// TestScored explains the scored failures from their fixtures. See testdata/scored/README.md.
func TestScored(t *testing.T) {
	if testing.Short() {
		t.Skip("diagnoses many recorded runs")
	}
	if _, err := os.Stat("testdata"); os.IsNotExist(err) {
		t.Skip("the module's zip leaves out the fixtures")
	}
	if *recorded != "" {
		eachFixture(t, *recorded, importFixture)
	}
	eachFixture(t, scoredDir, func(t *testing.T, name string, f *fixture) {
		got, err := f.explain()
		if err != nil {
			t.Fatal(err)
		}
		golden := filepath.Join(scoredDir, name+".txt")
		if *update || *recorded != "" {
			if err := os.WriteFile(golden, []byte(got), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(golden)
		if diff := cmp.Diff(string(want), got); err != nil || diff != "" {
			t.Errorf("explanation (-want +got), error %v:\n%s\nIf it is no worse by the rubric in testdata/scored/README.md, run with -update.", err, diff)
		}
	})
}

func eachFixture(t *testing.T, dir string, test func(t *testing.T, name string, f *fixture)) {
	paths, _ := filepath.Glob(filepath.Join(dir, "*"+extension))
	if len(paths) == 0 {
		t.Fatalf("expected files named *%s in %s, found none", extension, dir)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), extension)
		t.Run(name, func(t *testing.T) {
			d, err := readDocument(path)
			if err != nil {
				t.Fatal(err)
			}
			f, err := decode[fixture](d)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range f.State.Run.Events {
				if e.Blocked != nil { // older recordings have it only once
					e.Stack = e.Blocked.Stack
				}
				if e.Query != nil { // so that the fixtures test today's parser
					e.Query = protocol.ParseQuery(e.Query.Text, e.Query.Parameters)
				}
			}
			dateCalls(f.State.Run)
			test(t, name, &f)
		})
	}
}

// dateCalls supplies the field Since for recordings that lack it. It assumes that each call was meant
// for the last process of its peer that has ended.
func dateCalls(run *event.Run) {
	exits := filter(run.Events, func(e *event.Event) bool { return e.Kind == event.Exit })
	for _, c := range run.Calls {
		exit := lastOf(filter(exits, func(e *event.Event) bool { return e.Host == c.To && e.At <= c.At }))
		if c.Since == 0 && exit != nil {
			c.Since = exit.At
		}
	}
}

// A player answers an inquiry's requests for reruns from a fixture.
type player struct {
	q       *inquiry
	f       *fixture
	played  int
	missing []string
}

func (p *player) Width() int { return 1 }

func (p *player) Run(req trial.Request) *trial.Outcome {
	return &trial.Outcome{Events: p.play(req).Events}
}

func (p *player) RunAll(list []trial.Input) []trial.Summary {
	return []trial.Summary{p.play(trial.Request{Input: list[0]}).Summary}
}

func (p *player) play(req trial.Request) rerun {
	p.played++
	p.setDeadline()
	request := describe(req)
	i := slices.IndexFunc(p.f.Reruns, func(r rerun) bool { return r.Request == request })
	if i < 0 {
		p.missing = append(p.missing, request)
		return rerun{}
	}
	return p.f.Reruns[i]
}

// setDeadline makes time run out where it did in the recording, and nowhere else.
func (p *player) setDeadline() {
	if p.f.OutOfTime && p.played >= len(p.f.Reruns) {
		p.q.search.Allow(shrink.Limit{Deadline: time.Unix(1, 0)})
	}
}

// explain finishes the inquiry of a fixture, which it does not change, and returns the explanation.
func (f *fixture) explain() (string, error) {
	s, run := &f.State, *f.State.Run
	run.Events = slices.Clone(run.Events)
	q := &inquiry{explained: slices.Clone(s.Explained), shown: new(trial.Outcome)}
	for _, v := range s.Evidence {
		v.Details, v.Events = slices.Clone(v.Details), slices.Clone(v.Events)
		q.evidence = append(q.evidence, v)
	}
	p := &player{q: q, f: f}
	q.Case = Case{Runs: p, Failed: new(trial.Outcome)}
	q.Settled = s.Settled
	q.search = s.search(shrink.Options{Rerunner: p})
	p.setDeadline()
	q.examine(&run, s.Failure)
	q.gather(topics[position(s.Topic):])
	if p.missing != nil {
		return "", fmt.Errorf("the fixture lacks the reruns %q; record it again", p.missing)
	}
	return explanation(*q.conclude()), nil
}

// moduleCache matches the part of a dependency's path that depends on the machine.
var moduleCache = regexp.MustCompile(`\B/\S*/pkg/mod/`)

// importFixture stores a recording without the paths of this machine. It leaves out one that is too
// large even after trimming.
func importFixture(t *testing.T, name string, f *fixture) {
	const maxSize = 100 << 10
	want := f.Report
	same := func() bool {
		got, err := f.explain()
		return err == nil && got == want
	}
	if got, err := f.explain(); err != nil || got != want {
		t.Fatalf("the replay differs from the recording (-recorded +replayed), error %v:\n%s", err, cmp.Diff(want, got))
	}
	f.Report, f.State.Failure.Detail, f.State.Run.Head = "", "", event.Head{}
	made := f.State.Made
	f.State.Made = filter(made, func(d sched.Decision) bool { return !shrink.Timing(d.Choice) })
	if !same() {
		f.State.Made = made
	}
	maps.DeleteFunc(f.State.Run.Effects, func(d sched.Decision, _ *event.Event) bool { return !slices.Contains(f.State.Made, d) })
	trim(f.State.Run, same)
	for _, r := range f.Reruns {
		if r.Events != nil {
			*r.Events = event.Run{Events: r.Events.Events, Injections: r.Events.Injections, Installed: r.Events.Installed}
			trim(r.Events, same)
		}
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	d, err := encode(*f, func(s string) string {
		return moduleCache.ReplaceAllString(strings.ReplaceAll(s, checkout+"/", ""), "")
	})
	if err == nil {
		*f, err = decode[fixture](d)
	}
	if err != nil || !same() {
		t.Fatalf("trimming has changed the explanation, error %v", err)
	}
	data, err := d.compress()
	if err != nil {
		t.Fatal(err)
	}
	if len(data) > maxSize {
		t.Skipf("left out: it has %d bytes, and the limit is %d", len(data), maxSize)
	}
	if err := os.WriteFile(filepath.Join(scoredDir, name+extension), data, 0o666); err != nil {
		t.Fatal(err)
	}
}

// trim removes two bulky kinds of event from a long run, each unless the explanation needs it: the
// file operations of installed servers, and the TCP packets that no fault has touched.
func trim(r *event.Run, same func() bool) {
	const long = 300
	for _, bulky := range []func(*event.Event) bool{
		func(e *event.Event) bool { return e.File != "" && slices.Contains(r.Installed, e.Host) },
		func(e *event.Event) bool {
			return e.Kind == event.Packet && e.Proto == "tcp" && e.Fate == event.Delivered && e.HitBy == nil
		},
	} {
		if all := r.Events; len(all) > long {
			if r.Events = slices.DeleteFunc(slices.Clone(all), bulky); !same() {
				r.Events = all
			}
		}
	}
	trimStretches(r, same)
}

// trimStretches removes ever shorter stretches of events that the explanation does not need, from a run as
// long as that of a cluster.
func trimStretches(r *event.Run, same func() bool) {
	const huge = 600
	for size := len(r.Events) / 2; size > 0 && len(r.Events) > huge; size /= 2 {
		for end := len(r.Events); end >= size; end -= size {
			all := r.Events
			essential := filter(all[end-size:end], func(e *event.Event) bool {
				return e.Kind == event.Check || e.Kind == event.Exit || e.Kind == event.Boot
			})
			r.Events = slices.Concat(all[:end-size], essential, all[end:])
			if !same() {
				r.Events = all
			}
		}
	}
}
