package appeal

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
)

// eagerRetry looks for a retry without backoff that the network's round trips keep below the pace of a
// livelock. Its result is only a notice, since a test may wait for a server or load it in this way.
func eagerRetry(h *hearing) *trial.Input {
	rally := h.run.Rally
	isRerun := h.first.Plan != nil || h.first.Extent != trial.Whole
	if rally.Packets == 0 || h.run.failed || isRerun || h.Tool {
		return nil
	}
	if !rally.Refused() && !h.followsFaults(rally) {
		return nil
	}
	if !h.fillsTime(rally, 2) {
		return nil
	}
	// Requests that are not refused may be work, which a fault has cut short at the time at which it
	// would end at twice the speed. A far higher speed would miss retries, as stalls then break them up.
	if !rally.Refused() && !h.fillsTime(rally, 3) {
		return nil
	}
	const loop = "a loop repeats its round trips without a pause until something else changes; if it is a retry, add a backoff"
	detail := fmt.Sprintf("%s and %s exchanged %d packets in %s", rally.From, rally.To, rally.Packets, text.Span(rally.End-rally.Start))
	if line := h.consult(*h.watching(trial.Watch{Steps: rally.Step})).BusyLine; line != "" {
		detail += ", and " + line
	}
	h.out.Notices.Add(notice.BusyTest.With(loop).Detailed(detail))
	return nil
}

// followsFaults reports whether a rally of small packets is a large part of the run, and far longer than
// any without faults. The first seed answers that for most others, since clients may never pause by design.
func (h *hearing) followsFaults(rally hook.Rally) bool {
	const share, factor = 10, 4
	const firstSeedLimit = 2 * time.Minute
	const bulk = 500 // bytes in a packet, on average
	isAfterFault := h.run.FirstFault > 0 && rally.Start >= h.run.FirstFault
	if !isAfterFault || share*rally.Packets < rally.Others || rally.Bytes > bulk*rally.Packets {
		return false
	}
	if h.usualRally == nil {
		first := h.control(1, bodyWithoutFaults(trial.Input{Mode: h.Mode}, firstSeedLimit))
		if h.out.Unsettled {
			return false
		}
		h.usualRally = &first.Rally
	}
	if rally.Packets < factor*h.usualRally.Packets {
		return false
	}
	return rally.Packets >= factor*h.consult(bodyWithoutFaults(h.in, 2*h.run.elapsed)).Rally.Packets
}

// bodyWithoutFaults needs a limit, since the body may wait for the effect of a fault forever.
func bodyWithoutFaults(in trial.Input, limit time.Duration) trial.Input {
	in = undisturbed(in)
	in.Change.KeepLinks = true
	in.Extent = trial.ToEndOfBody
	in.Terms.Limit = limit
	return in
}

// fillsTime reports whether a rally ends at the same time, with more packets, if the latencies are shorter.
// Work needs as many as before, at least in the whole run, and so does a loop that pauses.
func (h *hearing) fillsTime(rally hook.Rally, factor int) bool {
	in := h.watching(trial.Watch{Speedup: hook.Speedup{From: rally.Start, Factor: factor}})
	in.Terms.Limit = 2 * h.run.elapsed
	nearer := h.consult(*in).Rally
	more := rally.Packets / 3
	endsAlike := 8*(nearer.End-rally.End).Abs() <= rally.End-rally.Start
	runHasMore := nearer.Packets+nearer.Others >= rally.Packets+rally.Others+more
	return endsAlike && nearer.Packets >= rally.Packets+more && runHasMore
}
