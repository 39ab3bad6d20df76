//go:build dst && linux

package portable

import (
	"bytes"
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	crand "crypto/rand"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"hash/crc32"
	"hash/maphash"
	"maps"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

func iterateMaps() {
	type pair struct {
		id   int16
		name string
	}
	observeOrder(func(i int) int { return i })
	observeOrder(func(i int) int32 { return int32(-i) })
	observeOrder(func(i int) float64 { return float64(i) / 3 })
	observeOrder(strconv.Itoa)
	observeOrder(func(i int) pair { return pair{int16(i), strconv.Itoa(i)} })
	observeOrder(func(i int) any { return i })

	pairs := make([]pair, 2000)
	observeOrder(func(i int) *pair { return &pairs[i] })
	observeOrder(func(i int) any { return &pairs[i] })
	observe(&pairs[0].id, &pairs[1].id)
}

// observeOrder observes the iteration order of maps that have grown and had entries deleted.
func observeOrder[K comparable](key func(int) K) {
	plain := map[K]int{}
	var synced sync.Map
	for i := range 2000 {
		plain[key(i)] = i
		delete(plain, key(rand.IntN(2000)))
	}
	for i := range 50 {
		synced.Store(key(i), i)
	}
	observe(slices.Collect(maps.Values(plain)))
	for _, v := range synced.Range {
		observe(v)
	}
}

// hashKeys covers every length at which the hash function changes its method.
func hashKeys() {
	seed, data := maphash.MakeSeed(), string(randomBytes(70_000))
	sums := []uint64{maphash.Comparable(seed, data)}
	for n := range 520 {
		sums = append(sums, maphash.Comparable(seed, data[n:2*n]))
	}
	observe(sums)
}

func computeFloats() {
	var results []float64
	for range 500 {
		x, y := rand.ExpFloat64(), rand.NormFloat64()
		results = append(results, x*y+x, float64(float32(x)*float32(y)-1), math.FMA(x, y, x),
			math.Exp(y), math.Exp2(y), math.Expm1(y), math.Pow(x, y), math.Hypot(x, y),
			math.Log(x), math.Log(x*1e-310), math.Log2(x), math.Log1p(x),
			math.Sin(y), math.Tanh(y), math.Erfinv(y/8), math.Gamma(x), math.Mod(x, y), math.Round(y))
	}
	observe(results)
}

// processBulkData runs long loops that are Go code on some CPUs, and assembly or intrinsics on others.
func processBulkData() {
	data := randomBytes(5 << 19)
	observe(sha256.Sum256(data), sha512.Sum512_256(data), sha3.Sum256(data))
	observe(crc32.ChecksumIEEE(data))
	observe(bytes.Count(data, data[:1]), bytes.Index(bytes.Repeat([]byte("ab"), 1<<16), append(bytes.Repeat([]byte("ab"), 20), 'c')))
	gcm := must(cipher.NewGCMWithRandomNonce(must(aes.NewCipher(data[:16]))))
	observe(gcm.Seal(nil, nil, data[:1<<19], nil)[1<<19:])
	observe(new(big.Int).Sqrt(must(crand.Prime(crand.Reader, 256))))

	var compressed bytes.Buffer
	zw := gzip.NewWriter(&compressed)
	must(zw.Write(data[:1<<16]))
	check(zw.Close())
	observe(compressed.Len())

	sum := 0.0
	for sum < 100_000 {
		sum = math.Abs(sum) + 1
	}
	observe(sum)
}

func contend() {
	var (
		wg    sync.WaitGroup
		mu    sync.Mutex
		turns atomic.Int64
		order []int64
	)
	handoff := make(chan int64)
	for id := range int64(5) {
		wg.Go(func() {
			for range 10 {
				select {
				case handoff <- turns.Add(1):
				case turn := <-handoff:
					mu.Lock()
					order = append(order, id, turn)
					mu.Unlock()
				case <-time.After(time.Millisecond):
				}
			}
		})
	}
	wg.Wait()
	observe(order)
}

func randomBytes(n int) []byte {
	data := make([]byte, n)
	must(crand.Read(data))
	return data
}
