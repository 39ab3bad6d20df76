package report

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/fault/point"
)

// MaxPointLines is the number of source lines that a [Point] keeps.
const MaxPointLines = 4

// Points holds the fault points and the code that some seeds of one call of dst.Run reached, and their
// errors. Its value depends only on those seeds, and not on the order or grouping in which they were
// merged.
type Points struct {
	Call  int         `json:"call,omitempty"`  // earlier calls by the same test
	Seeds [][2]uint64 `json:"seeds,omitempty"` // disjoint inclusive ranges, in ascending order
	List  []Point     `json:"list,omitempty"`  // sorted by name

	Covered uint64 `json:"covered,omitempty"` // the number of seeds that ran with coverage
	Code    []Site `json:"code,omitempty"`    // sorted by place

	Clients []Client `json:"clients,omitempty"` // sorted by package and type

	Passed uint64  `json:"passed,omitempty"` // the number of seeds whose errors are listed
	Errors []Error `json:"errors,omitempty"` // sorted by kind and pattern
}

// A Point is the sum of the tallies of one fault point.
// Seeds counts the seeds that reached it.
type Point struct {
	point.Name
	Fixed  bool                  `json:"fixed,omitempty"` // Subject has no variable parts; see point.Tally
	Seeds  uint64                `json:"seeds"`           // if it is folded, a seed may count once for each name
	Visits uint64                `json:"visits"`          // how often the host reached the point
	Lines  []string              `json:"lines,omitempty"` // in the source; the first four in sorted order
	Hits   map[point.Kind]uint64 `json:"hits,omitempty"`  // the number of faults at the point, by kind

	Functions []string `json:"functions,omitempty"` // that send or read the message, if Subject is a size class; limited like Lines
}

// PointsOf returns the points of one run.
func PointsOf(seed uint64, tallies []point.Tally) *Points {
	var list []Point
	for _, t := range tallies {
		// JSON would replace invalid UTF-8, so a name would change on its way from a worker.
		t.Host, t.Subject, t.Peer = text.OneLine(t.Host), text.OneLine(t.Subject), text.OneLine(t.Peer)
		p := Point{Name: t.Name, Fixed: t.Fixed, Visits: t.Visits, Hits: t.Hits, Functions: t.Functions}
		for _, line := range t.Lines {
			p.Lines = append(p.Lines, text.OneLine(line))
		}
		list = append(list, p)
	}
	list = fold(list)
	for i := range list {
		list[i].Seeds = 1
	}
	return &Points{Seeds: [][2]uint64{{seed, seed}}, List: list}
}

// Merge adds the points of other seeds. If a seed is in both, it changes nothing and returns an error.
func (p *Points) Merge(other *Points) error {
	all := slices.Concat(p.Seeds, other.Seeds)
	slices.SortFunc(all, func(a, b [2]uint64) int { return cmp.Compare(a[0], b[0]) })
	var seeds [][2]uint64
	for _, r := range all {
		switch last := len(seeds) - 1; {
		case r[0] > r[1]:
			return fmt.Errorf("expected a range of seeds, found %d-%d", r[0], r[1])
		case last < 0 || r[0] > seeds[last][1] && r[0]-seeds[last][1] > 1:
			seeds = append(seeds, r)
		case r[0] > seeds[last][1]:
			seeds[last][1] = r[1]
		default:
			return fmt.Errorf("seed %d %w", r[0], ErrCountedTwice)
		}
	}
	if i := slices.IndexFunc(other.List, func(p Point) bool { return p.Op == 0 }); i >= 0 {
		return fmt.Errorf("expected an operation for the point %q, found none", other.List[i].Subject)
	}
	p.mergeClients(other)
	p.Seeds, p.List = seeds, fold(slices.Concat(p.List, other.List))
	p.AddCode(other.Code)
	if p.Covered, p.Passed = p.Covered+other.Covered, p.Passed+other.Passed; len(other.Errors) > 0 {
		p.Errors = foldErrors(slices.Concat(p.Errors, other.Errors))
	}
	return nil
}

// ErrCountedTwice is wrapped by the error of [Points.Merge] for a seed that it has already.
var ErrCountedTwice = errors.New("would be counted twice")

// add adds the counts of a point that has the same name. It does not modify maps or slices in
// place, so points may share them.
func (p *Point) add(other Point) {
	p.Seeds += other.Seeds
	p.Visits += other.Visits
	first := func(a, b []string) []string {
		list := slices.Concat(a, b)
		slices.Sort(list)
		list = slices.Compact(list)
		return list[:min(len(list), MaxPointLines)]
	}
	p.Lines, p.Functions = first(p.Lines, other.Lines), first(p.Functions, other.Functions)
	if len(other.Hits) > 0 {
		hits := maps.Clone(other.Hits)
		for kind, n := range p.Hits {
			hits[kind] += n
		}
		p.Hits = hits
	}
}

