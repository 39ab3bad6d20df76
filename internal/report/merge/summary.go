package merge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

// mergeSummaries adds up what the attempts have counted over their seeds. It leaves out those that have
// seeds of a larger one.
func (s *sweep) mergeSummaries() {
	n := &s.Count
	var counted dialect.Seeds
	var notices []notice.Tallies
	var waits []time.Duration
	for _, a := range s.attempts {
		if a.summary == nil {
			continue
		}
		probes := cmp.Or(a.summary.Probes, new(report.Probes))
		failed := a.summary.OtherFailure && !a.Watched && a.summary.Incomplete == "" && !probes.OnlyFailure
		n.OtherFailure = n.OtherFailure || failed
		if probes.Seeds > 0 { // a probe is missed only if every shard has missed it
			n.Probes = cmp.Or(n.Probes, &report.Probes{Missed: slices.Clone(probes.Missed)})
			n.Probes.Missed = slices.DeleteFunc(n.Probes.Missed, func(name string) bool { return !slices.Contains(probes.Missed, name) })
		}
		if a.done.Without(counted).Len() < a.done.Len() {
			continue
		}
		counted = counted.With(a.done)
		if probes.Seeds > 0 {
			n.Probes.Seeds += probes.Seeds
		}
		n.CPU += a.summary.CPU
		n.DiagnosisCPU += a.summary.DiagnosisCPU
		n.Raced += a.summary.Raced
		n.CutShort += a.summary.CutShort
		n.Passing.Merge(a.summary.Passing)
		n.Work.Add(a.summary.Work)
		for faults, seeds := range a.summary.PassedWith {
			n.AddPassed(faults, seeds)
		}
		n.Avoided = a.summary.Avoided
		n.Effects.Merge(a.summary.Effects)
		notices = append(notices, a.summary.Notices)
		waits = append(waits, a.summary.Wait)
		if a.points != nil {
			s.Points = cmp.Or(s.Points, &report.Points{Call: s.Call})
			_ = s.Points.Merge(a.points) // no seed is in both
		}
	}
	n.Notices = mergeNotices(notices)
	for _, a := range s.diagnoses {
		if a.summary != nil {
			n.Notices = append(n.Notices, a.summary.Notices...)
			n.CPU += a.summary.CPU
			n.DiagnosisCPU += a.summary.CPU
		}
	}
	if len(waits) > 0 {
		slices.Sort(waits)
		n.Wait = waits[len(waits)/2]
	}
	if starved := n.Effects.Starved(); starved != "" {
		n.Notices.Add(notice.Starved.With(starved)).Action = notice.Show
	}
}

// mergeNotices combines the notices of shards. One that is about no seed stands for all that differ from it
// only in numbers.
func mergeNotices(shards []notice.Tallies) (merged notice.Tallies) {
	// The report has these for the whole sweep.
	replaced := []notice.ID{notice.Shard.ID, notice.SeedsMoved.ID, notice.Starved.ID, notice.KnownFailures.ID}
	type key struct {
		id    notice.ID
		topic string
	}
	sums := map[key]*notice.Tally{}
	shardsWith := map[*notice.Tally]int{}
	for _, t := range slices.Concat(shards...) {
		if slices.Contains(replaced, t.ID) && t.Action != notice.Fail {
			continue
		}
		k := key{t.ID, t.Topic}
		if t.Seeds == 0 {
			k.topic = text.WithoutNumbers(t.Topic)
		}
		if sums[k] == nil {
			sums[k] = &notice.Tally{ID: t.ID, Message: t.Message, Topic: t.Topic, Action: t.Action}
			merged = append(merged, sums[k])
		}
		sums[k].Merge(t)
		shardsWith[sums[k]]++
	}
	for _, t := range merged {
		if t.Seeds == 0 && len(shards) > 1 {
			t.Message = fmt.Sprintf("%d of %d shards have a notice like this: %s", min(shardsWith[t], len(shards)), len(shards), t.Message)
		}
	}
	return merged
}
