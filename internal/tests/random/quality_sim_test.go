//go:build dst

package random

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	oldrand "math/rand"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simrand"
)

const (
	symbols = 8    // the values of one draw
	triples = 3000 // in a sample

	// maxDeviation is exceeded by about one sample in a million from a perfect generator.
	maxDeviation = 5.5
)

// deviation returns by how many standard deviations the chi-square statistic of a sample's triples
// differs from its mean for independent, uniform symbols.
func deviation(sample []uint64) float64 {
	var counts [symbols * symbols * symbols]float64
	for i := 0; i+2 < len(sample); i += 3 {
		counts[(sample[i]*symbols+sample[i+1])*symbols+sample[i+2]]++
	}
	expected := float64(len(sample)/3) / float64(len(counts))
	chiSquare := 0.0
	for _, n := range counts {
		chiSquare += (n - expected) * (n - expected) / expected
	}
	freedom := float64(len(counts) - 1)
	return math.Abs(chiSquare-freedom) / math.Sqrt(2*freedom)
}

// A source draws symbols.
type source struct {
	name string
	draw func() uint64
}

// bitsOf returns the sources for the highest, some middle and the lowest bits of a generator.
func bitsOf(name string, generator func() uint64) []source {
	return []source{
		{name + "/high", func() uint64 { return generator() >> 61 }},
		{name + "/middle", func() uint64 { return generator() >> 30 % symbols }},
		{name + "/low", func() uint64 { return generator() % symbols }},
	}
}

func cryptoUint64() uint64 {
	var b [8]byte
	_, _ = cryptorand.Read(b[:]) // it never fails
	return binary.LittleEndian.Uint64(b[:])
}

func selectCase() uint64 {
	ready := make(chan struct{})
	close(ready)
	select {
	case <-ready:
		return 0
	case <-ready:
		return 1
	case <-ready:
		return 2
	case <-ready:
		return 3
	case <-ready:
		return 4
	case <-ready:
		return 5
	case <-ready:
		return 6
	case <-ready:
		return 7
	}
}

// firstKey returns a source of the first key in a map of some size.
func firstKey(size uint64) func() uint64 {
	m := map[uint64]bool{}
	for key := range size {
		m[key] = true
	}
	return func() uint64 {
		for key := range m {
			return key % symbols
		}
		return 0
	}
}

// sourcesOf returns all sources of a world.
func sourcesOf(w *dst.World) (all []source) {
	// Chaos, links and disks draw each decision by its subject and number.
	var decisions uint64
	decide := func() uint64 {
		sched.Enter()
		defer sched.Leave()
		decisions++
		return sched.Current().Stream("link").On(sched.ChooseOperation, sched.Thing("a>b"), decisions).Uint64()
	}
	all = append(all, bitsOf("math/rand", oldrand.Uint64)...)
	all = append(all, bitsOf("math/rand/v2", rand.Uint64)...)
	all = append(all, bitsOf("crypto/rand", cryptoUint64)...)
	all = append(all, bitsOf("simrand", simrand.Uint64)...)
	all = append(all, bitsOf("World.Rand", w.Rand().Uint64)...)
	all = append(all, bitsOf("World.Stream", w.Stream("s").Uint64)...)
	all = append(all, bitsOf("decision", decide)...)
	return append(all, source{"select", selectCase}, source{"small map", firstKey(8)}, source{"large map", firstKey(16)})
}

// samples holds the symbols of each source.
type samples map[string][]uint64

func (s samples) add(from source) { s[from.name] = append(s[from.name], from.draw()) }

func (s samples) addEach(sources []source) {
	for _, from := range sources {
		s.add(from)
	}
}

func run(t *testing.T, seed uint64, body func(*dst.World)) {
	t.Helper()
	if err := bench.Run(body, seed, "uniform"); err != nil {
		t.Fatal(err)
	}
}

func (s samples) check(t *testing.T) {
	t.Helper()
	if len(s) == 0 {
		t.Fatal("no samples")
	}
	for name, sample := range s {
		if d := deviation(sample); d > maxDeviation || len(sample) < 3*triples {
			t.Errorf("%s: %d draws are %.1f standard deviations from chance", name, len(sample), d)
		}
	}
}

func TestStandardGeneratorPasses(t *testing.T) {
	s := samples{}
	for _, from := range bitsOf("ChaCha8", rand.NewChaCha8([32]byte{1}).Uint64) {
		for range 3 * triples {
			s.add(from)
		}
	}
	s.check(t)
}

// consecutive fills s from one goroutine, without a scheduling point between the draws of a source.
func (s samples) consecutive(w *dst.World) {
	w.Host("a").Do(func() {
		for _, from := range sourcesOf(w) {
			for range 3 * triples {
				s.add(from)
			}
		}
	})
}

func TestWithinGoroutine(t *testing.T) {
	for seed := range uint64(3) {
		s := samples{}
		run(t, seed+1, s.consecutive)
		s.check(t)
	}
}

// The mixer of wyrand needs inputs that are far apart. Those of a counter give correlated results.
func TestCorrelatedGeneratorFails(t *testing.T) {
	counter := uint64(0x9e3779b900000000)
	high := bitsOf("counter", func() uint64 {
		counter++
		hi, lo := bits.Mul64(counter, counter^0xe7037ed1a0b428db)
		return hi ^ lo
	})[0]
	s := samples{}
	for range 3 * triples {
		s.add(high)
	}
	if d := deviation(s[high.name]); d <= maxDeviation {
		t.Errorf("the correlated formula passes with %.1f standard deviations", d)
	}
}

func TestAcrossPlaces(t *testing.T) {
	for name, each := range map[string]func(w *dst.World, draw func()){
		"scheduling points": func(_ *dst.World, draw func()) {
			for range 3 * triples {
				time.Sleep(time.Millisecond)
				draw()
			}
		},
		"goroutines": func(_ *dst.World, draw func()) {
			for range 3 * triples {
				var drawing sync.WaitGroup
				drawing.Go(draw)
				drawing.Wait()
			}
		},
		"operations": func(w *dst.World, draw func()) { w.Repeat(3*triples, func(int) { draw() }) },
	} {
		t.Run(name, func(t *testing.T) {
			s := samples{}
			run(t, 1, func(w *dst.World) {
				w.Host("a").Do(func() {
					sources := sourcesOf(w)
					each(w, func() { s.addEach(sources) })
				})
			})
			s.check(t)
		})
	}
}

func TestAcrossHostsAndSeeds(t *testing.T) {
	acrossHosts := samples{}
	for seed := range uint64(triples) {
		run(t, seed+1, func(w *dst.World) {
			sources := sourcesOf(w)
			for i := range 3 {
				w.Host(fmt.Sprint("h", i)).Do(func() { acrossHosts.addEach(sources) })
			}
		})
	}
	acrossHosts.check(t)

	acrossSeeds := samples{}
	for name, sample := range acrossHosts {
		for host := range 3 {
			for i := host; i < len(sample); i += 3 {
				acrossSeeds[name] = append(acrossSeeds[name], sample[i])
			}
		}
	}
	acrossSeeds.check(t)
}

// With 32 bits for the place of an operation's numbers, some of these would overlap.
func TestOperationsShareNoNumbers(t *testing.T) {
	run(t, 1, func(w *dst.World) {
		seen := map[uint64]bool{}
		w.Repeat(50_000, func(op int) {
			for range 10 {
				n := w.Rand().Uint64()
				if seen[n] {
					w.Fatalf("operation %d repeats the number %#x", op, n)
				}
				seen[n] = true
			}
		})
	})
}
