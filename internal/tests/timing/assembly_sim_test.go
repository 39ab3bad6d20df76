//go:build dst

package timing

import (
	"errors"
	"log"
	"math/rand"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/testdata/mixer"
	"github.com/dstkit/dst/testdata/mixer/dispatch"
)

func mix(rounds int) { mixer.Mix(1, rounds) }

func TestWorkInAssemblyCanBeCalibrated(t *testing.T) {
	const limit = 1 << 24
	data := make([]byte, limit)
	kinds := []struct {
		name string
		work func(n int)
	}{
		{name: "one call", work: mix},
		{name: "workers", work: func(n int) { twice(func() { mix(n) }) }},
		{name: "a loop in the package", work: func(n int) { mixer.Params{Rounds: n / 16}.Derive() }},
		{name: "a loop in the caller", work: func(n int) { repeat(func() { mix(1024) })(n / 1024) }},
		{name: "code that the CPU selects", work: func(n int) { hide(dispatch.Portable(n)) }},
		{name: "a hash that the CPU selects", work: func(n int) { dispatch.Digest(data[:n]) }},
	}
	for _, kind := range kinds {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				if calibrate(limit, kind.work) == 0 {
					w.Failf("%s: %d units take less than %v", kind.name, limit, calibrationTarget)
				}
			})
		}, dst.Seeds(1), dst.Twice())
	}
}

func took(work func(n int), n int) time.Duration {
	start := time.Now()
	work(n)
	return time.Since(start)
}

func TestEachWayToCalibrateAssemblyEnds(t *testing.T) {
	const target, limit = 100 * time.Millisecond, 1 << 27
	growths := []struct {
		name string
		next func(n int, last time.Duration) int
	}{
		{name: "by half", next: func(n int, _ time.Duration) int { return n*3/2 + 1 }},
		{name: "tenfold", next: func(n int, _ time.Duration) int { return n * 10 }},
		{name: "by prediction", next: func(n int, last time.Duration) int {
			predicted := int(time.Duration(n) * target / last)
			return min(predicted*6/5, 100*n)
		}},
	}
	for _, growth := range growths {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				for n := 1; n <= limit; {
					best := min(took(mix, n), took(mix, n), took(mix, n))
					if best >= target {
						return
					}
					n = growth.next(n, best)
				}
				w.Failf("%s: %d rounds take less than %v", growth.name, limit, target)
			})
		}, dst.Seeds(1))
	}
}

var mixRoundsAtInit = calibrate(1<<24, mix)

func TestCalibrationOfAssemblyIsTheSameEverywhere(t *testing.T) {
	if mixRoundsAtInit == 0 {
		t.Fatal("the calibration failed during initialization")
	}
	rounds := func() int { return calibrate(1<<24, mix) }
	dst.Run(t, func(w *dst.World) {
		inBody := rounds()
		inOnce := sync.OnceValue(rounds)()
		if inBody != mixRoundsAtInit || inOnce != mixRoundsAtInit {
			w.Failf("got %d rounds in the body and %d in Once, want %d", inBody, inOnce, mixRoundsAtInit)
		}
	}, dst.Seeds(3))
}

func TestCalibratedAssemblyKeepsItsPrice(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		rounds := calibrate(1<<24, mix)
		time.Sleep(time.Second)
		if got := took(mix, 2*rounds); got < 2*calibrationTarget {
			w.Failf("twice the calibrated rounds took %v", got)
		}
	}, dst.Seeds(1))
}

func TestCalibrationInMillisecondsEnds(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		for rounds := 1000; rounds <= 1<<24; rounds *= 2 {
			ms := took(mix, rounds).Milliseconds()
			if ms >= 100 {
				return
			}
		}
		w.Failf("the calibration failed")
	}, dst.Seeds(1))
}

func TestFirstMeasurementOfPackageWithAssemblyCounts(t *testing.T) {
	data := make([]byte, 1<<22)
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			if got := took(func(n int) { mixer.Params{Rounds: n}.Derive() }, 100_000); got < 100*time.Microsecond {
				w.Failf("100,000 calls took %v", got)
			}
			if got := took(func(n int) { mixer.Last(data[:n]) }, len(data)); got < 100*time.Microsecond {
				w.Failf("a call with 4 MiB took %v", got)
			}
		})
	}, dst.Seeds(1))
}

