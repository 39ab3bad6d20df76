package event

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// Who returns the host that an event is about, or the sender and the receiver.
func (e *Event) Who() string {
	switch {
	case e.To != "" && e.To != e.Host:
		return e.Host + " > " + e.To
	case e.Kind == Fault:
		return cmp.Or(e.Host, "-")
	}
	return cmp.Or(e.Host, "test")
}

// What describes an event and its outcome.
func (e *Event) What() string {
	if outcome := e.Outcome(); outcome != "" {
		return e.Label() + ": " + outcome
	}
	return e.Label()
}

// Label describes an event without its outcome.
func (e *Event) Label() string {
	switch e.Kind {
	case Packet, Message:
		if e.Size == 0 {
			return cmp.Or(e.Text, strings.TrimSpace(e.Proto+" "+e.Flags))
		}
		return cmp.Or(e.Text, text.Count(e.Size, "byte"))
	case Write:
		return fmt.Sprintf("write %s to %s", text.Count(e.Size, "byte"), e.Files())
	case Sync:
		return "fsync " + e.Files()
	case File:
		return string(e.Op) + " " + e.Files()
	case Name, Loss, Damage:
		return e.Files()
	case Fault:
		if e.Class == sched.ClassKill { // the Exit event says whether and when it happened
			return "scheduled: " + e.Text
		}
	case Call:
		return string(e.Op)
	case Operation:
		return fmt.Sprintf("operation %q with ID %d", e.Text, e.ID)
	case Boot:
		return "starts"
	case Exit:
		return cmp.Or(e.Text, "ended")
	case Wait:
		return fmt.Sprintf("goroutine %d is blocked [%s]", e.Go, e.Text)
	}
	return e.Text
}

// Caption is [Event.Label], with the function that has sent a message which no label identifies.
func (e *Event) Caption() string {
	if e.Function == "" {
		return e.Label()
	}
	return e.Label() + " by " + e.Function
}

// Place returns the event's source line as [Frame.Path] does, or "".
func (e *Event) Place() string {
	if Innermost(e.Stack).String() != e.Line {
		return e.Line
	}
	return Innermost(e.Stack).Path()
}

// Files names the file of an event, or both files of a rename or link. A short name keeps its
// directory, since names such as "0" or "data" tend to repeat.
func (e *Event) Files() string {
	short := func(file string) string {
		dir, name := path.Split(file)
		if file == e.File && e.Suffix != "" {
			return e.Suffix
		}
		if len(name) <= 4 || path.Base(e.File) == path.Base(e.NewFile) {
			return path.Join(path.Base(dir), name)
		}
		return text.Shorten(name, 48)
	}
	if e.NewFile != "" {
		return short(e.File) + " to " + short(e.NewFile)
	}
	return short(e.File)
}

// Outcome returns what went wrong with an event, or "".
func (e *Event) Outcome() string {
	switch {
	case e.Error != "":
		return e.Error
	case e.Kind == Loss:
		return text.Count(e.Size, "byte") + " lost or reverted"
	case e.Kind == Damage:
		return "corrupted by the disk"
	case e.Kind == Write && e.Fate == Torn:
		return "not intact after the power loss" // the bytes that match may be old ones
	case e.Kind == Write && e.Fate == Lost:
		return "lost in the power loss"
	case e.Kind == Sync && e.Fate == "":
		return "did not finish"
	case e.Partial && e.Fate != Delivered:
		return "not delivered in full"
	case e.Kind == Message && e.Fate != Delivered, e.Kind == Packet && e.Fate == "":
		return "not delivered"
	case e.Fate == Unreachable && e.To == "":
		return "dropped (interface down)"
	case e.Dropped():
		return cmp.Or(outcomes[e.Fate], "dropped")
	case e.Copy:
		return "duplicate"
	}
	return cmp.Or(outcomes[e.Fate], string(e.Impaired))
}

var outcomes = map[Fate]string{
	"corrupted":     "corrupted and dropped",
	"queue-dropped": "dropped (queue full)",
	CutOff:          "dropped (partition)",
	Unreachable:     "dropped (host unreachable)",
	Refused:         "refused (port closed)",
	"buffer-full":   "dropped (receive buffer full)",
	"no-neighbour":  "dropped (no such host)",
	"nat-dropped":   "dropped by the NAT",
	"rejected":      "rejected",
	Held:            "held",
	Lied:            "ignored by the disk",
	Failed:          "failed",
	Gone:            "disappeared",
	Back:            "reappeared",
	Old:             "reverted to the file that it had replaced",
}

// String describes an event with its time and host. A nil event stands for the end of a history.
func (e *Event) String() string {
	if e == nil {
		return "nothing more happens on that host"
	}
	return fmt.Sprintf("%s  %s  %s", text.Seconds(e.At), e.Who(), e.What())
}

// Shorten cuts a text about e to a width. It keeps the key of an object, since those differ at their ends.
func (e *Event) Shorten(s string, width int) string {
	if e.Role == ObjectRequest || e.Role == Upload {
		return s
	}
	return text.Shorten(s, width)
}
