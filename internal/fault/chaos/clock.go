package chaos

import (
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

func clockStep(f *fault, d *sched.Stream) {
	f.shiftClock(d, between(d, time.Millisecond, 128*time.Millisecond))
}

func clockJump(f *fault, d *sched.Stream) {
	d.Float64() // unused, but saved failures depend on the position of the next draws
	f.shiftClock(d, between(d, time.Second, 24*time.Hour))
}

func (f *fault) shiftClock(d *sched.Stream, step time.Duration) {
	f.stepClock(pick(d.N(2) == 1, -step, step))
}

func (f *fault) stepClock(step time.Duration) {
	h := f.claim(clock)
	f.describe("%v's clock was %v %s", h, text.Span(step.Abs()), pick(step < 0, "behind", "ahead"))
	f.begin = func() {
		f.acted(point.Action{Kind: point.ClockStep, Hosts: f.Hosts, By: step, For: f.duration})
		h.Clock().Step(step)
	}
	f.end = func() { h.Clock().Step(-step) }
}

func clockDrift(f *fault, d *sched.Stream) {
	if f.e.world.ClocksDrift() {
		return
	}
	h, ppm := f.claim(clock), d.N(1001)-500
	f.describe("%v's clock ran %d ppm %s", h, max(ppm, -ppm), pick(ppm < 0, "slow", "fast"))
	f.begin = func() { h.Clock().Drift(float64(ppm)) }
	f.end = func() { h.Clock().Drift(0) }
}
