package harness

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
)

// A mutation describes a [trial.Mutation].
type mutation struct {
	kind     trial.Mutation
	effect   string
	needs    string // to make a difference
	survival string // the verdict if all seeds pass
}

var mutations = []mutation{
	{trial.NoFileSync, "fsync of files does nothing", "a host's fsync", "NOT NOTICED"},
	{trial.NoDirSync, "fsync of directories does nothing, and their entries are lost", "a host's fsync of a directory", "NOT NOTICED"},
	{trial.ResetDisk, "restarted hosts lose their files", "a restart of a host that had changed its files", "NOT NOTICED"},
	{trial.DuplicateUDP, "each datagram arrives twice", "a datagram", "not noticed, which is right if the service expects it"},
}

// mutate reports which mutations the test notices.
func (h *harness) mutate() {
	h.t.Helper()
	running.Lock()
	defer running.Unlock()
	defer h.finish("because -dst.mutate replaces the sweep")
	table := fmt.Sprintf("does the test notice? (%s)", text.Count(h.sweep.Seeds.Len(), "seed"))
	for _, m := range mutations {
		table += fmt.Sprintf("\n%s: %s", m.effect, h.tryMutation(m))
	}
	h.console.show(table)
}

// tryMutation runs seeds with a mutation until one fails.
func (h *harness) tryMutation(m mutation) (verdict string) {
	h.t.Helper()
	verdict = "made no difference: no seed had " + m.needs
	for i := range h.sweep.Seeds.Len() {
		if why := h.mustStop(); why != "" {
			h.t.Fail()
			return "unknown: stopped " + why
		}
		if h.isLate(1) {
			return fmt.Sprintf("unknown: the time was up after %s", text.Count(i, "seed"))
		}
		h.sweep.ShowStatus(fmt.Sprintf("%s: %d of %d seeds", m.effect, i, h.sweep.Seeds.Len()))
		seed, _ := h.sweep.Seeds.At(i)
		o := h.runner.rerun(seed, trial.Input{Mode: h.opts.Mode, Mutation: m.kind})
		if o.Failed() {
			if h.runner.rerun(seed, h.request(input{})).Failed() {
				h.t.Fatalf("dst: -dst.mutate needs a test that passes, but seed %d fails without a mutation\nrerun: %s -dst.seed=%[1]d", seed, h.commands.Rerun)
			}
			return fmt.Sprintf("noticed under seed %d: %s", seed, cause.Summary(o.Failures[0].Message))
		}
		if o.Noticed > 0 {
			verdict = m.survival
		}
	}
	return verdict
}
