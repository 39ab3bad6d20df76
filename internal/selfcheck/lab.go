package selfcheck

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// All of these are virtual times.
const (
	timeout  = 15 * time.Second // of a call
	bootTime = time.Minute      // in which a host has to listen
	warmUp   = 3 * time.Second  // from then to the first call; a single node of Raft needs it for its election
)

// A Lab runs a service in one world. Its methods are called from the test's body, in kernel context.
type Lab struct {
	Service
	Tried int // the trials so far, without their repetitions

	world  world.Lab
	points *track.Tracker
	waiter sched.Waiter

	hosts    []chaos.Host // all that have a main, and last the service
	restores []func()     // bring each into its saved state, starting with the service

	watch    func(*track.Visit, *point.Verdict) // gets the visits of fault points, or is nil
	masks    map[string]*mask                   // by the name of a call
	asked    map[string]bool                    // the calls whose answers others use
	reported []Origin
}

// NewLab lets the hosts start, and saves their state. Later boots then need not create keys or tables.
func NewLab(s Service) *Lab {
	l := &Lab{Service: s, masks: map[string]*mask{}, asked: map[string]bool{}}
	l.world = world.NewLab(s.Host)
	l.points = l.world.Watch(l.visited)
	isLeftAlone := func(h chaos.Host) bool { return !h.HasMain() || h == l.world.Service }
	l.hosts = append(slices.DeleteFunc(l.world.Hosts(), isLeftAlone), l.world.Service)
	l.start(l.hosts...)
	for _, h := range slices.Backward(l.hosts) {
		l.restores = append(l.restores, l.save(h))
	}
	return l
}

// save returns a function that restores the present state of a host. That is its disk, unless it is a
// ready-made server that can go on running.
func (l *Lab) save(h chaos.Host) (restore func()) {
	if s := l.world.Server(h); s.Save != nil {
		l.copyData(h, s.Save)
		return func() { l.copyData(h, s.Restore) }
	}
	l.stop(h)
	disk := h.Disk().Snapshot()
	return func() {
		l.world.Halt(h)
		h.Disk().Restore(disk)
	}
}

func (l *Lab) copyData(h chaos.Host, saveOrRestore func() error) {
	server.Blocking(func() {
		err := saveOrRestore()
		if err != nil {
			l.world.Fatalf("cannot save or restore the data of %v: %v", h, err)
		}
	})
}

// Doing describes the calls and the disturbance of the current run. After a failure other than a wrong
// answer there is no further run, so that is the one that has failed.
func (l *Lab) Doing() string {
	if l.world.Run.Calls == nil {
		return ""
	}
	return l.world.Run.Calls()
}

// isOver reports whether the seed has such a failure.
func (l *Lab) isOver() bool { return l.world.HasOtherFailure() }

func (l *Lab) visited(v *track.Visit, verdict *point.Verdict) {
	if l.watch != nil && v.Err == 0 && !v.After {
		l.watch(v, verdict)
	}
}

// reset begins a run: all hosts return to their saved state.
func (l *Lab) reset(doing func() string) {
	if l.isOver() {
		return
	}
	*l.world.Run = world.LabRun{Began: l.now(), Calls: doing}
	l.world.Logf("new run: %s", doing())
	for _, restore := range l.restores {
		restore()
	}
	l.start(l.hosts...)
}

// start boots those of some hosts that are down, and waits for each in turn.
func (l *Lab) start(hosts ...chaos.Host) {
	for _, h := range hosts {
		if !h.Running() && !l.isOver() {
			h.Boot()
		}
		if !l.poll(func() bool { return !l.world.IsStarting(h) || l.isOver() }, bootTime) {
			server.Blocking(func() { l.world.FailToStart(h) })
		}
	}
	l.sleep(warmUp)
}

// stop stops a host gracefully.
func (l *Lab) stop(h chaos.Host) {
	if h.Running() {
		h.Terminate()
	}
	l.poll(func() bool { return !h.Running() }, world.LongestWait) // it is killed after its grace period
}

func (l *Lab) now() time.Duration { return l.world.Sched.Elapsed() }

// await reports whether a condition holds within some time. Whatever makes it true calls wake.
func (l *Lab) await(holds func() bool, limit time.Duration) bool {
	deadline := l.now() + limit
	l.world.Sched.After(max(limit, 0), l.waiter.Wake)
	for !holds() && l.now() < deadline {
		server.Blocking(func() { l.waiter.Wait("the next step of selfspec") })
	}
	return holds()
}

func (l *Lab) wake() { l.world.Sched.After(0, l.waiter.Wake) }

func (l *Lab) sleep(d time.Duration) { l.await(l.isOver, d) }

// poll is like await, for a condition that wakes nothing.
func (l *Lab) poll(holds func() bool, limit time.Duration) bool {
	deadline := l.now() + limit
	for interval := time.Millisecond; !holds() && l.now() < deadline; interval = min(2*interval, time.Second) {
		l.await(holds, interval)
	}
	return holds()
}

// hash returns a number that follows from the seed and some names alone.
func (l *Lab) hash(names ...string) uint64 {
	return sched.NewStream(l.world.Sched.Seed(), names...).Uint64()
}

// keeps makes a decision to do something, which minimization may reverse. A saved failure names the
// decisions that it needs, so a subject must survive edits of the test and of the service.
func (l *Lab) keeps(subject string, nth uint64) bool {
	return l.world.Sched.Stream("operation").On(sched.ChooseOperation, sched.Thing(subject), nth).Uint64() != 0
}
