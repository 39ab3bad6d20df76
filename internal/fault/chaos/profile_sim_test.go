//go:build dst

package chaos_test

import (
	"io"
	"log"
	"math/bits"
	"net"
	"os"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/world"
)

// profileLogs has a row for each profile, with patterns for the log of a run on three stores.
var profileLogs = map[string]struct {
	some  string // at least one seed matches it
	none  string // no seed does
	broad string // some seeds do, but not the narrow ones
}{
	"fault-free":   {some: `a fault-free run`, none: `fault \d+:`},
	"mixed":        {some: `fault \d+: .* partitioned`, none: `its goroutine`},
	"crashes":      {some: `will crash once its goroutine at`, none: `lost power`},
	"power-losses": {some: `will lose power once its goroutine at`, broad: `will crash once`},
	"restarts":     {some: `SIGTERM while its goroutine at`, broad: `once its goroutine`},
	"slow-starts":  {some: `was paused .* its goroutine at`, broad: `once its goroutine`},
	"partitions":   {some: `fault \d+: .* partitioned`, broad: `its goroutine`},
	"connections":  {some: `was black-holed`, broad: `its goroutine`},
	"packets":      {some: `were duplicated`, broad: `its goroutine`},
	"disk-errors":  {some: `failed a call with ENOSPC`, none: `selected f\w+ disks\n(?s:.*)selected .*(crashes|restarts)`},
	"recovery":     {some: `a's disk failed a call.*\n(.*\n){0,9}.*a will crash now\n`, broad: `its goroutine`},
	"delays":       {some: `disk was slow`, broad: `its goroutine`},
	"pauses":       {some: `was paused .* its goroutine at`, none: `its goroutine(?s:.*)(chaos: selected|disk failed a call)`},
	"sequences":    {some: `selected shifting majorities`, none: `its goroutine`},
	"lines":        {some: `will crash once its goroutine at`, none: `selected only`},
	"few-outages":  {some: `fault 3:`, none: `fault 4:|'s disk`},
	"few-errors":   {some: `fault 3:`, none: `fault 4:|crashed`},
}

// store rewrites a file and exchanges messages with the host echo, until it is stopped.
func store() error {
	for _, network := range []string{"tcp", "udp"} {
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				ping(network)
			}
		}()
	}
	var writes atomic.Int64
	for {
		if err := os.WriteFile("/data", make([]byte, writes.Add(1)), 0o600); err != nil {
			log.Print(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// ping ignores errors, since only the faults matter.
func ping(network string) {
	const timeout = 200 * time.Millisecond
	c, err := (&net.Dialer{Timeout: timeout}).Dial(network, "echo.sim.internal:7")
	if err != nil {
		return
	}
	_ = c.SetDeadline(time.Now().Add(timeout))
	_, _ = c.Write([]byte("ping\n"))
	_, _ = c.Read(make([]byte, 8))
	_ = c.Close()
}

func echo() error {
	datagrams, err := net.ListenUDP("udp", &net.UDPAddr{Port: 7})
	if err != nil {
		return err
	}
	go func() { _, _ = io.Copy(io.Discard, datagrams) }()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{Port: 7})
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			_, _ = io.Copy(c, c)
			_ = c.Close()
		}()
	}
}

func threeStores(w *dst.World) {
	stores := []string{"a", "b", "c"}
	w.Host("echo", echo)
	for _, name := range stores {
		w.Host(name, store)
	}
	const until = time.Second
	time.Sleep(until / 4)
	w.Chaos(dst.Chaos{Hosts: stores, Down: len(stores), Until: until})
	time.Sleep(until)
}

// observe runs threeStores with a profile, or the seeds' own, and passes each run to finished.
func observe(t *testing.T, profile string, seeds int, finished func(*trial.Outcome)) {
	t.Helper()
	dst.Run(t, threeStores, dst.Seeds(seeds), func(o *world.Config) {
		o.Profile = profile
		o.Hooks = &trial.Hooks{Finished: finished}
	})
}

func TestNoKindStarves(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	var tallies trial.Tallies
	observe(t, "", 640, func(o *trial.Outcome) { tallies.Add(o.Seed(), o.Probes) })
	effects := report.EffectsOf(tallies)
	if want := bits.OnesCount32(uint32(dst.DefaultKinds &^ dst.Stalls)); len(effects.Kinds) != want {
		t.Errorf("expected %d kinds, found %v", want, effects.Kinds)
	}
	for _, k := range effects.Kinds {
		if 8*k.Seeds < k.Of {
			t.Errorf("%s took effect in only %d of %d seeds", k.Name, k.Seeds, k.Of)
		}
	}
	if starved := effects.Starved(); starved != "" {
		t.Errorf("the sweep would report as starved:%s", starved)
	}
}

func TestShortSweepHasEachProfile(t *testing.T) {
	seeds := map[string]int{}
	observe(t, "", 2*(len(profileLogs)-1), func(o *trial.Outcome) { seeds[o.Faults.Profile]++ })
	for name := range profileLogs {
		if n := seeds[name]; name != "fault-free" && (n < 1 || n > 2) {
			t.Errorf("%d seeds had the profile %s", n, name)
		}
	}
}

func TestDefaultSeedsHaveDifferentFaults(t *testing.T) {
	var got []string
	observe(t, "", 5, func(o *trial.Outcome) { got = append(got, o.Faults.Profile) })
	want := []string{"power-losses", "connections", "lines", "partitions", "recovery"}
	if !slices.Equal(got, want) {
		t.Errorf("got the profiles %q, want %q", got, want)
	}
}

func TestProfiles(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	if names := chaos.ProfileNames(); len(names) < len(profileLogs) {
		t.Errorf("expected a profile for each row of profileLogs, found only %q", names)
	}
	for _, name := range chaos.ProfileNames() {
		t.Run(name, func(t *testing.T) {
			want, ok := profileLogs[name]
			if !ok {
				t.Fatal("expected a row in profileLogs, found none")
			}
			var logs []string
			finished := func(o *trial.Outcome) {
				if o.Faults.Profile != name {
					t.Errorf("seed %d had the profile %q", o.Seed(), o.Faults.Profile)
				}
				logs = append(logs, o.Journal.Text())
			}
			observe(t, name, 20, finished)
			if countMatches(logs, want.some) == 0 {
				t.Errorf("no seed logged %#q", want.some)
			}
			if n := countMatches(logs, want.none); want.none != "" && n > 0 {
				t.Errorf("%d seeds logged %#q", n, want.none)
			}
			if n := countMatches(logs, want.broad); want.broad != "" && (n == 0 || n > len(logs)*3/4) {
				t.Errorf("%d of %d seeds logged %#q, want only the broad ones", n, len(logs), want.broad)
			}
		})
	}
}

func countMatches(logs []string, pattern string) (n int) {
	re := regexp.MustCompile(pattern)
	for _, text := range logs {
		if re.MatchString(text) {
			n++
		}
	}
	return n
}
