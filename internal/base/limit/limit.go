// Package limit defines the resources that a run may use up, and their limits. It also limits the
// sizes of the files that dst reads.
package limit

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Variable is the environment variable that overrides limits, in the syntax of [Parse].
const Variable = "DST_LIMITS"

// TCPGivesUp is a virtual time within which TCP gives up on a black hole.
const TCPGivesUp = 20 * time.Minute

// A Resource corresponds to a field of dst.Resources.
type Resource int

// The resources.
const (
	Memory Resource = iota
	Goroutines
	Steps
	Disk
	Writes
	Traffic
	Output
	Processes
)

var fields = [...]string{"Memory", "Goroutines", "Steps", "Disk", "Writes", "Traffic", "Output", "Processes"}

// Field returns the name of r in dst.Resources.
func (r Resource) Field() string { return fields[r] }

// String returns the name of r in [Variable].
func (r Resource) String() string { return strings.ToLower(fields[r]) }

func (r Resource) inBytes() bool { return r == Memory || r == Disk || r == Traffic || r == Output }

var units = []string{"KiB", "MiB", "GiB", "TiB"}

// Format formats an amount of r as [Parse] reads it.
func (r Resource) Format(n int64) string {
	unit := ""
	for i := 0; r.inBytes() && i < len(units) && n > 0 && n%1024 == 0; i++ {
		n, unit = n/1024, units[i]
	}
	return strconv.FormatInt(n, 10) + unit
}

// A Set holds an amount of each resource.
type Set [len(fields)]int64

// Off is a limit that no run reaches. It leaves room for arithmetic.
const Off = math.MaxInt64 / 4

// Defaults returns the limits of a test that sets none.
func Defaults() Set {
	return Set{
		Memory: 1536 << 20, Goroutines: 150_000, Steps: 100_000_000,
		Disk: 640 << 20, Writes: 10_000_000, Traffic: 32 << 30, Output: 256 << 20, Processes: 20_000,
	}
}

// None returns a Set with every limit off.
func None() (s Set) {
	for r := range s {
		s[r] = Off
	}
	return s
}

// With returns s overridden by the nonzero limits of other. Negative limits become Off.
func (s Set) With(other Set) Set {
	for r, n := range other {
		if n < 0 {
			s[r] = Off
		} else if n > 0 {
			s[r] = min(n, Off)
		}
	}
	return s
}

// Within returns s with at most some memory, unless that is 0.
func (s Set) Within(memory int64) Set {
	if memory > 0 {
		s[Memory] = min(s[Memory], memory)
	}
	return s
}

// Parse parses a list such as "memory=4GiB,steps=off", or "off" for all limits.
// Resources that are not listed are zero.
func Parse(text string) (s Set, err error) {
	switch strings.TrimSpace(text) {
	case "":
		return s, nil
	case "off":
		return None(), nil
	}
	for item := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(item, "=")
		r := slices.IndexFunc(fields[:], func(f string) bool { return strings.EqualFold(f, strings.TrimSpace(name)) })
		if r < 0 {
			return Set{}, fmt.Errorf("%s: expected NAME=VALUE with one of the names %s; found %q",
				Variable, strings.ToLower(strings.Join(fields[:], ", ")), item)
		}
		if s[r], err = Resource(r).parse(strings.TrimSpace(value)); err != nil {
			return Set{}, err
		}
	}
	return s, nil
}

func (r Resource) parse(value string) (int64, error) {
	if value == "off" {
		return Off, nil
	}
	digits, shift := value, 0
	for i, unit := range units {
		if rest, ok := strings.CutSuffix(value, unit); ok && r.inBytes() {
			digits, shift = rest, 10*(i+1)
		}
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || n <= 0 || n > Off>>shift {
		return 0, fmt.Errorf("%s: expected a positive integer, as in %v=%s, or %v=off; found %q",
			Variable, r, r.Format(Defaults()[r]), r, value)
	}
	return n << shift, nil
}
