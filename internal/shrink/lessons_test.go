package shrink

import (
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

func TestSamplesShareWorkAndNotAttempts(t *testing.T) {
	named := func(name string) *sample {
		return samples[slices.IndexFunc(samples, func(s *sample) bool { return s.name == name })]
	}
	costly := named("last")
	lucky := named("most")
	var l lessons
	l.noteHit(&attempt{sample: lucky}, 10, 5)
	for range 500 {
		a := &attempt{sample: l.next()}
		work := 1.0
		if a.sample == costly {
			work = 10
		}
		l.noteMiss(a, work)
	}
	usual := l.records[named("four")].misses
	if 5*l.records[costly].misses > usual || l.records[lucky].misses <= usual+1 {
		t.Errorf("got %d usual attempts, %d costly and %d lucky ones", usual, l.records[costly].misses, l.records[lucky].misses)
	}
}

func TestMildFaultsGoFirstUntilTheyAreMissed(t *testing.T) {
	m := &sampler{faults: parse("fault:x*8"), victim: "a", lessons: new(lessons), random: sched.NewStream(1, "test")}
	for i, d := range m.faults {
		kind := []point.Kind{point.Drop, point.Crash}[i%2]
		m.acts = append(m.acts, &track.Act{Action: point.Action{Kind: kind}, Decision: d})
	}
	unlikely := &sample{draw: (*sampler).withoutUnlikely}
	if got := m.draw(unlikely, m.plan).omitted; !slices.Equal(got, m.faultsAt([]int{0, 2, 4, 6})) {
		t.Errorf("the first attempt omits %v, want the dropped datagrams", got)
	}
	for range 4 {
		m.lessons.noteMiss(&attempt{sample: unlikely, omitted: m.faults[:1]}, 1)
	}
	if got := m.draw(unlikely, m.plan).omitted; !slices.Equal(got, m.faultsAt([]int{2, 4, 6})) {
		t.Errorf("after misses without the first datagram, an attempt omits %v", got)
	}
}
