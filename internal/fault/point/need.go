package point

import (
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/sched"
)

// A Family is a set of faults with the same effect on a service. Several kinds of Chaos can expose
// one bug, so causes are compared by families. Its bits can be combined.
type Family uint16

// The families. Results hold these bits, so a new family goes at the end.
const (
	Partitions  Family = 1 << iota // and other faults of packets
	Connections                    // resets, black holes and the like
	Pauses
	Clocks
	SlowDisks
	Restarts // graceful ones
	Crashes  // a power loss is also a crash
	DiskErrors
	LostData // in a power loss
	DiskDamage
	LostDisks
	CustomFaults // those of dst.World.AddFault
)

// AllFamilies has each family.
const AllFamilies = ^Family(0)

// ClassCustom is the class of the faults of dst.World.AddFault, whose effects are unknown.
const ClassCustom sched.Class = 128

// familyNames is in the order of the bits. Flags, saved failures and results hold the names.
var familyNames = []string{
	"network", "connection", "pause", "clock", "slow-disk", "restart", "crash", "disk-error", "lost-data", "disk-damage",
	"lost-disk", "custom",
}

// The faults among delays can stand in for each other in many bugs.
const delays = Partitions | Connections | Pauses | Clocks | SlowDisks

// FamilyOf returns the family of the mildest faults of a class.
func FamilyOf(c sched.Class) Family { return classFamilies[c] }

var classFamilies = map[sched.Class]Family{
	sched.ClassNetwork:    Partitions,
	sched.ClassLink:       Partitions,
	sched.ClassConnection: Connections,
	sched.ClassPause:      Pauses,
	sched.ClassClock:      Clocks,
	sched.ClassDisk:       SlowDisks,
	sched.ClassFile:       DiskDamage,
	sched.ClassShutdown:   Restarts,
	sched.ClassKill:       Crashes,
	ClassCustom:           CustomFaults,
}

// Each yields the single families of f.
func (f Family) Each() iter.Seq[Family] {
	return func(yield func(Family) bool) {
		for rest := f; rest != 0; rest &= rest - 1 {
			if !yield(rest & -rest) {
				return
			}
		}
	}
}

// Broad returns f with the families that can stand in for its own.
func (f Family) Broad() Family {
	if f&delays != 0 {
		f |= delays
	}
	if f&Restarts != 0 { // a crash runs no code for a shutdown, so the reverse does not hold
		f |= Crashes
	}
	return f
}

// Covers reports whether a run with the faults of f can have a bug that needs those of another family.
func (f Family) Covers(other Family) bool { return other&^f.Broad() == 0 }

// A Need is a fault that a failure requires, without its hosts and times.
type Need struct {
	Family Family // a single one
	Point  string // a pattern for the file, message or line, or the name of a custom fault; "" for any
}

const (
	pointWord    = " at "    // separates the family of a need from its point
	customPrefix = "custom " // precedes the name of a fault
)

// String returns a text such as "disk-error at /data/*.log".
func (n Need) String() string {
	var name string
	for bit := range familyNames {
		if n.Family == 1<<bit {
			name = familyNames[bit]
		}
	}
	if n.Point == "" {
		return name
	}
	if n.Family == CustomFaults {
		return customPrefix + n.Point
	}
	return name + pointWord + n.Point
}

// MarshalText returns the text of [Need.String].
func (n Need) MarshalText() ([]byte, error) { return []byte(n.String()), nil }

// UnmarshalText parses the text of [Need.String].
func (n *Need) UnmarshalText(text []byte) error {
	name, pattern, _ := strings.Cut(strings.TrimSpace(string(text)), pointWord)
	if fault, ok := strings.CutPrefix(strings.TrimSpace(string(text)), customPrefix); ok {
		name = customPrefix
		pattern = fault
	}
	bit := slices.Index(familyNames, strings.TrimSpace(name))
	if bit < 0 || strings.ContainsAny(pattern, "\r\n") {
		const format = `expected one of %s, alone or as in "disk-error at /data/*.log", found %q`
		return fmt.Errorf(format, strings.Join(familyNames, ", "), text)
	}
	n.Family = 1 << bit
	n.Point = strings.TrimSpace(pattern)
	return nil
}

// Needs is a list of faults.
type Needs []Need

// ParseNeeds parses the text of [Needs.String].
func ParseNeeds(text string) (Needs, error) {
	var list Needs
	for part := range strings.SplitSeq(text, ";") {
		var n Need
		if err := n.UnmarshalText([]byte(part)); err != nil {
			return nil, err
		}
		list = list.With(n)
	}
	return list, nil
}

// With returns a sorted list that also has n. Semicolons in its point become wildcards.
func (list Needs) With(n Need) Needs {
	n.Point = strings.ReplaceAll(n.Point, ";", "*")
	list = append(slices.Clone(list), n)
	slices.SortFunc(list, func(a, b Need) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(list)
}

// String joins the needs with semicolons.
func (list Needs) String() string {
	var parts []string
	for _, n := range list {
		parts = append(parts, n.String())
	}
	return strings.Join(parts, "; ")
}

// Families returns those of all needs.
func (list Needs) Families() (all Family) {
	for _, n := range list {
		all |= n.Family
	}
	return all
}

// Overlaps reports whether two needs may select one fault.
func (n Need) Overlaps(other Need) bool {
	start, _, _ := strings.Cut(n.Point, "*")
	otherStart, _, _ := strings.Cut(other.Point, "*")
	return n.Family == other.Family && (strings.HasPrefix(start, otherStart) || strings.HasPrefix(otherStart, start))
}

// Narrowest returns the need that a sweep can do without most easily. The list must not be empty.
func (list Needs) Narrowest() Need {
	breadth := func(n Need) int {
		if n.Point != "" {
			return -int(n.Family) - int(CustomFaults)
		}
		return -int(n.Family) // the later families are the rarer ones
	}
	return slices.MinFunc(list, func(a, b Need) int { return breadth(a) - breadth(b) })
}

// Selects reports whether the list has a fault of a family at a point, which is nil if the fault is
// not aimed. A change of a name also counts as a call on its directory.
func (list Needs) Selects(f Family, at *Name) bool {
	return slices.ContainsFunc(list, func(n Need) bool {
		switch {
		case n.Family&f == 0:
			return false
		case n.Point == "" || at == nil:
			return n.Point == ""
		case f == CustomFaults:
			return n.Point == at.Subject
		case at.Op == Run:
			return matchesLine(n.Point, at.Subject)
		case at.Op&Network != 0:
			return matchesMessage(n.Point, at.Subject)
		}
		changesName := at.Op&(Create|Rename|Remove) != 0
		return matchesPath(n.Point, at.Subject) || changesName && matchesPath(n.Point, path.Dir(at.Subject))
	})
}

// Family returns the family of a kind that interrupts a process, or 0.
func (k Kind) Family() Family {
	return map[Kind]Family{Crash: Crashes, PowerLoss: Crashes, Stop: Restarts, Pause: Pauses}[k]
}
