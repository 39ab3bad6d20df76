//go:build dst

package chaos

import (
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// A fakeHost has no process. Pausing it has no effect.
type fakeHost struct {
	chaos.Host
	world *fakeWorld
	name  string
	disk  *simfs.Disk
	down  bool
}

func (h *fakeHost) String() string    { return h.name }
func (h *fakeHost) Disk() *simfs.Disk { return h.disk }
func (h *fakeHost) HasMain() bool     { return true }
func (h *fakeHost) Running() bool     { return !h.down }
func (h *fakeHost) Paused() bool      { return false }
func (h *fakeHost) Done() bool        { return false }
func (h *fakeHost) Managed() bool     { return false }
func (h *fakeHost) Zone() string      { return "" }
func (h *fakeHost) Pause()            {}
func (h *fakeHost) WatchLines(bool)   {}
func (h *fakeHost) Boot()             { h.down = false; h.world.record("boot") }

type step struct {
	action string
	at     time.Duration // since the first fault began
}

// A fakeWorld checks what an engine reports, and records the steps of the first fault.
type fakeWorld struct {
	t      *testing.T
	sim    *sched.World
	engine *chaos.Engine
	hosts  []chaos.Host
	delay  time.Duration // of the first kill

	began        []chaos.Fault
	active       map[int]chaos.Fault
	asked, kills int
	start        time.Duration
	steps        []step
}

func newFakeWorld(t *testing.T, w *dst.World, names ...string) *fakeWorld {
	f := &fakeWorld{t: t, sim: sched.Current(), active: map[int]chaos.Fault{}}
	for _, name := range names {
		f.hosts = append(f.hosts, &fakeHost{world: f, name: name, disk: w.Host(name).Disk()})
	}
	return f
}

func (f *fakeWorld) run(w *dst.World, c chaos.Config) {
	sched.Enter()
	points := track.New(w.Net(), (*world.World)(w).IsS3)
	points.Close() // it gets no calls
	engine, err := chaos.New(f, f.sim, w.Net(), points, f.engine, c)
	f.engine = engine
	sched.Leave()
	if err != nil {
		w.Fatalf("%v", err)
	}
	engine.Run()
}

func (f *fakeWorld) Hosts() []chaos.Host    { return slices.Clone(f.hosts) }
func (f *fakeWorld) ClocksDrift() bool      { return false }
func (f *fakeWorld) ChaosEnded()            { f.engine.Heal() }
func (f *fakeWorld) Logf(string, ...any)    {}
func (f *fakeWorld) Note(string)            {}
func (f *fakeWorld) Warn(notice.Notice)     {}
func (f *fakeWorld) Probe(trial.Site, bool) {}

func (f *fakeWorld) Starved() time.Duration { return 0 }

func (f *fakeWorld) Host(name string) chaos.Host {
	if i := slices.IndexFunc(f.hosts, func(h chaos.Host) bool { return h.String() == name }); i >= 0 {
		return f.hosts[i]
	}
	return nil
}

func (f *fakeWorld) record(action string) {
	if len(f.began) == 1 && f.engine.Running() {
		f.steps = append(f.steps, step{action, f.sim.Elapsed() - f.start})
	}
}

func (f *fakeWorld) FaultBegan(fault chaos.Fault) {
	if n := len(f.began); n == 0 {
		f.start = f.sim.Elapsed()
	} else if fault.Number <= f.began[n-1].Number {
		f.t.Errorf("%+v began after %+v", fault, f.began[n-1])
	}
	f.began, f.active[fault.Number] = append(f.began, fault), fault
}

func (*fakeWorld) TookStep(point.Step) {}

func (f *fakeWorld) FaultEnded(number int) {
	if _, ok := f.active[number]; !ok {
		f.t.Errorf("fault %d ended, but was not active", number)
	}
	delete(f.active, number)
	f.record("end")
}

func (f *fakeWorld) Postponement(chaos.Host) time.Duration {
	if f.asked++; f.asked == 1 {
		return f.delay
	}
	return 0
}

func (f *fakeWorld) Kill(h chaos.Host, _ point.Kind, number int) {
	if fault := f.active[number]; fault.Class != sched.ClassKill || !slices.Contains(fault.Hosts, h.String()) || !f.engine.Acting() {
		f.t.Errorf("%v was killed by %+v; acting: %v", h, fault, f.engine.Acting())
	}
	h.(*fakeHost).down = true
	f.kills++
	f.record("kill")
}

func TestPostponementShiftsTheRestOfTheFault(t *testing.T) {
	const delay = 700 * time.Millisecond
	for _, kind := range []dst.Kinds{dst.Crashes, dst.PowerLosses, dst.AllAtOnce, dst.RestartStorm} {
		t.Run(kind.String(), func(t *testing.T) {
			c := chaos.Config{Kinds: chaos.Kinds(kind), Down: 1, Until: time.Minute}
			if kind == dst.AllAtOnce {
				c.Down = 2
			}
			baseline, compared := map[uint64]*fakeWorld{}, 0
			dst.Run(t, func(w *dst.World) {
				plain := newFakeWorld(t, w, "a", "b")
				plain.run(w, c)
				baseline[w.Seed()] = plain
			}, dst.Seeds(10))
			dst.Run(t, func(w *dst.World) {
				plain, late := baseline[w.Seed()], newFakeWorld(t, w, "a", "b")
				if plain == nil {
					t.Skip("another worker process ran this seed's baseline")
				}
				late.delay = delay
				late.run(w, c)
				var want []step
				for _, s := range plain.steps {
					if s.at += delay; plain.start+s.at < c.Until {
						want = append(want, s)
					}
				}
				if !slices.Equal(late.steps, want) {
					w.Failf("steps %v, want %v", late.steps, want)
				}
				if len(want) > 0 && late.asked != late.kills {
					w.Failf("%d calls of Postponement for %d kills", late.asked, late.kills)
				}
				compared += len(want)
			}, dst.Seeds(10))
			if compared == 0 {
				t.Error("no seed had a kill")
			}
		})
	}
}

func TestDegradedFaultEndsWhenHealed(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		f := newFakeWorld(t, w, "a", "b", "c")
		f.run(w, chaos.Config{Kinds: chaos.Kinds(dst.Crashes), Degraded: true})
		if len(f.active) != 1 || f.engine.Acting() {
			w.Failf("active faults: %v, want one; acting: %v", f.active, f.engine.Acting())
		}
		f.run(w, chaos.Config{Kinds: chaos.Kinds(dst.Loss)})
		if len(f.active) != 0 {
			w.Failf("active faults after a second engine healed the world: %v", f.active)
		}
	}, dst.Seeds(10))
}

func TestKindsMatchTheEngine(t *testing.T) {
	if got := dst.Kinds(chaos.Default()); got != dst.DefaultKinds {
		t.Errorf("default kinds: %v, want %v", got, dst.DefaultKinds)
	}
	if extra := ^everyKind; extra != 0 {
		t.Errorf("kinds missing from everyKind: %s", extra)
	}
	some := dst.Partitions | dst.Crashes | dst.SlowDisks | dst.DamagedPackets
	if want := "partitions, crashes, slow disks, damaged packets"; some.String() != want {
		t.Errorf("got %q, want %q", some, want)
	}
}
