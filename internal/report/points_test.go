package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/fault/point"
)

func tally(host string, op point.Op, subject string, hits ...point.Kind) point.Tally {
	t := point.Tally{Name: point.Name{Host: host, Op: op, Subject: subject}, Visits: 2, Hits: map[point.Kind]uint64{}}
	for _, kind := range hits {
		t.Hits[kind]++
	}
	return t
}

// merged merges points in order. Each passes through JSON, as those of a worker or a shard do.
func merged(t *testing.T, parts ...*Points) *Points {
	t.Helper()
	sum := new(Points)
	for _, part := range parts {
		var decoded Points
		data, err := json.Marshal(part)
		if err := errors.Join(err, json.Unmarshal(data, &decoded), sum.Merge(&decoded)); err != nil {
			t.Fatal(err)
		}
	}
	return sum
}

// word returns a different word for each number.
func word(n int) string { return fmt.Sprintf("%c%c%c", 'a'+n/676%26, 'a'+n/26%26, 'a'+n%26) }

func TestPointsAddUp(t *testing.T) {
	first, second := tally("kv", point.Sync, "/\xff\n", point.Crash), tally("kv", point.Sync, "/\xff\n", point.Crash, point.Fail)
	first.Lines, second.Lines = []string{"e.go:1", "b.go:1", "d.go:1"}, []string{"b.go:1", "c.go:1", "a.go:1"}
	read := tally("api", point.Read, "/x")
	got := merged(t, PointsOf(9, []point.Tally{first, read}), PointsOf(1, nil), PointsOf(2, []point.Tally{second}))
	want := &Points{Seeds: [][2]uint64{{1, 2}, {9, 9}}, List: []Point{
		{Name: read.Name, Seeds: 1, Visits: 2},
		{
			Name: point.Name{Host: "kv", Op: point.Sync, Subject: `/\xff\n`}, Seeds: 2, Visits: 4,
			Lines: []string{"a.go:1", "b.go:1", "c.go:1", "d.go:1"}, Hits: map[point.Kind]uint64{point.Crash: 2, point.Fail: 1},
		},
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	if err := got.Merge(PointsOf(2, []point.Tally{read})); !errors.Is(err, ErrCountedTwice) || !reflect.DeepEqual(got, want) {
		t.Errorf("merging seed 2 again gave %v and %+v", err, got)
	}
	last := PointsOf(math.MaxUint64, nil)
	if err := merged(t, last).Merge(last); !errors.Is(err, ErrCountedTwice) {
		t.Errorf("merging the last seed again gave %v", err)
	}
}

func TestPointsFold(t *testing.T) {
	var runs []*Points
	for i := range 2 * maxWords {
		table := tally("api", point.Send, "SELECT "+word(i))
		table.Fixed = true
		runs = append(runs, PointsOf(uint64(i), []point.Tally{
			table, tally("api", point.Send, "PUT /"+word(i)), tally("api", point.Send, "PUT /*"),
			tally("api", point.Send, "PUT /"+word(i)+point.Continued), tally("api", point.Send, "GET /health"),
			tally("kv", point.Write, "/users/"+word(i)+"/mail"), tally("kv", point.Write, "/users/"+word(i)+"/name"),
			tally("kv", point.Write, "/data/*"), tally("kv", point.Write, "/data/LOCK"), tally("kv", point.Sync, "/users/root/mail"),
		}))
	}
	var got []string
	all := merged(t, runs...).List
	for _, p := range all {
		if !p.Fixed {
			got = append(got, fmt.Sprint(p.Name, " ", p.Visits))
		}
	}
	want := []string{
		"api sends GET /health 128", "api sends PUT /{any} 256", "api sends PUT /{any} (continued) 128",
		"kv writes /data/* 128", "kv writes /data/LOCK 128", "kv syncs /users/root/mail 128",
		"kv writes /users/{any}/mail 128", "kv writes /users/{any}/name 128",
	}
	if fixed := len(all) - len(got); !slices.Equal(got, want) || fixed != 2*maxWords {
		t.Errorf("got %d fixed points and %q\nwant %d and %q", fixed, got, 2*maxWords, want)
	}
}

// Once a run has replaced a word with "*", its other names for that word are variable too.
func TestPointsFoldWhatRunFolded(t *testing.T) {
	var tallies []point.Tally
	for i := range point.MaxSiblings {
		tallies = append(tallies, tally("api", point.Send, "PUT /"+word(i)))
	}
	few := PointsOf(1, []point.Tally{tally("api", point.Send, "PUT /apple")})
	if got := merged(t, few, PointsOf(2, tallies)); len(got.List) != point.MaxSiblings+1 {
		t.Errorf("without a star, got %s", got.Line())
	}
	got := merged(t, few, PointsOf(2, append(tallies, tally("api", point.Send, "PUT /*", point.Reset))))
	if len(got.List) != 1 || got.List[0].Subject != "PUT /{any}" || got.List[0].Seeds != 2 {
		t.Errorf("got %+v, want one point that both seeds reached", got.List)
	}
}

// randomRuns returns runs whose names draw each word from a vocabulary of the size for its level.
func randomRuns(r *rand.Rand, seeds, tallies int, sizes []int) (runs []*Points) {
	for seed := range seeds {
		var all []point.Tally
		for range tallies {
			subject := word(r.IntN(sizes[2]))
			for _, size := range sizes[3 : len(sizes)-r.IntN(2)] {
				subject += "/" + strings.Replace(word(r.IntN(size)), word(11), "*", 1)
			}
			one := tally(word(r.IntN(sizes[0])), point.Send, subject+[]string{"", "/", point.Continued}[r.IntN(3)], point.Reset)
			one.Peer, one.Lines = word(r.IntN(sizes[1])), []string{word(r.IntN(99))}
			all = append(all, one)
		}
		runs = append(runs, PointsOf(uint64(seed), all))
	}
	return runs
}

func TestPointsDoNotDependOnOrder(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		sizes := []int{1 + r.IntN(2)}
		for range 4 + r.IntN(3) {
			sizes = append(sizes, []int{1, 1, 2, 5, 12, maxWords, maxWords + 2, 5000}[r.IntN(8)])
		}
		runs := randomRuns(r, 24, 20, sizes)
		want := merged(t, runs...)
		r.Shuffle(len(runs), func(i, j int) { runs[i], runs[j] = runs[j], runs[i] })
		if got := merged(t, merged(t, runs[:3]...), merged(t, runs[3:14]...), merged(t, runs[14:]...)); !reflect.DeepEqual(got, want) {
			t.Errorf("vocabularies of %v words give %d points in order, and %d different ones in shards", sizes, len(want.List), len(got.List))
		}
	}
}

// A level that is folded for lack of room must also be folded if the level above it folds first.
func TestFoldingLeavesNoMoreRoom(t *testing.T) {
	var deep, wide []point.Tally
	for i := range 20 {
		for _, format := range []string{"/%s/x/x", "/x/%s/x", "/x/x/%s"} {
			deep = append(deep, tally("kv", point.Write, fmt.Sprintf(format, word(i))))
		}
		wide = append(wide, tally("kv", point.Write, "/"+word(100+i)), tally("kv", point.Write, "/"+word(200+i)))
	}
	want := PointsOf(1, slices.Concat(deep, wide)).Line()
	if got := merged(t, PointsOf(1, deep), &Points{List: PointsOf(1, wide).List}).Line(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestPointsAreBounded(t *testing.T) {
	// In the second case, no prefix has many words, but they multiply.
	for _, sizes := range [][]int{{9000, 9000, 9000, 9000, 9000}, {1, 1, 1, 20, 20, 20, 20, 20}} {
		all := merged(t, randomRuns(rand.New(rand.NewPCG(1, 0)), 10, 1000, sizes)...)
		var visits uint64
		for _, p := range all.List {
			visits += p.Visits
		}
		if len(all.List) > 2*maxNames || visits != 20_000 {
			t.Errorf("vocabularies of %v words give %d points with %d visits", sizes, len(all.List), visits)
		}
	}
}

func TestPointsLine(t *testing.T) {
	hit := tally("api", point.Write, "/log", point.Crash)
	for want, tallies := range map[string][]point.Tally{
		"no fault points in 1 seed; they are counted only after World.Chaos or World.At": nil,
		"1 fault point on 1 host in 1 seed; faults hit every point that was reached":     {hit},
		"2 fault points on 1 host in 1 seed; no fault hit 1: api reads /log":             {hit, tally("api", point.Read, "/log")},
		"3 fault points on 2 hosts in 1 seed; no fault hit 2: api syncs /log and admin sends PING": {
			hit, tally("admin", point.Send, "PING"), tally("api", point.Sync, "/log"),
		},
		"6 fault points on 2 hosts in 1 seed; no fault hit 5: kv syncs /state, kv sends PING, api reads /a and 2 more": {
			hit, tally("api", point.Read, "/a"), tally("api", point.Read, "/b"), tally("kv", point.Read, "/c"), tally("kv", point.Sync, "/state"), tally("kv", point.Send, "PING"),
		},
	} {
		if got := PointsOf(1, tallies).Line(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
