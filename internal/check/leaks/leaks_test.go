package leaks

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/kernel/descriptor"
)

func class(host string, kind Kind, function string) Class {
	return Class{Process{Host: host}, Site{Kind: kind, Created: event.Frame{Function: function}}}
}

func TestSuspects(t *testing.T) {
	const serve = "example.com/m.serve"
	leader, follower := class("a", Goroutine, serve), class("b", Goroutine, serve)
	early, listener := class("a", Socket, ""), class("a", Socket, serve)
	dialed, accepted, reader := class("a", Dialed, serve), class("b", Accepted, serve), class("a", Goroutine, "net/http.dialConn")
	allowed := dialed
	allowed.Allowed = true
	for name, c := range map[string]struct {
		quiet, now Levels
		want       []Class
	}{
		"one more":           {Levels{leader: 2}, Levels{leader: 3}, []Class{leader}},
		"swapped roles":      {Levels{leader: 2}, Levels{follower: 2}, nil},
		"reopened":           {Levels{early: 1}, Levels{listener: 1}, nil},
		"opened once more":   {Levels{early: 1}, Levels{early: 1, listener: 1}, []Class{listener}},
		"companions":         {nil, Levels{dialed: 1, accepted: 1, reader: 1, leader: 1}, []Class{dialed, leader}},
		"allowed companions": {nil, Levels{allowed: 1, accepted: 1, reader: 1}, nil},
		"no companions":      {nil, Levels{accepted: 1, reader: 1}, []Class{reader, accepted}},
	} {
		var b Baseline
		b.Add(c.quiet)
		if got := b.Suspects(c.now); !slices.Equal(got, c.want) {
			t.Errorf("%s: got the suspects %v, want %v", name, got, c.want)
		}
	}
}

func TestTrend(t *testing.T) {
	for name, c := range map[string]struct {
		level       func(n int) int
		calls       int // of one repetition
		want        Course
		repetitions int
	}{
		"full pool":         {func(int) int { return 16 }, 360, LevelsOff, 1},
		"large pool":        {func(n int) int { return min(360*n, 2000) }, 360, LevelsOff, 8},
		"ever slower":       {func(n int) int { return 1024 - 1024>>n }, 360, LevelsOff, 13},
		"slowly slower":     {func(n int) int { return int(100 * (1 - math.Pow(0.9, float64(n)))) }, 360, LevelsOff, 33},
		"still filling":     {func(n int) int { return int(1000 * (1 - math.Pow(0.95, float64(n)))) }, 360, LevelsOff, 94},
		"pool, then leak":   {func(n int) int { return min(50*n, 50) + 10*n }, 360, KeepsGrowing, 9},
		"leak under a pool": {func(n int) int { return min(200*n, 1000) + n }, 360, KeepsGrowing, 32},
		"oscillating":       {func(n int) int { return n % 2 * 5 }, 360, LevelsOff, 3},
		"leak":              {func(n int) int { return n }, 360, KeepsGrowing, 8},
		"leak with pauses":  {func(n int) int { return (n + 1) / 2 }, 360, KeepsGrowing, 15},
		"leak of few calls": {func(n int) int { return n }, 10, KeepsGrowing, 32},
		"larger than pools": {func(n int) int { return 1500 * n }, 360, KeepsGrowing, 2},
	} {
		trend, got := Trend{c.level(0)}, Undecided
		for n := 1; got == Undecided && n < 100; n++ {
			trend = append(trend, c.level(n))
			got = trend.Judge(n * c.calls)
		}
		if got != c.want || len(trend)-1 != c.repetitions {
			t.Errorf("%s: got course %d for %v, want %d after %d repetitions", name, got, trend, c.want, c.repetitions)
		}
	}
}

// Real trends are noisy, and the verdicts must hold for most of them.
func TestRandomTrends(t *testing.T) {
	const runs = 400
	random := rand.New(rand.NewPCG(1, 2))
	// Each repetition looks up random keys in a cache, and each of 100 operations may leak.
	courses := func(keys, lookups int, leak float64) map[Course]int {
		count := map[Course]int{}
		for range runs {
			cached := map[int]bool{}
			leaked := 0
			trend := Trend{0}
			course := Undecided
			for course == Undecided {
				for range lookups {
					cached[random.IntN(keys)] = true
				}
				for range 100 {
					if random.Float64() < leak {
						leaked++
					}
				}
				trend = append(trend, len(cached)+leaked)
				course = trend.Judge(360 * (len(trend) - 1))
			}
			count[course]++
		}
		return count
	}
	for _, c := range []struct{ keys, lookups int }{{10, 5}, {20, 10}, {100, 40}, {1000, 120}, {1000, 360}} {
		if n := courses(c.keys, c.lookups, 0)[KeepsGrowing]; n > runs/200 {
			t.Errorf("%+v: %d of %d caches count as leaks", c, n, runs)
		}
		if n := courses(c.keys, c.lookups, 0.2)[LevelsOff]; n > 0 {
			t.Errorf("%+v: %d of %d leaks beside a cache pass", c, n, runs)
		}
	}
}

func TestExhausts(t *testing.T) {
	if once, twice := (Trend{1, 5, 5}).Exhausts(), (Trend{1, 5, 9}).Exhausts(); once || !twice {
		t.Errorf("got %v after one growth and %v after two, want false and true", once, twice)
	}
}

func TestProofs(t *testing.T) {
	for name, c := range map[string]struct {
		Resource
		want bool
	}{
		"unreferenced":   {Resource{Descriptor: &inventory.Descriptor{Open: descriptor.Open{Collected: true}}}, true},
		"referenced":     {Resource{Descriptor: &inventory.Descriptor{}}, false},
		"unwakeable":     {Resource{Goroutine: &inventory.Goroutine{State: "chan send", Lost: true}}, true},
		"wakeable":       {Resource{Goroutine: &inventory.Goroutine{State: "chan send"}}, false},
		"empty select":   {Resource{Goroutine: &inventory.Goroutine{State: "select (no cases)", Lost: true}}, false},
		"locked out":     {Resource{Goroutine: &inventory.Goroutine{State: "sync.Mutex.Lock"}}, true},
		"contended lock": {Resource{Goroutine: &inventory.Goroutine{State: "sync.Mutex.Lock", Since: time.Hour}}, false},
	} {
		if got := slices.ContainsFunc(Proofs, func(p Proof) bool { return p.Holds(&c.Resource, time.Minute) }); got != c.want {
			t.Errorf("%s: got a proof: %v, want %v", name, got, c.want)
		}
	}
}

func TestNames(t *testing.T) {
	f := event.Frame{Function: "example.com/broker/v2.(*Broker[...]).newTopic.func1"}
	for name, want := range map[string]bool{
		"broker.(*Broker).newTopic": true, "example.com/broker/v2.(*Broker).newTopic": true,
		"broker.(*Broker).newTopic.func1": true, "broker.(*Broker).new": false, "other.(*Broker).newTopic": false,
	} {
		if got := names([]string{name}, f); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
