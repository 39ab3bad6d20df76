package dialect

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Span is the seeds from Lo to Hi, inclusive.
type Span struct {
	Lo uint64 `json:"lo"`
	Hi uint64 `json:"hi"`
}

// Seeds is a set of seeds, as disjoint spans in ascending order.
type Seeds []Span

// Count returns the seeds from 1 to n, which must be positive.
func Count(n uint64) Seeds { return Seeds{{1, n}} }

// Len returns the number of seeds.
func (s Seeds) Len() (n uint64) {
	for _, r := range s {
		n += r.Hi - r.Lo + 1
	}
	return n
}

// Slice returns the seeds at the positions from ≤ i < to. It never returns nil.
func (s Seeds) Slice(from, to uint64) Seeds {
	list, at := Seeds{}, uint64(0)
	for _, r := range s {
		n := r.Hi - r.Lo + 1
		if lo, hi := max(from, at), min(to, at+n); lo < hi {
			list = append(list, Span{r.Lo + lo - at, r.Lo + hi - at - 1})
		}
		at += n
	}
	return list
}

// At returns the seed at a position, if there is one.
func (s Seeds) At(i uint64) (seed uint64, ok bool) {
	if one := s.Slice(i, i+1); len(one) > 0 {
		return one[0].Lo, true
	}
	return 0, false
}

// Upto returns the number of seeds that are at most a given one.
func (s Seeds) Upto(seed uint64) (n uint64) {
	for _, r := range s {
		if r.Lo <= seed {
			n += min(r.Hi, seed) - r.Lo + 1
		}
	}
	return n
}

// With returns the seeds that are in s or among other, whose spans may have any order.
func (s Seeds) With(other Seeds) Seeds {
	if len(other) == 0 {
		return s
	}
	return union(slices.Concat(s, other))
}

// Without returns the seeds that are not among other.
func (s Seeds) Without(other Seeds) Seeds {
	var rest Seeds
spans:
	for _, r := range s {
		for _, hole := range other {
			if hole.Hi < r.Lo || hole.Lo > r.Hi {
				continue
			}
			if hole.Lo > r.Lo {
				rest = append(rest, Span{r.Lo, hole.Lo - 1})
			}
			if hole.Hi >= r.Hi {
				continue spans
			}
			r.Lo = hole.Hi + 1
		}
		rest = append(rest, r)
	}
	return rest
}

// String formats the seeds as -dst.seeds accepts them.
func (s Seeds) String() string {
	var words []string
	for _, r := range s {
		words = append(words, fmt.Sprintf("%d-%d", r.Lo, r.Hi))
	}
	return strings.Join(words, ",")
}

// MaxSeeds bounds how many seeds can be asked for. Seeds are counted, never
// kept, so this is about what a number can hold.
const MaxSeeds = 1 << 63

const seedsHelp = "write a count such as 100 (seeds 1 to 100), a range such as 5-900, a list such as 1,7,9, or both: 1-3,9"

// ParseSeed reads a seed: decimal, or hexadecimal after 0x.
func ParseSeed(text string) (uint64, error) {
	digits, base := text, 10
	if len(text) > 2 && (text[:2] == "0x" || text[:2] == "0X") {
		digits, base = text[2:], 16
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not a seed: a number from 0 to 18446744073709551615, or hexadecimal after 0x", text)
	}
	return n, nil
}

// ParseSeeds reads a set of seeds: a count, or a list of seeds and ranges. Each
// seed comes once, in ascending order.
func ParseSeeds(text string) (Seeds, error) {
	if IsCount(text) {
		n, err := ParseSeed(text)
		switch {
		case err != nil:
			return nil, fmt.Errorf("%q is not a number of seeds; %s", text, seedsHelp)
		case n == 0:
			return nil, fmt.Errorf("expected at least 1 seed; %s", seedsHelp)
		case n > MaxSeeds:
			return nil, fmt.Errorf("%s are too many seeds, the limit is 2^63; %s", text, seedsHelp)
		}
		return Count(n), nil
	}
	var spans Seeds
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			return nil, fmt.Errorf("the list has an empty item; %s", seedsHelp)
		}
		lo, hi, isRange := strings.Cut(part, "-")
		if !isRange {
			hi = lo
		}
		first, err1 := ParseSeed(strings.TrimSpace(lo))
		last, err2 := ParseSeed(strings.TrimSpace(hi))
		if err := cmp.Or(err1, err2); err != nil {
			return nil, fmt.Errorf("in %q: %w; %s", part, err, seedsHelp)
		}
		if last < first {
			return nil, fmt.Errorf("the range %q ends before it begins; %s", part, seedsHelp)
		}
		spans = append(spans, Span{first, last})
	}
	spans = union(spans)
	var n uint64
	for _, s := range spans {
		d := s.Hi - s.Lo
		if d >= MaxSeeds-n {
			return nil, fmt.Errorf("%q are too many seeds, the limit is 2^63; %s", text, seedsHelp)
		}
		n += d + 1
	}
	return spans, nil
}

// IsCount reports whether a value of -seeds is a count, and not ranges or a list.
func IsCount(text string) bool { return !strings.ContainsAny(text, ",-") }

// union sorts spans and joins those that touch.
func union(spans Seeds) Seeds {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.Lo, b.Lo) })
	joined := spans[:1]
	for _, s := range spans[1:] {
		last := &joined[len(joined)-1]
		if s.Lo <= last.Hi || s.Lo == last.Hi+1 {
			last.Hi = max(last.Hi, s.Hi)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}