func TestCodeThatTheCPUSelectsIsFree(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			if got := took(func(n int) { hide(dispatch.Portable(n)) }, 1<<22); got > 10*time.Microsecond {
				w.Failf("the portable code took %v", got)
			}
		})
	}, dst.Seeds(1))
}

// A program that times its calls for metrics must not become slow because of their arguments.
func TestTimedAssemblyIsNoCalibration(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	programs := []struct {
		name string
		run  func() time.Duration
	}{
		{name: "an offset", run: func() (total time.Duration) {
			for i := 0; i < 1000 && total < time.Minute; i++ {
				total += took(func(n int) { mixer.Mix(uint64(n), 1) }, i<<12)
			}
			return total
		}},
		{name: "random numbers", run: func() (total time.Duration) {
			for i := 0; i < 1000 && total < time.Minute; i++ {
				total += took(func(n int) { mixer.Mix(uint64(n), 1) }, rand.Intn(1<<32))
			}
			return total
		}},
		{name: "growing requests", run: func() (total time.Duration) {
			for size := 1; size <= 1<<22 && total < time.Minute; size *= 2 {
				time.Sleep(time.Millisecond)
				total += took(mix, size)
			}
			return total
		}},
		{name: "growing chunks", run: func() (total time.Duration) {
			for size := 1; size <= 1<<22; size *= 2 {
				total += took(mix, size)
			}
			return total
		}},
		{name: "growing chunks under a deadline", run: func() time.Duration {
			start := time.Now()
			for size := 1; size <= 1<<22 && time.Since(start) < time.Minute; size *= 2 {
				mix(size)
			}
			return time.Since(start)
		}},
		{name: "a log of slow chunks", run: func() (total time.Duration) {
			for size := 1; size <= 1<<22; size *= 2 {
				chunk := took(mix, size)
				if chunk > time.Second {
					log.Print("a slow chunk")
				}
				total += chunk
			}
			return total
		}},
		{name: "chunks that stop growing", run: func() (total time.Duration) {
			for i := 0; i < 1000 && total < time.Minute; i++ {
				total += took(mix, 1<<min(i, 13))
			}
			return total
		}},
	}
	for _, program := range programs {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				if got := program.run(); got > 100*time.Millisecond {
					w.Failf("%s: the calls took %v", program.name, got)
				}
			})
		}, dst.Seeds(10))
	}
}

func init() {
	child.Tests["hidden rounds"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Failf("chose %d rounds", calibrate(1<<10, func(int) { mix(1) }))
		}, dst.Seeds(1))
	}
	child.Tests["bug after a calibration"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { w.Failf("chose %d rounds", calibrate(1<<24, mix)) }, dst.Seeds(1))
	}
}

func TestFailureNamesCalibrationWithoutEstimate(t *testing.T) {
	const note = "a loop has timed assembly or C"
	child.Run(t, "hidden rounds").Has(t, "chose 0 rounds", note)
	child.Run(t, "bug after a calibration").Has(t, "chose ").HasNot(t, note)
}

func TestSpinNamesWorkWithoutEstimate(t *testing.T) {
	// One measurement shows no calibration, so it takes no time.
	extrapolate := func() { hide(dispatch.Portable(int(time.Hour / took(mix, 1000)))) }
	spinLater := func() {
		took(mix, 1000)
		time.Sleep(time.Second)
		for { //nolint:staticcheck // it is to spin
		}
	}
	const advice = "give it fixed parameters"
	if got := spinOf(t, extrapolate); !strings.Contains(got, advice) {
		t.Errorf("the error does not say %q:\n%s", advice, got)
	}
	if got := spinOf(t, spinLater); strings.Contains(got, advice) {
		t.Errorf("a loop of Go code is blamed on assembly:\n%s", got)
	}
}

func spinOf(t *testing.T, spin func()) string {
	w := sched.New(1)
	w.SpinLimit = 100 * time.Millisecond
	err := w.Run(func() {
		sched.Enter()
		process := w.NewMachine("busy").Boot()
		sched.Leave()
		process.Go(spin)
		for {
			time.Sleep(time.Hour)
		}
	})
	if _, ok := errors.AsType[*sched.SpinError](err); !ok {
		t.Fatalf("got %v, want a spin", err)
	}
	return err.Error()
}