// Ran returns the number of seeds.
func (p *Points) Ran() (n uint64) {
	for _, r := range p.Seeds {
		n += r[1] - r[0] + 1
	}
	return n
}

// Ranked returns the points in the order in which they deserve attention. Those without a hit come
// first, and reads of files come after the other operations. Among equals, a host that no fault hit
// comes last, since it is probably a client of the test. Lines of code follow all system calls.
func (p *Points) Ranked() []Point {
	targets := map[string]bool{}
	for _, q := range p.List {
		targets[q.Host] = targets[q.Host] || len(q.Hits) > 0
	}
	return slices.SortedStableFunc(slices.Values(p.List), func(a, b Point) int {
		return cmp.Or(
			falseFirst(a.isLine(), b.isLine()),
			falseFirst(len(a.Hits) > 0, len(b.Hits) > 0),
			falseFirst(a.Op == point.Read, b.Op == point.Read),
			falseFirst(!targets[a.Host], !targets[b.Host]),
		)
	})
}

// falseFirst compares two booleans.
func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Hosts returns the hosts that have points, in sorted order.
func (p *Points) Hosts() (hosts []string) {
	for _, q := range p.List {
		hosts = append(hosts, q.Host)
	}
	return slices.Compact(hosts)
}

// Title returns the name of the test, with the number of the call of dst.Run after the first.
func (p *Points) Title(test string) string { return callName(test, p.Call) }

func callName(test string, call int) string {
	if call == 0 {
		return test
	}
	return fmt.Sprintf("%s (Run %d)", test, call+1)
}

// Counts returns a text such as "41 fault points on 3 hosts in 100 seeds; no fault hit 6". It leaves
// out the lines of code, which are far more.
func (p *Points) Counts() string {
	seeds := text.Count(p.Ran(), "seed")
	calls := Points{List: slices.DeleteFunc(slices.Clone(p.List), Point.isLine)}
	switch {
	case len(p.List) == 0:
		return "no fault points in " + seeds + "; they are counted only after World.Chaos or World.At"
	case len(calls.List) == 0:
		return "no fault points at files or messages in " + seeds
	}
	counts := fmt.Sprintf("%s on %s in %s; ", text.Count(len(calls.List), "fault point"), text.Count(len(calls.Hosts()), "host"), seeds)
	if n := len(p.missed()); n > 0 {
		return counts + fmt.Sprintf("no fault hit %d", n)
	}
	return counts + "faults hit every point that was reached"
}

func (p *Points) missed() []Point {
	return slices.DeleteFunc(p.Ranked(), func(p Point) bool { return len(p.Hits) > 0 || p.isLine() })
}

func (p Point) isLine() bool { return p.Op == point.Run }

// lineCoverage returns a line about the points at lines of code, on whichever host, if there are any.
func (p *Points) lineCoverage() []string {
	hit := map[string]bool{}
	for _, q := range p.List {
		if q.isLine() {
			hit[q.Subject] = hit[q.Subject] || len(q.Hits) > 0
		}
	}
	if len(hit) == 0 {
		return nil
	}
	missed := slices.DeleteFunc(slices.Sorted(maps.Keys(hit)), func(name string) bool { return hit[name] })
	counts := fmt.Sprintf("faults hit %d of %s of code", len(hit)-len(missed), text.Count(len(hit), "line"))
	if len(missed) == 0 {
		return []string{counts}
	}
	return []string{counts + ", but not " + listFirst(missed, 3, func(name string) string { return name })}
}

// Line returns the counts, followed by the first points that no fault hit.
func (p *Points) Line() string {
	name := func(q Point) string { return q.String() + point.Within(q.Functions) }
	return strings.TrimSuffix(p.Counts()+": "+listFirst(p.missed(), 3, name), ": ")
}

// BlindSpots returns a few lines about the code that no seed reached, and about the errors of passing
// seeds. Each starts with a newline.
func (p *Points) BlindSpots() (lines string) {
	for _, line := range slices.Concat(p.ClientLines(), p.lineCoverage(), p.codeLines(), p.errorLines(errlog.Logged, "hosts"), p.errorLines(errlog.Returned, "operations")) {
		lines += "\n" + line
	}
	return lines
}
