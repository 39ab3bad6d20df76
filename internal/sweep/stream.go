package sweep

import (
	"path/filepath"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A heldSummary is the last entry of a sweep, before it is written.
type heldSummary struct {
	Stream string
	Entry  report.Entry
}

// emit adds an entry of a sweep to a stream. The summary waits in the record until another sweep has
// an entry, or until the supervisor ends. So a binary that is killed after its last sweep leaves that
// sweep incomplete.
func (r *record) emit(stream string, e report.Entry) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if h := r.held; h != nil {
		r.held = nil
		r.write(entry{Released: true}, new(slot))
		if err := report.Append(h.Stream, h.Entry); err != nil {
			return err
		}
	}
	if e.Plan != nil && r.file != nil { // if the supervisor is killed, the results will show it
		handOver(report.Handover{Package: e.Package, Stream: stream})
	}
	if h := (&heldSummary{Stream: stream, Entry: e}); e.Sweep != nil && r.write(entry{Held: h}, new(slot)) {
		r.held = h
		return nil
	}
	return report.Append(stream, e)
}

// endStream writes the last entries of a package, given the result of endOf.
func (r *record) endStream(end report.Entry) error {
	if end.Outside != nil {
		emitOutside(report.Entry{Shard: end.Shard, Outside: end.Outside})
	}
	if r.held == nil {
		handOver(report.Handover{Package: testbin.Package()})
		return nil
	}
	r.held.Entry.Exited = end.Exited
	return report.Append(r.held.Stream, r.held.Entry)
}

// handOver passes h to dst test.
func handOver(h report.Handover) {
	_ = h.AppendTo(testbin.HandoverFile()) // it fails if that command has not started the tests
}

// emitOutside adds a failure outside the seeds.
func emitOutside(e report.Entry) {
	stream := setting.Last("json")
	if stream == "" || setting.Last("diagnose") != "" {
		return
	}
	e.Package = testbin.Package()
	_ = report.Append(StreamPath(stream), e) // the exit status shows a failure in any case
}

// StreamPath returns the path for a value of -dst.json. Tests may change the directory.
func StreamPath(value string) string {
	if value == "" || value == report.LogPath || filepath.IsAbs(value) {
		return value
	}
	return filepath.Join(testbin.Dir, value)
}
