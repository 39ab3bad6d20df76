package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

func loseDisk(f *fault, _ *sched.Stream) {
	f.prefer(f.e.mayLoseDisk)
	f.loseDisk(f.duration)
}

// Only a host's messages outlast its disk, so the points of its files are all alike.
var aimedDiskLoss = &aim{point.Send, point.Messages, 1, onTarget, func(f *fault, _ *sched.Stream, _ *scene) {
	f.loseDisk(f.duration)
}}

// loseDisk makes f replace the disk of its first host, if the service can afford that.
func (f *fault) loseDisk(downtime time.Duration) {
	if f.e.mayLoseDisk(f.order[0]) {
		f.interrupt(nil, point.LoseDisk, f.order[:1], downtime)
		f.empties = true
	}
}

// hasHeldUp reports whether f may have kept a host from passing on its data for a while.
func (f *fault) hasHeldUp() bool {
	blocks := len(f.links) > 0 || f.connection != nil || f.kind.custom != nil
	return blocks && f.duration >= f.e.length(shortTimeout)
}

// loseBacklog takes a disk as such a fault ends, when the most data exists nowhere else.
func (e *Engine) loseBacklog(ended *fault, d *sched.Stream) {
	f := e.newSequel(ended, among(1<<lostDisksBit))
	f.order = shuffled(d, e.targets())
	if e.share(f.kind) == 0 || len(f.order) == 0 {
		return
	}
	f.prefer(func(h Host) bool { return slices.Index(ended.Hosts, h.String()) == 0 })
	f.loseDisk(e.profile.duration(d))
	e.attempt(f)
}

// mayLoseDisk reports whether enough other copies would be left. A repetition comes when nothing
// follows the hosts' recovery any more.
func (e *Engine) mayLoseDisk(h Host) bool {
	return e.config.LostDisks && e.config.repeats == nil && h.MayLoseDisk() && e.mayDamage(h)
}

// refilling returns the hosts that have lost their disks, and run again.
func (e *Engine) refilling() []Host {
	return slices.DeleteFunc(slices.Clone(e.emptied), func(h Host) bool { return !e.available(h, process) })
}

// mayDamage reports whether h may get lasting damage, or lose its disk. Other hosts have to repair that,
// so it is limited to a minority even if more may go down.
func (e *Engine) mayDamage(h Host) bool {
	n := len(e.units(e.targets()))
	most := max(1, min(e.maxDown(n), (n-1)/2))
	harmed := slices.Concat(e.damaged, e.emptied)
	return slices.Contains(harmed, h) || len(e.units(append(harmed, h))) <= most
}
