package sweep

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/probing"
)

// A tally is in how many seeds of a sweep a site was reached, and in how many it was true,
// fired, or was turned. That of the site "" counts seeds.
type tally struct {
	Site
	reached, good uint64
	at            int64 // where it is in the record
}

// probed adds to a sweep what one of its worlds came across.
func (r *record) probed(s *sweep, list []Reached) {
	if len(list) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, at := range list {
		r.count(s, at.Site, at.Good)
	}
}

func (r *record) count(s *sweep, at Site, good bool) {
	i := slices.IndexFunc(s.tallies, func(t *tally) bool { return t.Site == at })
	if i < 0 {
		i = len(s.tallies)
		s.tallies = append(s.tallies, &tally{Site: at})
		r.add("probe %s %d %d %s\n", s.test, s.call, at.Kind, strconv.Quote(at.Name))
		s.tallies[i].at = r.end
		r.add("%s", s.tallies[i].line())
	}
	t := s.tallies[i]
	t.reached++
	if good {
		t.good++
	}
	if r.f != nil {
		r.f.WriteAt([]byte(t.line()), t.at)
	}
}

func (t *tally) line() string { return fmt.Sprintf("tally %020d %020d\n", t.reached, t.good) }

// readProbe reads a line of a record that is about probes; at is where the next one begins.
func readProbe(list []*sweep, last **tally, line string, at int64) {
	word := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 5)
	switch {
	case word[0] == "probe" && len(word) == 5:
		for _, s := range list {
			if s.test == word[1] && strconv.Itoa(s.call) == word[2] {
				kind, _ := strconv.Atoi(word[3])
				name, _ := strconv.Unquote(word[4])
				*last = &tally{Site: Site{probing.Kind(kind), name}, at: at}
				s.tallies = append(s.tallies, *last)
			}
		}
	case word[0] == "tally" && len(word) == 3 && *last != nil:
		(*last).reached, _ = strconv.ParseUint(word[1], 10, 64)
		(*last).good, _ = strconv.ParseUint(word[2], 10, 64)
	}
}

// enoughSeeds is how many seeds must have run before it counts that a probe was never true.
const enoughSeeds = 100

// checkChaos reports a sweep in which World.Chaos never injected a fault. Single seeds may have none.
func (r *runner) checkChaos(t *testing.T, tl *tally) {
	t.Helper()
	if tl.good > 0 || r.c.Missed || t.Failed() {
		return
	}
	message := fmt.Sprintf("Chaos injected no fault in %s; it returns at once, so keep the workload running or call Faults.Wait (dst.AllowMissed accepts this)", plural(tl.reached, "seed"))
	if tl.reached >= enoughSeeds {
		t.Error(message)
	} else if tl.reached > 1 {
		r.notice(t, message)
	}
}

// tellProbes ends a sweep with what became of probes, and fails it if one that should be
// true sometimes never was.
func (r *runner) tellProbes(t *testing.T) {
	t.Helper()
	var seeds uint64
	var tallies []*tally
	antithesis := false
	for _, tl := range r.sweep.tallies {
		switch tl.Kind {
		case 0:
			seeds = tl.reached
		case probing.Antithesis:
			antithesis = true
		case probing.Warning:
			r.notice(t, fmt.Sprintf("in %s, %s", plural(tl.reached, "seed"), tl.Name))
		case probing.Chaos:
			r.checkChaos(t, tl)
		default:
			tallies = append(tallies, tl)
		}
	}
	if seeds == 0 || !probing.Linked && !antithesis {
		return
	}
	enough := seeds >= enoughSeeds
	required := map[Site]bool{}
	if enough || testing.Verbose() {
		source := sitesInSource()
		if source.problem != "" && !r.c.Missed {
			r.notice(t, "cannot check for probes that were never reached: "+source.problem)
		}
		stack := make([]uintptr, 64)
		for _, s := range source.sitesOf(stack[:runtime.Callers(1, stack)]) {
			if s.antithesis && !antithesis {
				continue
			}
			required[s.Site] = required[s.Site] || s.required
			if !slices.ContainsFunc(tallies, func(tl *tally) bool { return tl.Site == s.Site }) {
				tallies = append(tallies, &tally{Site: s.Site})
			}
		}
	}
	if len(tallies) == 0 {
		return
	}
	slices.SortFunc(tallies, func(a, b *tally) int { return a.Compare(b.Site) })
	var b, missed strings.Builder
	fmt.Fprintf(&b, "probes in %d seeds:\n  reached      true  (a Buggify: fired; a Knob: turned)\n", seeds)
	for _, tl := range tallies {
		fmt.Fprintf(&b, "%9d %9d  %-11v %s\n", tl.reached, tl.good, tl.Kind, tl.Name)
		if (tl.Kind == probing.Sometimes || tl.Kind == probing.Reached) && tl.good == 0 || required[tl.Site] && tl.reached == 0 {
			why := "never reached"
			if tl.reached > 0 {
				why = fmt.Sprintf("reached under %d, always false", tl.reached)
			}
			fmt.Fprintf(&missed, "\n    %v %q: %s", tl.Kind, tl.Name, why)
		}
	}
	if missed.Len() > 0 && !enough {
		fmt.Fprintf(&b, "a Sometimes that was never true fails sweeps of %d seeds and more\n", enoughSeeds)
	}
	t.Log(strings.TrimSuffix(b.String(), "\n"))
	if missed.Len() > 0 && enough && !r.c.Missed {
		t.Errorf("under none of %d seeds this was true:%s\nLet the test do more (faults, load, time) until it is, or say dst.AllowMissed() if other tests are for that", seeds, missed.String())
	}
}
