//go:build dst

package timing

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/aes"
	"crypto/pbkdf2"
	"crypto/sha256"
	"errors"
	"hash/crc32"
	"io"
	"math/big"
	"math/rand"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

const calibrationTarget = 2 * time.Millisecond

// calibrate doubles n until work(n) reaches the target. It returns 0 if that takes more than the
// limit, which is tens of milliseconds of real work.
func calibrate(limit int, work func(n int)) int {
	for n := limit / 1024; n <= limit; n *= 2 {
		start := time.Now()
		work(n)
		if time.Since(start) >= calibrationTarget {
			return n
		}
	}
	return 0
}

func repeat(f func()) func(int) {
	return func(n int) {
		for range n {
			f()
		}
	}
}

const mostRounds = 1 << 16

func deriveKey(rounds int) { _, _ = pbkdf2.Key(sha256.New, "password", []byte("salt"), rounds, 32) }

func TestEachKindOfWorkCanBeCalibrated(t *testing.T) {
	from, to := make([]byte, 1<<16), make([]byte, 1<<16)
	words := make([]uint64, 1<<13)
	cipher, _ := aes.NewCipher(from[:16])
	power := func(bits int) *big.Int { return new(big.Int).Lsh(big.NewInt(3), uint(bits)) }
	modulus := new(big.Int).Add(power(2048), big.NewInt(1))
	zero := func() {
		for i := range words {
			words[i] = 0
		}
	}
	cloneOfFrom := func() {
		clone := make([]byte, len(from))
		copy(clone, from)
		to = clone
	}
	copyInto := func(w io.Writer) func() {
		return func() { _, _ = io.Copy(w, bytes.NewReader(from)) }
	}
	text := string(from)
	kinds := []struct {
		name  string
		limit int
		work  func(n int)
	}{
		{name: "pbkdf2", limit: mostRounds, work: deriveKey},
		{name: "sha256", limit: 1 << 18, work: repeat(func() { sha256.Sum256(from[:32]) })},
		{name: "io.Copy", limit: 1 << 10, work: repeat(copyInto(io.MultiWriter(sha256.New())))},
		{name: "io.Writer", limit: 1 << 10, work: repeat(func() { _, _ = io.MultiWriter(sha256.New()).Write(from) })},
		{name: "io.WriteString", limit: 1 << 10, work: repeat(func() { _, _ = io.WriteString(sha256.New(), text) })},
		{name: "io.CopyN to gzip", limit: 1 << 21, work: func(n int) {
			_, _ = io.CopyN(gzip.NewWriter(io.Discard), rand.New(rand.NewSource(1)), int64(n))
		}},
		{name: "aes", limit: 1 << 19, work: repeat(func() { cipher.Encrypt(to[:16], from[:16]) })},
		{name: "crc32", limit: 1 << 12, work: repeat(func() { crc32.ChecksumIEEE(from) })},
		{name: "exponent", limit: 1 << 14, work: func(n int) { new(big.Int).Exp(big.NewInt(7), power(n), modulus) }},
		{name: "product", limit: 1 << 21, work: func(n int) {
			factor := new(big.Int).Rand(rand.New(rand.NewSource(1)), power(n))
			new(big.Int).Mul(factor, factor)
		}},
		{name: "regexp", limit: 1 << 17, work: func(n int) { regexp.MustCompile(strings.Repeat("a", n)) }},
		{name: "copy", limit: 1 << 12, work: repeat(func() { copy(to, from) })},
		{name: "make and copy", limit: 1 << 12, work: repeat(cloneOfFrom)},
		{name: "append", limit: 1 << 12, work: repeat(func() { to = append(to[:0], from...) })},
		{name: "clear", limit: 1 << 12, work: repeat(func() { clear(words) })},
		{name: "loop that clears", limit: 1 << 12, work: repeat(zero)},
		{name: "compare", limit: 1 << 12, work: repeat(func() { hide(bytes.Equal(to, from)) })},
	}
	for _, kind := range kinds {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				if calibrate(kind.limit, kind.work) == 0 {
					w.Failf("%s: %d units take less than %v", kind.name, kind.limit, calibrationTarget)
				}
			})
		}, dst.Seeds(1), dst.Twice())
	}
}

// The rounds are 0 if the clock does not advance during the initialization of packages.
var roundsAtInit = calibrate(mostRounds, deriveKey)

func TestCalibrationIsTheSameEverywhere(t *testing.T) {
	rounds := func() int { return calibrate(mostRounds, deriveKey) }
	places := map[string]func() int{
		"directly": rounds,
		"in Once":  func() int { return sync.OnceValue(rounds)() },
		"beside a ticker": func() int {
			done := make(chan bool)
			defer close(done)
			go func() {
				for ticks := time.Tick(200 * time.Microsecond); ; {
					select {
					case <-ticks:
					case <-done:
						return
					}
				}
			}()
			return rounds()
		},
		"in workers": func() int {
			return calibrate(mostRounds, func(n int) { twice(func() { deriveKey(n) }) })
		},
		"in a worker that closes a channel": func() int {
			return calibrate(mostRounds, func(n int) {
				done := make(chan bool)
				go func() {
					defer close(done)
					deriveKey(n)
				}()
				<-done
			})
		},
	}
	if roundsAtInit == 0 {
		t.Error("the calibration failed during initialization")
	}
	for name, place := range places {
		dst.Run(t, func(w *dst.World) {
			if got := place(); got != roundsAtInit {
				w.Failf("%s, in the body: got %d rounds, want %d", name, got, roundsAtInit)
			}
			w.Host("a").Do(func() {
				if got := place(); got != roundsAtInit {
					w.Failf("%s, on a host: got %d rounds, want %d", name, got, roundsAtInit)
				}
			})
		}, dst.Seeds(3))
	}
}

