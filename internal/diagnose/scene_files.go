package diagnose

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// fileFacts returns the files that were read after a fault had touched them: one that the failure names, or the last
// words of a process that has given up, or else the latest few. An installed server expects its losses.
func (s *scene) fileFacts(exits []*event.Event) (list []report.Fact) {
	const searched, shown = 20, 2 // each takes a pass over the events
	words := map[string]string{}
	for _, exit := range exits {
		words[exit.Host] = exit.Text + " " + s.lastWords(exit)
	}
	inputs := s.fileInputs()
	named := filter(inputs, func(e *event.Event) bool {
		// The name of its last input counts even where it may be an ordinary word.
		hasName := slices.Contains(strings.Fields(words[e.Host]), path.Base(e.File))
		return names(s.failure.Message+" "+words[e.Host], e) || hasName && e == firstOf(filter(inputs, s.dataOf(e.Host)))
	})
	readers := slices.Concat(named, filter(inputs, func(e *event.Event) bool { return !slices.Contains(s.run.Installed, e.Host) }))
	for i, reader := range readers[:min(len(readers), searched)] {
		f, ok := s.mishapOf(reader)
		if ok && i < len(named) {
			f.Linked = true
			return []report.Fact{f}
		} else if ok {
			list = append(list, f)
		}
	}
	// Any kill of a busy process follows a write.
	slices.SortStableFunc(list, func(a, b report.Fact) int { return unless(!isKill(a.Events[0])) - unless(!isKill(b.Events[0])) })
	return list[:min(len(list), shown)]
}

// fileInputs returns the last input from each file, the latest first.
func (s *scene) fileInputs() (list []*event.Event) {
	seen := map[[2]string]bool{}
	for _, e := range slices.Backward(s.past) {
		if file := [2]string{e.Host, e.File}; isFileInput(e) && !seen[file] {
			seen[file] = true
			list = append(list, e)
		}
	}
	return list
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
	return func(e *event.Event) bool { return e.Host == host && e.File != "" && changed[path.Dir(e.File)] }
}

// isFileInput reports whether a process has learned something from a file operation.
func isFileInput(e *event.Event) bool {
	return e.Kind == event.File && (e.Op == event.Read || e.Fate == event.Failed)
}

// mishapOf returns the latest thing that went wrong with a file before it was read.
func (s *scene) mishapOf(reader *event.Event) (report.Fact, bool) {
	before := s.run.Events[:slices.Index(s.run.Events, reader)]
	var kill *event.Event // if the host has changed no file between the current event and it
	for i, e := range slices.Backward(before) {
		if e.Host != reader.Host {
			continue
		}
		samePath := e.File == reader.File || e.NewFile == reader.File
		sameInode := e.Inode == reader.Inode && e.Inode != 0
		precedesKill := kill != nil && kill.At-e.At < prompt
		switch {
		case e.Kind == event.Exit && isKill(e):
			kill = e
		case !samePath && !sameInode:
		case e.Kind == event.Loss || e.Kind == event.Name:
			l := loss{change: e, origin: findOrigin(e, before[:i])}
			return fileFact(reader, e, l.origin, "earlier, a power loss "+l.String()), true
		case e.Kind == event.Damage:
			return fileFact(reader, e, nil, "earlier, the disk corrupted it"), true
		case isDiskError(e) && e.Kind != event.Sync: // that does its damage in a power loss
			return fileFact(reader, e, e, "earlier, "+withOutcome(doing(e), e)), true
		case e.Mutates() && e.Kind != event.Sync && precedesKill:
			return fileFact(reader, kill, e, fmt.Sprintf("an earlier process %s right after %s", kill.Text, doing(e))), true
		case e.Op == event.Create || e.Op == event.Rename: // the file has no earlier history
			return report.Fact{}, false
		}
		if e.Mutates() {
			kill = nil
		}
	}
	return report.Fact{}, false
}

// fileFact describes an input, the fault before it, and the operation that the fault has hit, which may be nil.
func fileFact(reader, fault, origin *event.Event, mishap string) report.Fact {
	input := gerunds[reader.Op] + " " + reader.File
	if reader.Error != "" {
		input += " (" + reader.Error + ")"
	}
	f := report.Fact{Subject: report.FileState, Events: []*event.Event{fault, reader}}
	f.Text = fmt.Sprintf("At %s, %s was %s; %s.", text.Seconds(reader.At), reader.Host, input, mishap)
	if origin != nil && len(origin.Stack) > 0 {
		verb := "changed"
		if origin.Fate == event.Failed {
			verb = "failed"
		}
		f.Details = append(f.Details, verb+" in "+report.CallChain(origin.Stack, frames))
		f.Events = append(f.Events, origin)
	}
	if len(reader.Stack) > 0 && (origin == nil || !slices.Equal(origin.Stack, reader.Stack)) {
		f.Details = append(f.Details, "read in "+report.CallChain(reader.Stack, frames))
	}
	f.Stacks = addStacks(nil, f.Events)
	return f
}

// names reports whether a message has the path of an event's file, or the end of that. A name without a digit or
// an extension may be an ordinary word.
func names(message string, e *event.Event) bool {
	if !strings.Contains(message, path.Base(e.File)) {
		return false
	}
	return slices.ContainsFunc(pathWord.FindAllString(message, -1), func(word string) bool {
		word = strings.TrimRight(word, ".")
		return strings.HasSuffix(e.File, path.Join("/", word)) && strings.ContainsAny(word, "/.0123456789")
	})
}

var pathWord = regexp.MustCompile(`[\pL\d_./-]+`)
