package diagnose

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/dstkit/dst/internal/event"
)

// temporaries are files or directories that a process fills only to link or rename them. That last
// step is the one that its readers see, and so the one by which a kill is located.
type temporaries []string

func givesName(e *event.Event) bool { return e.Op == event.Link || e.Op == event.Rename }

func within(file, name string) bool { return file == name || strings.HasPrefix(file, name+"/") }

// temporariesOf returns the temporaries among the effects that precede a kill and those that it
// prevents. A leftover that is read afterwards, or is in the way, does not count.
func (q *inquiry) temporariesOf(done, missed []*event.Event, in *event.Injection) (t temporaries) {
	const recent = 300 // effects, since each link takes a pass over the events
	all := slices.Concat(last(done, recent), missed)
	for i, p := range all {
		creates := func(e *event.Event) bool { return e.File == p.File && (e.Op == event.Create || e.Op == event.Mkdir) }
		if !givesName(p) || !slices.ContainsFunc(all[:i], creates) || slices.Contains(t, p.File) {
			continue
		}
		noticed := slices.ContainsFunc(q.past, func(e *event.Event) bool {
			return e.At >= in.At && e.Host == p.Host && within(e.File, p.File) && (e.Op == event.Read || e.Error == syscall.EEXIST.Error())
		})
		if !noticed && !slices.Contains(event.Words(q.failure.Message), path.Base(p.File)) {
			t = append(t, p.File)
		}
	}
	return t
}

// prepares reports whether an effect changes nothing that readers see: it is a sync, or changes only
// a temporary.
func (t temporaries) prepares(e *event.Event) bool {
	return e.Kind == event.Sync || slices.ContainsFunc(t, func(name string) bool {
		return within(e.File, name) && (!givesName(e) || within(e.NewFile, name))
	})
}

// skip returns the effects on either side of a kill, without those that only prepare, and the effects
// up to the first of them. It does not go back to an earlier round of the step that follows: that
// update was complete, and the leftover may be what matters.
func (t temporaries) skip(done, missed []*event.Event) (visible []*event.Event, previous, next *event.Event) {
	visible = slices.DeleteFunc(slices.Clone(done), t.prepares)
	next = firstOf(slices.DeleteFunc(slices.Clone(missed), t.prepares))
	if previous = lastOf(visible); previous == nil || next != nil && givesName(next) && withoutDigits(previous.NewFile) == withoutDigits(next.NewFile) {
		return done, lastOf(done), next
	}
	return visible, previous, next
}

func withoutDigits(s string) string { return strings.Join(strings.FieldsFunc(s, unicode.IsDigit), "") }

// randomName matches the names that os.CreateTemp makes up.
var randomName = regexp.MustCompile(`\d{6}`)

// saysNothing reports whether the name of a temporary is random, and not derived from its target. A
// short target may be in it by chance.
func saysNothing(name, target string) bool {
	return randomName.MatchString(name) && (len(target) <= 4 || !strings.Contains(name, target))
}

// doing describes e, which is previous or next. A link of a temporary is named after its
// target. That keeps its directory if the other has the same name.
func (t temporaries) doing(e, previous, next *event.Event) string {
	if !givesName(e) || !slices.Contains(t, e.File) {
		return doing(e)
	}
	target := (&event.Event{File: e.NewFile}).Files()
	if previous != nil && next != nil && path.Base(previous.NewFile) == path.Base(next.NewFile) {
		target = path.Join(path.Base(path.Dir(e.NewFile)), path.Base(e.NewFile))
	}
	if e.Op == event.Link {
		return "linking " + target + at(e)
	} else if saysNothing(path.Base(e.File), path.Base(e.NewFile)) {
		return "renaming a temporary file to " + target + at(e)
	}
	return "renaming " + (&event.Event{File: e.File}).Files() + " to " + target + at(e)
}
