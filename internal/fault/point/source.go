package point

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Source returns the lines of a Go statement that scripts the scenario with dst.World.At.
func (s *Scenario) Source() (lines []string) {
	for i, step := range s.Steps {
		line := "w.At("
		if i > 0 {
			line = "    Then("
		}
		line += step.pointSource() + ")"
		if step.Later > 0 {
			line += ".Later(" + durationSource(step.Later) + ")"
		}
		if step.Stall > 0 {
			line += ".Stall(" + durationSource(step.Stall) + ")"
		}
		if line += step.faultSource(); i < len(s.Steps)-1 {
			line += "."
		}
		if step.Function != "" {
			line += " // in " + step.Function
		}
		lines = append(lines, line)
	}
	return lines
}

// A Script is the Go code that a report offers in place of a call of dst.World.Chaos.
type Script struct {
	Scenario
	Latency bool // links get a latency, without which no fault can hit a message in flight
}

// The latencies of a [Script] are those that Chaos gives links.
const (
	MinLatency = 100 * time.Microsecond
	MaxLatency = 500 * time.Microsecond
)

// Source returns the lines of the script.
func (s *Script) Source() (lines []string) {
	if s.Latency {
		const format = "w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(%s, %s)})"
		lines = append(lines, fmt.Sprintf(format, durationSource(MinLatency), durationSource(MaxLatency)))
	}
	return append(lines, s.Scenario.Source()...)
}

var fileOpNames = map[Op]string{Read: "Read", Create: "Create", Truncate: "Truncate", Write: "Write", Sync: "Sync", Rename: "Rename", Remove: "Remove"}

func (s *Step) pointSource() string {
	source := hostSource(s.Host) + ".Before"
	if s.After {
		source = hostSource(s.Host) + ".After"
	}
	switch {
	case s.Op == Ask:
		source = hostSource(s.Host) + ".InRequest("
	case s.Op == Run:
		source += "Line("
	case s.Op == Connect:
		source += "Connect("
	case s.Op&Messages == 0:
		source += "File(dst.File" + fileOpNames[s.Op] + ", "
	case s.Response:
		source += "Response("
	default:
		source += "Request("
	}
	source += strconv.Quote(s.Pattern) + ")"
	if s.Peer != "" && s.Op&Messages != 0 {
		source += map[Op]string{Send: ".To(", Receive: ".From("}[s.Op] + strconv.Quote(s.Peer) + ")"
	}
	if s.Nth > 1 {
		source += fmt.Sprintf(".Nth(%d)", s.Nth)
	}
	return source
}

var methods = map[Kind]string{
	Crash: "Crash", PowerLoss: "PowerLoss", LoseDisk: "LoseDisk", Stop: "Stop", Pause: "Pause",
	Reset: "Reset", Expire: "Expire", BlackHole: "BlackHole", EndSession: "EndSession", Drop: "Drop",
}

func (s *Step) faultSource() string {
	d := durationSource(s.For)
	onHosts := func(hosts []string, call string) string {
		if !slices.Equal(hosts, []string{s.Host}) {
			call += ".On(" + listSource(hosts) + ")"
		}
		return call + ".For(" + d + ")"
	}
	var statements []string
	end := "w.Net().Heal"
	switch s.Kind {
	case Crash, PowerLoss, LoseDisk, Stop, Pause:
		return onHosts(s.Hosts, "."+methods[s.Kind]+"()")
	case Inject:
		return onHosts(s.Hosts, fmt.Sprintf(".Inject(%q)", s.Origin))
	case Apply:
		if s.For == 0 {
			return fmt.Sprintf(".Inject(%q)", s.Origin)
		}
		return fmt.Sprintf(".Inject(%q).For(%s)", s.Origin, d)
	case Cutoff:
		return fmt.Sprintf(".Truncate(%d)", s.Keep)
	case Delay, Late:
		return ".Delay(" + d + ")"
	case Duplicate:
		return ".Duplicate(" + d + ")"
	case Fail:
		return ".Fail(syscall." + ErrorName(s.Err) + ")"
	case Reject:
		return ".SQLError(dst." + sqlErrorNames[s.SQL] + ")"
	case Move:
		statements, end = []string{"h := " + hostSource(s.Hosts[0]), "h.Crash()", "h.ChangeAddr()"}, "h.Restart"
	case CutFile:
		statements = []string{"h := " + hostSource(s.Hosts[0]), "h.Crash()", fmt.Sprintf("_ = h.Disk().Truncate(%q, %d)", s.File, s.Keep)}
		end = "h.Restart"
	case FlipBit:
		statements = []string{
			"h := " + hostSource(s.Hosts[0]), "h.Crash()", fmt.Sprintf("b, _ := h.Disk().ReadFile(%q)", s.File),
			fmt.Sprintf("if len(b) > 0 { b[%d%%len(b)] ^= 1; _ = h.Disk().WriteFile(%q, b) }", s.Keep, s.File),
		}
		end = "h.Restart"
	case Unplug:
		statements = []string{fmt.Sprintf("w.Net().Down(%q)", s.Hosts[0])}
	case ClockStep:
		statements = []string{"c := " + hostSource(s.Hosts[0]) + ".Clock()", "c.Step(" + durationSource(s.By) + ")"}
		end = "func() { c.Step(" + durationSource(-s.By) + ") }"
	case Rule:
		for _, rule := range s.Rules() {
			statements = append(statements, fmt.Sprintf("w.Net().Rule(%#q, %#[1]q)", rule))
		}
	case Partition:
		if near, far := Sides(s.Links); len(s.Links) == 2*len(near)*len(far) {
			if slices.Contains(far, s.Host) {
				near, far = far, near
			}
			return onHosts(near, ".Partition("+listSource(far)+")")
		}
		for _, l := range s.Links {
			statements = append(statements, "w.Net().Cut("+listSource(l[:])+")")
		}
	default:
		return "." + methods[s.Kind] + "()"
	}
	return fmt.Sprintf(".Do(func() { %s; time.AfterFunc(%s, %s) })", strings.Join(statements, "; "), d, end)
}

// Sides divides the hosts of some links into two groups, and returns nothing if a link stays within one.
func Sides(links [][2]string) (near, far []string) {
	for _, l := range links {
		if slices.Contains(far, l[0]) || slices.Contains(near, l[1]) {
			l = [2]string{l[1], l[0]}
		}
		if slices.Contains(far, l[0]) || slices.Contains(near, l[1]) {
			return nil, nil
		}
		if !slices.Contains(near, l[0]) {
			near = append(near, l[0])
		}
		if !slices.Contains(far, l[1]) {
			far = append(far, l[1])
		}
	}
	return near, far
}

func hostSource(name string) string { return "w.Host(" + strconv.Quote(name) + ")" }

func listSource(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = strconv.Quote(name)
	}
	return strings.Join(quoted, ", ")
}

func durationSource(d time.Duration) string {
	if d == 0 {
		return "0"
	}
	unit := time.Second
	for _, name := range []string{"Second", "Millisecond", "Microsecond"} {
		if d%unit == 0 {
			return fmt.Sprintf("%d * time.%s", d/unit, name)
		}
		unit /= 1000
	}
	return fmt.Sprintf("%d * time.Nanosecond", d)
}
