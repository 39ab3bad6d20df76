package notice

import (
	"fmt"
	"regexp"
	"strings"
)

// An Action is what becomes of a notice.
type Action string

// The actions.
const (
	Show Action = "show"
	Hide Action = "hide"
	Fail Action = "fail" // the test
)

// all stands for the IDs that a policy does not name.
const all ID = "all"

// A Policy is the value of -dst.notices. The zero Policy shows every notice.
type Policy map[ID]Action

// ParsePolicy parses a list such as "all=fail,known-failures=hide".
func ParsePolicy(list string) (Policy, error) {
	p := Policy{}
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}
		name, word, _ := strings.Cut(item, "=")
		id := ID(strings.TrimSpace(name))
		action := Action(strings.TrimSpace(word))
		if id != all && lookup(id) == nil {
			return nil, fmt.Errorf("expected all or the ID of a notice, found %q; dst help notices lists the IDs", id)
		}
		if action != Show && action != Hide && action != Fail {
			return nil, fmt.Errorf("expected %[1]s=fail, %[1]s=hide or %[1]s=show, found %[2]q", id, item)
		}
		p[id] = action
	}
	return p, nil
}

// Names reports whether the policy has an entry of its own for an ID.
func (p Policy) Names(id ID) bool { return p[id] != "" }

// Action returns the action for the notices with an ID.
func (p Policy) Action(id ID) Action {
	if p.Names(id) {
		return p[id]
	}
	if p[all] == Hide || p[all] == Fail && id.class() == Doubt {
		return p[all]
	}
	return Show
}

const usage = `A notice is a message that a test gets although it may pass. Its ID follows it in brackets.
The flag -dst.notices, or DST_NOTICES, says what becomes of each:

	dst test ./... -dst.notices=all=fail,costly-seed=show,shard=hide

The ID all stands for those that the list does not name. The entry all=fail leaves out the notices
that are marked *, since they confirm a choice of yours or only accompany a failure.

`

// Help returns the text of dst help notices.
func Help() string {
	verb := regexp.MustCompile(`%(\[\d\])?[a-z]`)
	var b strings.Builder
	b.WriteString(usage)
	for _, k := range kinds {
		name := string(k.ID)
		if k.Class != Doubt {
			name += " *"
		}
		message := verb.ReplaceAllString(k.Format, "…")
		fmt.Fprintf(&b, "%s\n\t%s\n", name, strings.NewReplacer("%%", "%", "\n", " ").Replace(message))
	}
	return b.String()
}
