package diagnose

import (
	"fmt"
	"path"
	"slices"
	"strings"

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
			f.Text = fmt.Sprintf("%s ended after %s; %s.", exit.Host, reading(reader), mishap)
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
	return e.Kind == event.File && (e.Op == event.Read || e.Op == event.List || e.Fate == event.Failed || e.Op == event.Open && !e.WriteOnly)
}

// mishapOf returns the latest thing that went wrong with a file before it was read, or "". It also returns
// the fault's event, and the operation that it has hit, which may be nil.
func (s *scene) mishapOf(reader *event.Event) (mishap string, cause, origin *event.Event) {
	before := s.run.Events[:slices.Index(s.run.Events, reader)]
	var kill *event.Event // if the host has changed no file between the current event and it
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
		case e.Mutates() && e.Kind != event.Sync && kill != nil && kill.At-e.At < prompt:
			return fmt.Sprintf("an earlier process %s right after %s", kill.Text, doing(e)), kill, e
		case e.Op == event.Create || e.Op == event.Rename: // the file has no earlier history
			return "", nil, nil
		}
		if e.Mutates() {
			kill = nil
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

// damagedFile returns the damaged file that the failure names, or else the last one that a host has read, unless
// other facts have one. An installed server expects its losses.
func (s *scene) damagedFile(others []report.Fact) []report.Fact {
	const most = 20 // files, since each takes a pass over the events
	if slices.ContainsFunc(others, func(f report.Fact) bool { return f.Subject == report.FileState }) {
		return nil
	}
	var readers []*event.Event
	seen := map[[2]string]bool{}
	for _, e := range slices.Backward(s.past) {
		if file := [2]string{e.Host, e.File}; isFileInput(e) && e.Op != event.List && !seen[file] && !slices.Contains(s.run.Installed, e.Host) {
			seen[file] = true
			readers = append(readers, e)
		}
	}
	slices.SortStableFunc(readers, func(a, b *event.Event) int { return unless(s.names(a)) - unless(s.names(b)) })
	var found []report.Fact
	for _, reader := range readers[:min(len(readers), most)] {
		if mishap, cause, origin := s.mishapOf(reader); mishap != "" {
			f := fileFact(reader, cause, origin)
			f.Text = fmt.Sprintf("At %s, %s was %s; %s.", text.Seconds(reader.At), reader.Host, reading(reader), mishap)
			f.Linked = s.names(reader)
			found = append(found, f)
		}
	}
	// Any kill of a busy process follows a write.
	rank := func(f report.Fact) int { return 2*unless(f.Linked) + unless(!isKill(f.Events[0])) }
	slices.SortStableFunc(found, func(a, b report.Fact) int { return rank(a) - rank(b) })
	return found[:min(len(found), 1)]
}

// reading describes an input from a file, without the line that a fact has among its details.
func reading(e *event.Event) string {
	if e.Error != "" {
		return fmt.Sprintf("%s %s (%s)", gerunds[e.Op], e.Files(), e.Error)
	}
	return gerunds[e.Op] + " " + e.Files()
}

// names reports whether the failure names the file of an event. A name without a digit or an extension may be an
// ordinary word.
func (s *scene) names(e *event.Event) bool {
	name := path.Base(e.File)
	if !strings.ContainsAny(name, ".0123456789") {
		return strings.Contains(s.failure.Message, e.File)
	}
	return strings.Contains(s.failure.Message, name) && slices.Contains(event.Words(s.failure.Message), name)
}
