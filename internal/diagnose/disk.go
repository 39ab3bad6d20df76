package diagnose

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// diskFault describes a random decision about a file operation.
func diskFault(c sched.Choice, e *event.Event) report.Evidence {
	v := report.Evidence{Topic: report.Disk, Events: []*event.Event{e}}
	switch {
	case e.Kind == event.Damage:
		v.Clause = fmt.Sprintf("%s's disk corrupted %s", e.Host, e.Files())
	case c == sched.ChooseTime:
		v.Topic, v.Clause = report.Timing, fmt.Sprintf("%s was delayed while %s", e.Host, doing(e))
	case e.Error != "":
		v.Clause = fmt.Sprintf("%s got %q while %s", e.Host, e.Error, doing(e))
	case e.Fate == event.Lied:
		v.Clause = fmt.Sprintf("%s's disk ignored an fsync of %s%s", e.Host, e.Files(), at(e))
	default:
		v.Clause = fmt.Sprintf("%s had a disk fault while %s", e.Host, doing(e))
	}
	return v
}

func isDiskError(e *event.Event) bool {
	return e.Injected || e.Kind == event.Damage || e.Fate == event.Lied
}

// explainDiskErrors adds the first error of a full or failing disk, if no decision accounts for one.
func (q *inquiry) explainDiskErrors() {
	list := filter(q.past, isDiskError)
	if len(list) > 0 && !slices.ContainsFunc(list, q.covered) {
		v := diskFault(sched.ChooseIO, list[0])
		v.Proof = report.Observed
		q.add(v)
	}
}

// proveLossesBySyncs marks lost data as required if the fault that failed its fsync is. The power loss
// has no decision about such data, so no rerun restores it alone.
func (q *inquiry) proveLossesBySyncs() {
	required := func(e *event.Event) bool {
		return isFailedSync(e) && slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
			return v.Proof == report.Required && slices.Contains(v.Events, e)
		})
	}
	for i, v := range q.evidence {
		if v.Topic == report.LostData && slices.ContainsFunc(v.Events, required) {
			q.evidence[i].Proof = report.Required
		}
	}
}

// A loss is a change that a power loss made to a disk, and that the program then came across.
type loss struct {
	change *event.Event // Loss or Name
	origin *event.Event // the operation that was undone, or nil
	reader *event.Event
	score  []int // lower is more relevant
}

// explainLostData adds what power losses took from the files that were read afterwards.
func (q *inquiry) explainLostData() {
	const most = 1000 // changes of one power loss to look at, since each takes a pass over the events
	var list []loss
	seen := map[time.Duration]int{}
	for i, e := range q.past {
		if e.Kind != event.Loss && e.Kind != event.Name || seen[e.At] == most {
			continue
		}
		seen[e.At]++
		reader, directness := findReader(e, q.past[i+1:])
		if reader == nil {
			continue
		}
		required := slices.ContainsFunc(q.needs, func(n need) bool {
			other := func(d sched.Decision) bool {
				effect := q.run.Effects[d]
				return d.At != sched.Epoch+int64(e.At) || effect != nil && effect.Host != e.Host
			}
			return n.choice == sched.ChoosePower && n.proof == report.Required && !slices.ContainsFunc(n.decisions, other)
		})
		if q.isOwnFile(e) && !required {
			continue
		}
		named := strings.Contains(q.failure.Message, path.Base(e.File))
		list = append(list, loss{e, findOrigin(e, q.past[:i]), reader, []int{unless(required), unless(named), directness, -int(e.At), -int(reader.At)}})
	}
	slices.SortStableFunc(list, func(a, b loss) int { return slices.Compare(a.score, b.score) })
	for i := 0; len(list) > 0; i++ {
		first := list[0]
		together := func(l loss) bool { return l.change.At == first.change.At && l.change.Host == first.change.Host }
		// Unless minimization has undone the harmless losses, any of them may be the damage.
		unreduced := q.search.Expired() || new(q.search.Plan()).KeepsAll(sched.ChoosePower)
		if i == 0 || unreduced || first.score[0] == 0 {
			q.addLosses(filter(list, together))
		}
		list = slices.DeleteFunc(list, together)
	}
}