// Programs extrapolate from one short measurement.
func TestFirstMeasurementCounts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			start := time.Now()
			deriveKey(1000)
			if took := time.Since(start); took < 100*time.Microsecond || took > time.Millisecond {
				w.Failf("1000 rounds took %v", took)
			}
		})
	}, dst.Seeds(1))
}

func TestShortMeasurementsAddUpInBody(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var total time.Duration
		for range 100 {
			start := time.Now()
			deriveKey(100)
			total += time.Since(start)
		}
		if total < time.Millisecond {
			w.Failf("10,000 rounds took %v", total)
		}
	}, dst.Seeds(1))
}

// inPieces does the work in many short goroutines, as Argon2 does.
func inPieces(rounds int) {
	const piece = 64
	for range rounds / piece {
		twice(func() { deriveKey(piece) })
	}
}

var piecesAtInit = calibrate(mostRounds, inPieces)

func TestShortWorkersAddUp(t *testing.T) {
	if piecesAtInit == 0 {
		t.Error("the calibration failed during initialization")
	}
	dst.Run(t, func(w *dst.World) {
		if calibrate(mostRounds, inPieces) == 0 {
			w.Failf("the calibration failed in the body")
		}
		w.Host("a").Do(func() {
			if calibrate(mostRounds, inPieces) == 0 {
				w.Failf("the calibration failed on a host")
			}
		})
	}, dst.Seeds(3))
}

func TestUntimedWorkOfBodyIsFree(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		deriveKey(5000)
		start := time.Now()
		time.Sleep(time.Second)
		deriveKey(5000)
		if took := time.Since(start); took > time.Second+100*time.Microsecond || w.Elapsed() > took+100*time.Microsecond {
			w.Failf("a sleep of a second took %v, and the run %v", took, w.Elapsed())
		}
	}, dst.Seeds(1))
}

func TestCalibrationDoesNotFreezeOtherHosts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("busy").Go(func() {
			start := time.Now()
			deriveKey(40_000)
			hide(time.Since(start))
		})
		w.Host("idle").Do(func() {
			start := time.Now()
			time.Sleep(time.Millisecond)
			if took := time.Since(start); took > 3*time.Millisecond {
				w.Failf("a sleep of 1ms took %v", took)
			}
		})
	}, dst.Seeds(3))
}

func TestCopyToDiscardIsFree(t *testing.T) {
	data := make([]byte, 1<<24)
	dst.Run(t, func(w *dst.World) {
		start := time.Now()
		_, _ = io.Copy(io.Discard, bytes.NewReader(data))
		if took := time.Since(start); took > 100*time.Microsecond {
			w.Failf("the copy took %v", took)
		}
	}, dst.Seeds(1))
}

// A cancelable reads zeros until its context ends, or up to a limit.
type cancelable struct {
	ctx  context.Context
	left int
}

func (c *cancelable) Read(p []byte) (int, error) {
	c.left -= len(p)
	if c.left < 0 {
		return 0, io.EOF
	}
	return len(p), c.ctx.Err()
}

func TestDeadlineEndsCopyInMemory(t *testing.T) {
	const size = 32 << 20
	data := make([]byte, size)
	copies := []struct {
		name string
		run  func(ctx context.Context) error
	}{
		{name: "io.Copy", run: func(ctx context.Context) error {
			_, err := io.Copy(sha256.New(), &cancelable{ctx: ctx, left: size})
			return err
		}},
		{name: "a loop", run: func(ctx context.Context) error {
			for source := io.Reader(&cancelable{ctx: ctx, left: size}); ; {
				if _, err := source.Read(data[:1<<16]); err != nil {
					return err
				}
			}
		}},
		{name: "a loop on concrete types", run: func(ctx context.Context) error {
			for source := bytes.NewReader(data); source.Len() > 0; {
				_, _ = source.Read(data[:1<<16])
			}
			return ctx.Err()
		}},
		{name: "a select afterwards", run: func(ctx context.Context) error {
			sha256.Sum256(data)
			select {
			case <-ctx.Done():
				return ctx.Err()
			default:
				return nil
			}
		}},
		{name: "a check afterwards", run: func(ctx context.Context) error {
			sha256.Sum256(data)
			return ctx.Err()
		}},
	}
	for _, c := range copies {
		dst.Run(t, func(w *dst.World) {
			within := func(timeout time.Duration) error {
				ctx, cancel := context.WithTimeout(context.Background(), timeout)
				defer cancel()
				return c.run(ctx)
			}
			w.Host("a").Do(func() {
				if err := within(time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
					w.Failf("%s: got %v within a millisecond, want a timeout", c.name, err)
				}
				if err := within(100 * time.Millisecond); errors.Is(err, context.DeadlineExceeded) {
					w.Failf("%s: timed out after 100ms", c.name)
				}
			})
		}, dst.Seeds(1))
	}
}

// Only the first run of a test fills its caches, and may log or measure that.
func TestOnceInBodyMayReadTheClock(t *testing.T) {
	fixtures := []func(){
		func() { hide(time.Now()) },
		func() { hide(took(deriveKey, 5000)) },
		func() { calibrate(mostRounds, deriveKey) },
	}
	for _, fixture := range fixtures {
		once := sync.OnceFunc(fixture)
		dst.Run(t, func(w *dst.World) {
			once()
			deriveKey(5000)
			w.Host("a").Do(func() { time.Sleep(time.Millisecond) })
		}, dst.Seeds(1), dst.Twice())
	}
}
