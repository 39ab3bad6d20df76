package diagnose

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// fatalFile returns the history of the file over which a process has ended, if a fault has touched it.
// That is a file which its last words name, or else its last input.
func (s *scene) fatalFile(exit *event.Event) (report.Fact, bool) {
	events := life(s.run, exit)
	own := filter(events, func(e *event.Event) bool { return e.Host == exit.Host })
	words := event.Words(exit.Text + " " + errlog.Reason(outputOf(own)))
	isData := s.dataOf(exit.Host)
	named := lastOf(filter(own, func(e *event.Event) bool { return isFileInput(e) && slices.Contains(words, path.Base(e.File)) }))
	input := lastOf(filter(events, func(e *event.Event) bool {
		if e.To == exit.Host { // it may have ended over a message, or a refusal
			return e.Kind == event.Packet && e.Fate == event.Delivered && e.End <= exit.At
		}
		return e.Host == exit.Host && isFileInput(e) && isData(e) && e.Go == exit.Go && exit.At-e.At < longWait
	}))
	for _, reader := range []*event.Event{named, input} {
		if reader == nil || reader.File == "" {
			continue
		}
		if mishap, cause, origin := s.mishapOf(reader); mishap != "" {
			f := fileFact(reader, cause, origin)
			f.Text = fmt.Sprintf("%s ended after %s; %s.", exit.Host, withOutcome(doing(reader), reader), mishap)
			return f, true
		}
	}
	return report.Fact{}, false
}

// dataOf returns a test for the operations in the directories that a host has changed. Others are mostly those of
// the standard library, as when a logger looks for the time zone.
func (s *scene) dataOf(host string) func(*event.Event) bool {
	changed := map[string]bool{}
	for _, e := range s.past {
		if e.Host == host && e.Mutates() {
			changed[path.Dir(e.File)] = true
		}
	}
	return func(e *event.Event) bool { return e.File != "" && (changed[e.File] || changed[path.Dir(e.File)]) }
}

// isFileInput reports whether a process has learned something from a file operation.
func isFileInput(e *event.Event) bool {
	return e.File != "" && (e.Op == event.Read || e.Op == event.List || e.Fate == event.Failed || e.Op == event.Open && !e.WriteOnly)
}

// mishapOf returns the latest thing that went wrong with a file before it was read, or "". It also returns
// the fault's event, and the operation that it has hit, which may be nil.
func (s *scene) mishapOf(reader *event.Event) (mishap string, cause, origin *event.Event) {
	before := s.run.Events[:slices.Index(s.run.Events, reader)]
	var kill *event.Event // that has followed the events which are yet to come
	for i, e := range slices.Backward(before) {
		if e.Host != reader.Host {
			continue
		}
		isSame := e.File == reader.File || e.NewFile == reader.File || e.Inode == reader.Inode && e.Inode != 0
		inListing := reader.Op == event.List && path.Dir(e.File) == reader.File
		switch {
		case e.Kind == event.Exit && isKill(e):
			kill = e
		case !isSame && !inListing:
		case e.Kind == event.Loss || e.Kind == event.Name:
			l := loss{change: e, origin: findOrigin(e, before[:i])}
			return "a power loss had " + l.participle(), e, l.origin
		case e.Kind == event.Damage:
			return "the disk had corrupted it", e, nil
		case isDiskError(e):
			return "earlier, " + withOutcome(doing(e), e), e, e
		case e.Mutates() && kill != nil && kill.At-finished(e) < prompt:
			return fmt.Sprintf("an earlier process %s right after %s", kill.Text, doing(e)), kill, e
		case e.Op == event.Create || e.Op == event.Rename: // the file has no earlier history
			return "", nil, nil
		}
	}
	return "", nil, nil
}

// participle is like String, to follow "had".
func (l loss) participle() string { return strings.Replace(l.String(), "undid", "undone", 1) }

// fileFact returns a fact without a text about a file that was read after a fault. Origin may be nil.
func fileFact(reader, cause, origin *event.Event) report.Fact {
	f := report.Fact{Subject: report.FileState, Events: []*event.Event{cause, reader}}
	if origin != nil && len(origin.Stack) > 0 {
		f.Details = append(f.Details, "changed in "+report.CallChain(origin.Stack, frames))
		f.Events = append(f.Events, origin)
	}
	if len(reader.Stack) > 0 {
		f.Details = append(f.Details, "read in "+report.CallChain(reader.Stack, frames))
	}
	f.Stacks = addStacks(nil, f.Events)
	return f
}

// lossFacts returns the latest loss that was read afterwards on the hosts of other facts. Nothing links it
// to the failure, and an installed server expects it.
func (s *scene) lossFacts(others []report.Fact) []report.Fact {
	var hosts []string
	for _, f := range others {
		if f.Subject == report.FileState {
			return nil
		}
		hosts = append(hosts, f.Hosts()...)
	}
	list := filter(s.losses(), func(l loss) bool {
		return slices.Contains(hosts, l.change.Host) && !slices.Contains(s.run.Installed, l.change.Host)
	})
	if len(list) == 0 {
		return nil
	}
	l := slices.MinFunc(list, func(a, b loss) int { return slices.Compare(a.score, b.score) })
	f := fileFact(l.reader, l.change, l.origin)
	f.Text = fmt.Sprintf("At %s, a power loss on %s %v.", text.Seconds(l.change.At), l.change.Host, l)
	return []report.Fact{f}
}

// losses returns what power losses took from the files that were read afterwards.
func (s *scene) losses() (list []loss) {
	const most = 1000 // changes of one power loss to look at, since each takes a pass over the events
	seen := map[time.Duration]int{}
	for i, e := range s.past {
		if e.Kind != event.Loss && e.Kind != event.Name || seen[e.At] == most {
			continue
		}
		seen[e.At]++
		if reader, directness := findReader(e, s.past[i+1:]); reader != nil {
			score := []int{unless(s.names(e)), directness, -int(e.At), -int(reader.At)}
			list = append(list, loss{change: e, origin: findOrigin(e, s.past[:i]), reader: reader, score: score})
		}
	}
	return list
}

// names reports whether the failure's message names the file of an event.
func (s *scene) names(e *event.Event) bool {
	return strings.Contains(s.failure.Message, path.Base(e.File))
}
