package notice

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
)

// A Tally sums up the notices of a test that differ at most in their host and detail.
type Tally struct {
	ID      ID       `json:"id"`
	Message string   `json:"message"` // of the first
	Topic   string   `json:"topic"`   // the message without the name of its host
	Hosts   []string `json:"hosts,omitempty"`

	// These fields are zero for a notice that is not about a seed.
	Seeds   uint64   `json:"seeds,omitempty"` // the number that had the notice
	Seed    uint64   `json:"seed,omitempty"`  // the first
	Details []Detail `json:"details,omitempty"`

	Action   Action `json:"action,omitempty"`   // "show", "hide" or "fail", once the test has ended
	Harmless bool   `json:"harmless,omitempty"` // it is a hint that a passing run has had, as by using a feature that is not simulated
}

// A Detail is a [Notice.Detail], with the first seed that had it.
type Detail struct {
	Seed uint64 `json:"seed"`
	Text string `json:"text"`
}

// Tallies holds the notices of a test.
type Tallies []*Tally

// Add adds a notice without counting a seed, and returns its tally.
func (list *Tallies) Add(n Notice) *Tally {
	i := slices.IndexFunc(*list, func(t *Tally) bool { return t.ID == n.ID && t.Topic == n.Topic })
	if i < 0 {
		i = len(*list)
		*list = append(*list, &Tally{ID: n.ID, Message: n.Message, Topic: n.Topic})
	}
	t := (*list)[i]
	if n.Host != "" && !slices.Contains(t.Hosts, string(n.Host)) {
		t.Hosts = append(t.Hosts, string(n.Host))
	}
	return t
}

// AddSeed adds the notices of a seed.
func (list *Tallies) AddSeed(seed uint64, notices List) {
	var counted []*Tally
	for _, n := range notices {
		t := list.Add(n)
		if t.Seeds == 0 {
			t.Seed = seed
		}
		if !slices.Contains(counted, t) {
			counted = append(counted, t)
			t.Seeds++
		}
		t.AddDetail(seed, n.Detail)
	}
}

// Merge adds the tally of the same notice in other seeds.
func (t *Tally) Merge(other *Tally) {
	const mostDetails = 100 // each is compared with all others
	if other.Seeds > 0 && (t.Seeds == 0 || other.Seed < t.Seed) {
		t.Seed = other.Seed
	}
	t.Seeds += other.Seeds
	t.Harmless = t.Harmless || other.Harmless
	if other.Action == Fail {
		t.Action = Fail
	}
	for _, host := range other.Hosts {
		if !slices.Contains(t.Hosts, host) {
			t.Hosts = append(t.Hosts, host)
		}
	}
	for _, d := range other.Details {
		if len(t.Details) < mostDetails {
			t.AddDetail(d.Seed, d.Text)
		}
	}
}

// AddDetail adds a detail, unless it is empty or differs from an earlier one only in numbers.
func (t *Tally) AddDetail(seed uint64, detail string) {
	isAlike := func(d Detail) bool { return areAlike(d.Text, detail) }
	if detail != "" && !slices.ContainsFunc(t.Details, isAlike) {
		t.Details = append(t.Details, Detail{Seed: seed, Text: detail})
	}
}

// Clear marks the hints among the notices of a passing run as harmless.
func (list *Tallies) Clear(notices List) {
	for _, n := range notices.Hints() {
		list.Add(n).Harmless = true
	}
}

// Hints returns the notices of the class [Hint].
func (l List) Hints() List {
	return slices.DeleteFunc(slices.Clone(l), func(n Notice) bool { return !n.ID.IsHint() })
}

// IsHint reports whether the ID is of the class [Hint].
func (id ID) IsHint() bool { return id.class() == Hint }

func (id ID) class() Class {
	if k := lookup(id); k != nil {
		return k.Class
	}
	return Doubt
}

// Text returns the tally as it is printed.
func (t *Tally) Text() string {
	message := t.Message
	if t.Seeds > 0 {
		message = fmt.Sprintf("in %s, %s (-dst.seed=%d)", text.Count(t.Seeds, "seed"), message, t.Seed)
	}
	if len(t.Hosts) > 1 {
		message += "\nlikewise on " + text.List(t.Hosts[1:])
	}
	const shown = 5
	for _, d := range t.Details[:min(len(t.Details), shown)] {
		message += fmt.Sprintf("\nseed %d: %s", d.Seed, d.Text)
	}
	if more := len(t.Details) - shown; more > 0 {
		message += fmt.Sprintf("\nand %d more", more)
	}
	return Notice{ID: t.ID, Message: message}.Text()
}