// addLosses adds the losses of one power loss, of which the most relevant comes first.
func (q *inquiry) addLosses(list []loss) {
	first := list[0]
	v := report.Evidence{Topic: report.LostData, Proof: report.Observed, Clause: "a power loss on host " + first.change.Host + " " + first.String()}
	if first.score[0] == 0 {
		v.Proof = report.Required
	}
	v.Details = []string{"accessed afterwards by " + doing(first.reader)}
	if first.change.Kind == event.Loss && isFailedSync(first.origin) {
		v.Details = append(v.Details, "after a failed fsync, Linux keeps the data only in its cache: later fsyncs skip it, also in a new process")
	}
	if rename := q.halfRename(first.change); rename != nil {
		v.Details = append(v.Details, fmt.Sprintf("a power loss kept half of the rename%s, so %s and %s are now one file: "+
			"remove a temporary file before you create it again", at(rename), rename.File, rename.NewFile))
	}
	if write := q.lateWrite(first); write != nil {
		v.Details = append(v.Details, "the restored file has changed: it was still open, and was written"+at(write)+" after it had lost its name")
		v.Events = append(v.Events, write)
	}
	var namesakes []string
	for _, l := range list {
		if path.Base(l.change.File) == path.Base(first.change.File) && !slices.Contains(namesakes, l.change.File) {
			namesakes = append(namesakes, l.change.File)
		}
	}
	if len(namesakes) > 1 {
		v.Details = append(v.Details, "it changed several files of that name: "+text.List(namesakes[:min(len(namesakes), shrink.Few)]))
	}
	shown := 3
	if q.search.Expired() { // the one that matters may be any of them
		shown = 12
	}
	for i, l := range list[:min(len(list), shown)] {
		if v.Events = append(v.Events, l.change, l.origin, l.reader); i > 0 {
			v.Details = append(v.Details, "it also "+l.String())
		}
	}
	if len(list) > 1 { // the rerun restored them all, so none is singled out
		v.Clause = fmt.Sprintf("a power loss on host %s undid %d changes that were read later; it %v", first.change.Host, len(list), first)
	}
	q.add(v)
}

// halfRename returns the rename after which a power loss left both names of a changed file, or nil.
// That may be the change's own power loss, or an earlier one.
func (q *inquiry) halfRename(change *event.Event) *event.Event {
	for i, e := range slices.Backward(q.past[:slices.Index(q.past, change)+1]) {
		if e.Fate != event.Back || e.Host != change.Host || e.Inode != change.Inode {
			continue
		}
		rename := findOrigin(e, q.past[:i])
		wasSource := rename != nil && rename.Op == event.Rename && rename.File == e.File
		if wasSource && q.keepsTarget(rename, e.At) {
			return rename
		}
	}
	return nil
}

// keepsTarget reports whether a renamed file still has its new name at a later time.
func (q *inquiry) keepsTarget(rename *event.Event, until time.Duration) bool {
	changesTarget := func(e *event.Event) bool {
		unlinks := e.Kind == event.Name || e.Op == event.Rename || e.Op == event.Remove
		onTarget := e.Host == rename.Host && (e.File == rename.NewFile || e.NewFile == rename.NewFile)
		return unlinks && onTarget && e.At <= until
	}
	return !slices.ContainsFunc(q.past[slices.Index(q.past, rename)+1:], changesTarget)
}

// lateWrite returns the last write that reached the disk while a file was replaced or removed, if a power
// loss then brought the file back. Such a file is neither the old state nor the new one.
func (q *inquiry) lateWrite(l loss) *event.Event {
	restored := l.change.Kind == event.Name && l.change.Fate != event.Gone
	if !restored || l.origin == nil || l.reader.File != l.change.File {
		return nil
	}
	between := q.past[slices.Index(q.past, l.origin):slices.Index(q.past, l.change)]
	for _, e := range slices.Backward(between) {
		stored := e.Fate != event.Lost && e.Fate != event.Failed
		sameFile := e.Host == l.change.Host && e.Inode == l.reader.Inode
		if e.Kind == event.Write && sameFile && stored {
			return e
		}
	}
	return nil
}

