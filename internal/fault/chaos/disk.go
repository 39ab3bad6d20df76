package chaos

import (
	"fmt"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// drawDisk makes the first draws of every disk fault.
func drawDisk(d *sched.Stream) (chance float64, latency time.Duration) {
	return 1 / float64(int(1)<<d.N(8)), between(d, 10*time.Millisecond, time.Second)
}

// fail makes f fail the call of a scene.
func (f *fault) fail(s *scene, err syscall.Errno) {
	h := f.claim(disk)
	f.Text = fmt.Sprintf("%v's disk failed a call with %s", h, point.ErrorName(err))
	partial := err == syscall.ENOSPC && s.Call.Straddles
	if partial {
		f.Text += " after storing a part of its data"
	}
	f.duration, f.excuses = time.Nanosecond, true
	f.begin = func() {
		f.acted(point.Action{Kind: point.Fail, Err: err})
		s.verdict.Err = err
		s.verdict.Partial = partial
	}
}

// disturb makes f apply bad to a host's disk. The format continues "a's disk ".
func (f *fault) disturb(bad simfs.Faults, format string, args ...any) {
	if !f.e.profile.blind {
		f.prefer(usesDisk)
	}
	h := f.claim(disk)
	f.describe("%v's disk %s", h, fmt.Sprintf(format, args...))
	f.begin = func() { h.Disk().Disturb(bad) }
	f.end = func() { h.Disk().Disturb(simfs.Faults{}) }
}

func slowDisk(f *fault, d *sched.Stream) {
	_, latency := drawDisk(d)
	sync, other := simnet.Uniform(0, latency), simnet.Uniform(0, latency/50)
	bad := simfs.Faults{ReadLatency: other, WriteLatency: other, MetadataLatency: other, SyncLatency: sync}
	f.disturb(bad, "was slow (up to %v per fsync)", text.Span(latency))
}

func fullDisk(f *fault, d *sched.Stream) {
	p, _ := drawDisk(d)
	f.excuses = true
	f.disturb(simfs.Faults{NoSpace: p}, "failed %.3g%% of writes with ENOSPC", 100*p)
}

func failingDisk(f *fault, d *sched.Stream) {
	p, _ := drawDisk(d)
	mode := d.N(3)
	bad := [...]simfs.Faults{{ReadError: p}, {WriteError: p}, {SyncError: p}}[mode]
	f.excuses = true
	f.disturb(bad, "failed %.3g%% of %s with EIO", 100*p, [...]string{"reads", "writes", "fsyncs"}[mode])
}

func lyingDisk(f *fault, d *sched.Stream) {
	p, _ := drawDisk(d)
	f.disturb(simfs.Faults{LyingSync: p}, "silently ignored %.3g%% of fsyncs", 100*p)
}

func rottingDisk(f *fault, d *sched.Stream) {
	p, _ := drawDisk(d)
	mode := d.N(5)
	bad := [...]simfs.Faults{{LostWrite: p}, {Misdirected: p}, {BitFlip: p}, {BadSector: p}, {ReadFlip: p}}[mode]
	damage := [...]string{"lost writes", "misdirected writes", "flipped stored bits", "developed bad sectors", "corrupted reads"}[mode]
	f.excuses, f.rots = true, true
	f.disturb(bad, "%s at a rate of %.3g%%", damage, 100*p)
}
