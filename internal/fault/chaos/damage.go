package chaos

import (
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// damageFile kills a host, and flips a bit in one of its files or cuts it short. Each kind of file has
// the same chance, so that one snapshot does not hide among many segments of a log.
func damageFile(f *fault, d *sched.Stream) {
	if len(f.e.damaged) > 0 && d.N(2) == 0 { // the limit may allow no other
		f.prefer(f.e.isDamaged)
	}
	byKind := map[string][]simfs.StoredFile{}
	for _, file := range f.order[0].Disk().StoredFiles() {
		pattern := point.Mask(file.Path)
		byKind[pattern] = append(byKind[pattern], file)
	}
	if len(byKind) == 0 {
		return
	}
	files := byKind[slices.Sorted(maps.Keys(byKind))[d.N(len(byKind))]]
	file := files[d.N(len(files))]
	a := point.Action{Kind: point.FlipBit, File: file.Path, For: f.duration, Keep: d.N(file.Used)}
	if d.N(4) == 0 {
		a.Kind = point.CutFile
	}
	f.damage(a)
}

const damageNote = "RottingDisks has damaged a file of %s; if that host may then refuse to start, let the clients use the others"

// damage fills in a fault from an action of kind FlipBit or CutFile.
func (f *fault) damage(a point.Action) {
	h := f.order[0]
	f.claimVictims(point.Crash, f.order[:1])
	f.Text = a.Damage(h.String())
	f.rots = true
	a.Hosts = f.Hosts
	f.begin = func() {
		f.act = f.acted(a)
		f.e.world.Note(fmt.Sprintf(damageNote, h))
		f.kill(point.Crash, a.For, func() {
			if !h.Running() {
				h.Disk().Damage(a.File, a.Keep, a.Kind == point.CutFile)
			}
			f.after(a.For, func() { f.e.finish(f) })
		})
	}
	f.end = func() { f.e.boot(h) }
}

// damagedFirst moves the hosts with lasting damage to the front. They may stay down anyway, so
// breaking others in their place could exceed the limit Down.
func (e *Engine) damagedFirst(hosts []Host) []Host {
	rank := func(h Host) int { return pick(e.isDamaged(h), 0, 1) }
	slices.SortStableFunc(hosts, func(a, b Host) int { return rank(a) - rank(b) })
	return hosts
}

// isDamaged reports whether h has lasting damage.
func (e *Engine) isDamaged(h Host) bool { return slices.Contains(e.damaged, h) }