// String returns what the power loss did, as a predicate.
func (l loss) String() string {
	e, what, unsynced := l.change, "", "the file"
	switch {
	case e.Kind == event.Name:
		verbs := map[event.Fate]string{event.Gone: "removed ", event.Back: "brought back ", event.Old: "brought back the previous "}
		what, unsynced = verbs[e.Fate]+e.Files(), "the directory"
	case e.Kept == 0:
		what = "left " + e.Files() + " empty"
	case e.Size == 0:
		what = "undid the truncation of " + e.Files()
	default:
		what = fmt.Sprintf("destroyed %s of %s", text.Count(e.Size, "byte"), e.Files())
	}
	if l.origin == nil {
		return what
	}
	if l.origin.Kind == event.Sync {
		return fmt.Sprintf("%s: %s had no effect (%s)", what, doing(l.origin), l.origin.Outcome())
	}
	if l.origin.Kind == event.Write && l.origin.File == e.File {
		return fmt.Sprintf("%s: the write%s had not been synced", what, at(l.origin))
	}
	return fmt.Sprintf("%s: %s had not been synced after %s", what, unsynced, doing(l.origin))
}

// findOrigin returns the last operation before a power loss that the change undid, or the sync that
// should have saved it but failed or lied. It returns nil if the program's calls do not explain it.
func findOrigin(change *event.Event, before []*event.Event) *event.Event {
	for i, e := range slices.Backward(before) {
		syncs := e.Kind == event.Sync && e.Fate != "" &&
			(change.Kind == event.Loss && e.Inode == change.Inode || change.Kind == event.Name && e.File == path.Dir(change.File))
		switch {
		case e.Host != change.Host:
		case syncs && e.Fate != event.Done:
			return e
		case syncs, change.Kind == event.Loss && e.Inode == change.Inode && e.Fate == event.Synced:
			return findFailedSync(change, before[:i])
		case e.Fate == event.Failed || !e.Mutates():
		case change.Kind == event.Loss:
			if e.Inode == change.Inode && (e.Op == event.Truncate && e.Size != change.Kept || e.Kind == event.Write && e.Fate != event.Kept) {
				return e
			}
		case e.Kind == event.File && e.Op != event.Truncate && (e.File == change.File || e.NewFile == change.File):
			return e
		}
	}
	return nil
}

// findFailedSync returns the last failed fsync of a file that has lost data, or nil. Its pages stay
// unwritten until the next power loss, whatever later fsyncs return.
func findFailedSync(change *event.Event, before []*event.Event) *event.Event {
	for _, e := range slices.Backward(before) {
		switch {
		case change.Kind != event.Loss || e.Host != change.Host || e.Inode != change.Inode:
		case e.Kind == event.Loss:
			return nil
		case isFailedSync(e):
			return e
		}
	}
	return nil
}

func isFailedSync(e *event.Event) bool {
	return e != nil && e.Kind == event.Sync && e.Fate == event.Failed
}

// findReader returns the operation that most directly observed a change before the file was
// replaced: a read or lookup (0), an open for reading (1), or a listing of its directory (2).
func findReader(change *event.Event, after []*event.Event) (reader *event.Event, directness int) {
	var found [3]*event.Event
	for _, e := range after {
		if e.Kind != event.File || e.Host != change.Host {
			continue
		}
		same := e.File == change.File || change.Kind == event.Loss && e.Inode == change.Inode || strings.HasPrefix(e.File, change.File+"/")
		if e.Fate == event.Done && (e.NewFile == change.File || e.File == change.File && (e.Op == event.Remove || e.Op == event.Truncate && e.Size == 0)) {
			break
		}
		switch {
		case same && (e.Op == event.Read || change.Kind == event.Name && (e.Fate == event.Failed || e.Op == event.List)):
			return e, 0
		case same && !e.WriteOnly && (e.Op == event.Open || e.Op == event.Create || e.Op == event.Stat):
			found[1] = cmp.Or(found[1], e)
		case change.Kind == event.Name && e.Op == event.List && e.File == path.Dir(change.File):
			found[2] = cmp.Or(found[2], e)
		}
	}
	reader = cmp.Or(found[:]...)
	return reader, slices.Index(found[:], reader)
}
