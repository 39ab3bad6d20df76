//go:build dst

package sweeps

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// withOrWithoutCrash has one message for a crash, and for one value of a setting.
func withOrWithoutCrash(w *dst.World) {
	isBroken := w.Rand().IntN(4) == 3
	crashed := w.Seed()%2 == 0 && withFaults(w, idle, dst.Crashes).Count(dst.Crashes) > 0
	if crashed || isBroken {
		w.Fatalf("an entry is missing")
	}
}

// A journal has two locks, one of which a crash of its peer makes it take twice.
type journal struct{ head, tail sync.Mutex }

func (j *journal) lockHead() { j.head.Lock() }

func (j *journal) lockTail() { j.tail.Lock() }

// deadlocks has a deadlock that either of two checks finds. The second lock may have one of its own.
func deadlocks(w *dst.World, separate bool) {
	j := new(journal)
	faults := withFaults(w, idle, dst.Crashes|dst.Pauses)
	if faults.Count(dst.Crashes|dst.Pauses) == 0 {
		return
	}
	lock := j.lockHead
	if separate && w.Seed()%2 == 0 {
		lock = j.lockTail
	}
	go func() {
		lock()
		lock()
	}()
	time.Sleep(time.Second)
	if w.Seed()%2 == 0 {
		w.Within("read", time.Second, lock)
		return
	}
	w.Within("write", time.Second, func() { writeTo(j) })
}

func writeTo(j *journal) {
	j.head.Lock()
}

// retries sends two requests again until each has a response. Some of them must not be repeated.
func retries(w *dst.World, unsafe ...string) {
	var seen sync.Map
	w.Host("shop")
	w.Host("payments", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { //nolint:gosec // a test
			if _, again := seen.LoadOrStore(r.URL.String(), true); again && slices.Contains(unsafe, r.URL.Path) {
				w.Fatalf("an order was processed twice")
			}
			time.Sleep(200 * time.Millisecond)
		}))
	})
	path, kinds := "/charge", dst.Partitions
	if w.Seed()%2 == 0 {
		path, kinds = unsafe[len(unsafe)-1], dst.Crashes
	}
	w.Chaos(dst.Chaos{Hosts: []string{"payments"}, Kinds: kinds, Until: 5 * time.Second})
	w.Host("shop").Do(func() {
		client := http.Client{Timeout: 300 * time.Millisecond}
		for order := 0; order < 20; time.Sleep(100 * time.Millisecond) {
			if response, err := client.PostForm(fmt.Sprint("http://payments", path, "?", order), nil); err == nil { //nolint:noctx // it has a timeout
				_ = response.Body.Close()
				order++
			}
		}
	})
}

// recordReadings relies on two random times being in different seconds, as they are in all but one of 30
// million seeds.
func recordReadings(w *dst.World) {
	const year = int64(365 * 24 * time.Hour)
	readings := map[int64]int{}
	record := func(at time.Time, value int) {
		if os.Getenv("FIXED") == "" {
			value %= 128
		}
		readings[at.Unix()] = value
	}
	first := time.Unix(0, w.Rand().Int64N(year))
	second := time.Unix(0, w.Rand().Int64N(year))
	value := w.Rand().IntN(300)
	record(first, value)
	record(second, value+1)
	if got := readings[first.Unix()]; got != value {
		w.Failf("the first reading is %d, want %d", got, value)
	}
}

func init() {
	child.Tests["one unsafe retry"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { retries(w, "/charge") }, dst.Seeds(20))
	}
	child.Tests["two unsafe retries"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { retries(w, "/charge", "/refund") }, dst.Seeds(20))
	}
	child.Tests["with or without a crash"] = func(t *testing.T) { dst.Run(t, withOrWithoutCrash, dst.Seeds(40)) }
	child.Tests["crash behind an input"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			isBroken := w.Rand().IntN(4) == 3
			if w.Seed()%4 == 0 { // these seeds cost more, so they are not diagnosed first
				isBroken = withFaults(w, appender(nil), dst.Crashes).Count(dst.Crashes) > 0
			}
			if isBroken {
				w.Fatalf("an entry is missing")
			}
		}, dst.Seeds(8))
	}
	child.Tests["one deadlock"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { deadlocks(w, false) }, dst.Seeds(8))
	}
	child.Tests["two deadlocks"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { deadlocks(w, true) }, dst.Seeds(8))
	}
	child.Tests["readings"] = func(t *testing.T) { dst.Run(t, recordReadings) }
	// A release wrote testdata/v13 from this test, so its draws must not change.
	child.Tests["large input"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if os.Getenv("EDITED") != "" {
				w.Rand().IntN(2)
			}
			if size := w.Rand().IntN(1000); size >= 500 && os.Getenv("FIXED") == "" {
				w.Failf("%d bytes are truncated", size)
			}
		})
	}
}

func TestFaultIsNotAvoidedIfSeedFailsWithoutIt(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "with or without a crash", nil, diagnosed)
	r.Has(t, "It fails because", "fails with the same message without faults").HasNot(t, "-dst.avoid")
}

func TestInputDoesNotHideBugThatNeedsFault(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "crash behind an input", nil, diagnosed).Has(t, "requires crash", "requires no fault")
	rowsOf(t, r, 2)
}

func TestDeadlockHasOneRow(t *testing.T) {
	t.Parallel()
	rowsOf(t, child.RunIn(t, t.TempDir(), "one deadlock", nil, diagnosed).Has(t), 1)
	rowsOf(t, child.RunIn(t, t.TempDir(), "two deadlocks", nil, diagnosed).Has(t), 2)
}

func TestFaultsOfOneRequestShareRow(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "one unsafe retry", nil, diagnosed).Has(t, ", or ").HasNot(t, "without faults")
	rowsOf(t, r, 1)
	rowsOf(t, child.RunIn(t, t.TempDir(), "two unsafe retries", nil, diagnosed).Has(t), 2)
}

func TestSavedFailurePassesCorrectCode(t *testing.T) {
	t.Parallel()
	p := newProject(t, "readings")
	p.run().Has(t, "saved seed")
	p.run("-dst.seeds=kept").Has(t, "the first reading is")
	p.run("FIXED=1").Passes(t).HasNot(t, "out of date")
}

const savedInput = "testdata/dst/TestChild/1"

func TestEditedInputs(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		" gives 1000 of 1000":               "expected a choice below 1000, found 1000",
		" gives many of 1000":               `expected "draw KEY gives N of N"`,
		" gives 500 of 1000\ngeneration 11": "500 bytes",
	} {
		p := releasedProject(t, "large input", "v13")
		p.write(savedInput, strings.Replace(p.read(savedInput), " gives 500 of 1000", line, 1))
		p.run("-dst.seeds=kept", "-dst.shrink=0").Has(t, want)
	}
}

func TestSavedInputIsSoughtAfterAnEdit(t *testing.T) {
	t.Parallel()
	p := releasedProject(t, "large input", "v13")
	p.run("EDITED=1", "FIXED=1", "-dst.seeds=kept").Says(t, "the test no longer draws the inputs")
	p.run("EDITED=1", "-dst.seeds=kept").Has(t, "bytes are truncated")
}
