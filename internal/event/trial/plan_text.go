package trial

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/sched"
)

// loadSubject names the line of a plan's text that holds the end of its load. That line has the form of
// a decision.
const loadSubject sched.Thing = "the millisecond at which the faults and the load end"

// MarshalText writes the plan as lines that [Plan.UnmarshalText] reads. What follows a # is for
// people. Drop, Focus and Script are not part of the text.
func (p *Plan) MarshalText() ([]byte, error) {
	var b strings.Builder
	for c := range sched.NumChoices {
		if p.KeepsAll(c) {
			fmt.Fprintf(&b, "all %v\n", c)
		}
	}
	for _, d := range p.Keep {
		rest := fmt.Sprintf("%#x %d", d.Mark, d.Again)
		if d.Choice == sched.ChooseStall {
			rest = "for " + strings.Replace(d.Delay.String(), "µ", "u", 1)
		}
		fmt.Fprintf(&b, "keep %v %#x %d %s # %s\n", d.Choice, d.Key, d.Nth, rest, text.OneLine(comment(d)))
	}
	if p.LoadEnd > 0 {
		fmt.Fprintf(&b, "keep %v %#x %d 0x0 0 # %s\n", sched.ChooseOther, loadSubject.Key(), p.LoadEnd.Milliseconds(), loadSubject)
	}
	for _, in := range p.Inputs {
		fmt.Fprintf(&b, inputFormat+"\n", in.Key, in.Value, in.Bound)
	}
	if p.ByMark {
		b.WriteString("by mark\n")
	}
	if p.Salt != 0 {
		fmt.Fprintf(&b, "salt %d\n", p.Salt)
	}
	for _, s := range p.Calm {
		fmt.Fprintf(&b, "calm %d %d\n", s[0], s[1])
	}
	for _, d := range p.Deviations {
		fmt.Fprintln(&b, deviationLine(d))
	}
	return []byte(b.String()), nil
}

// comment describes a decision in a plan's text. One that was read from such a text has no time, and
// its whole description in About.
func comment(d sched.Decision) string {
	if d.At == 0 && strings.TrimSpace(d.About) != "" {
		return d.About
	}
	return fmt.Sprintf("%v, at %v", d, time.Duration(d.At-sched.Epoch))
}

// UnmarshalText reads what MarshalText wrote.
func (p *Plan) UnmarshalText(data []byte) error {
	data, err := text.Normalize(data)
	if err != nil {
		return err
	}
	*p = Plan{}
	for i, line := range strings.Split(string(data), "\n") {
		line, about, _ := strings.Cut(line, "#")
		f := strings.Fields(line)
		if len(f) == 0 {
			continue
		}
		bad := fmt.Errorf("line %d: expected \"all KIND\", \"keep KIND KEY N MARK N\", \"by mark\", \"salt N\" or \"calm FROM TO\", found %q", i+1, line)
		numbers := func(f []string) (n [4]uint64, err error) {
			for i := range f {
				if n[i], err = strconv.ParseUint(f[i], 0, 64); err != nil {
					return n, bad
				}
			}
			return n, nil
		}
		switch {
		case f[0] == "salt" && len(f) == 2:
			n, err := numbers(f[1:])
			if err != nil {
				return err
			}
			p.Salt = n[0]
		case slices.Equal(f, []string{"by", "mark"}):
			p.ByMark = true
		case f[0] == "deviate":
			d, err := parseDeviation(f)
			if err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
			p.Deviations = append(p.Deviations, d)
		case f[0] == "draw":
			in, err := parseInput(f)
			if err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
			p.Inputs = append(p.Inputs, in)
		case f[0] == "calm" && len(f) == 3:
			n, err := numbers(f[1:])
			if err != nil {
				return err
			}
			p.Calm = append(p.Calm, [2]uint64(n[:2]))
		case f[0] == "all" && len(f) == 2 || f[0] == "keep" && len(f) == 6:
			c := sched.Choice(0)
			for c < sched.NumChoices && c.String() != f[1] {
				c++
			}
			if c == sched.NumChoices {
				return fmt.Errorf("line %d: %q is not a kind of decision", i+1, f[1])
			}
			if f[0] == "all" {
				p.KeepAll(c, true)
				break
			}
			var delay time.Duration
			if c == sched.ChooseStall {
				delay, err = time.ParseDuration(f[5])
				inRange := delay > 0 && delay <= 10*sched.DefaultLimit
				if err != nil || f[4] != "for" || !inRange {
					return fmt.Errorf(`line %d: expected "keep stall KEY N for DURATION", with a duration such as 12ms, found %q`, i+1, line)
				}
				f = f[:4]
			}
			n, err := numbers(f[2:])
			if err != nil {
				return err
			}
			if c == sched.ChooseOther && n[0] == loadSubject.Key() {
				const latest = math.MaxInt64 / 2 / uint64(time.Millisecond)
				p.LoadEnd = time.Duration(min(n[1], latest)) * time.Millisecond //nolint:gosec // it is bounded
				break
			}
			about, _, _ = strings.Cut(strings.TrimSpace(about), ", at ")
			p.Keep = append(p.Keep, sched.Decision{Choice: c, Key: n[0], Nth: n[1], Mark: n[2], Again: n[3], About: about, Delay: delay})
		default:
			return bad
		}
	}
	return nil
}

const deviationFormat = "deviate %v %v %v until %v %v %v case %d"

func deviationLine(d sched.Deviation) string {
	return fmt.Sprintf(deviationFormat, d.At.Goroutine, d.At.Op, d.At.Wake, d.Until.Goroutine, d.Until.Op, d.Until.Wake, d.Case)
}

func parseDeviation(fields []string) (sched.Deviation, error) {
	var d sched.Deviation
	line := strings.Join(fields, " ")
	_, err := fmt.Sscanf(line, deviationFormat, &d.At.Goroutine, &d.At.Op, &d.At.Wake, &d.Until.Goroutine, &d.Until.Op, &d.Until.Wake, &d.Case)
	if err != nil || deviationLine(d) != line {
		return d, fmt.Errorf(`expected "deviate GOROUTINE N N until GOROUTINE N N case N", found %q`, line)
	}
	return d, nil
}

// inputFormat is the line of a plan's text for a [draw.Input].
const inputFormat = "draw 0x%x gives %d of %d"

func parseInput(fields []string) (draw.Input, error) {
	var in draw.Input
	line := strings.Join(fields, " ")
	_, err := fmt.Sscanf(line, inputFormat, &in.Key, &in.Value, &in.Bound)
	if err != nil || fmt.Sprintf(inputFormat, in.Key, in.Value, in.Bound) != line {
		return in, fmt.Errorf(`expected "draw KEY gives N of N", found %q`, line)
	}
	if in.Bound != 0 && in.Value >= in.Bound {
		return in, fmt.Errorf("expected a choice below %d, found %d", in.Bound, in.Value)
	}
	return in, nil
}
