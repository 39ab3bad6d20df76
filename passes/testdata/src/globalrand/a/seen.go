package a

import (
	"crypto/ed25519"
	crand "crypto/rand"
	"hash/maphash"
	"io"
	"math/big"
	"math/rand"
	randv2 "math/rand/v2"
	"mime/multipart"
	"other/globalrand/lib"
	"time"
)

var seed = maphash.MakeSeed() // want `: var seed → maphash.MakeSeed`

var salt = rand.Int63() // want `: var salt → rand.Int63`

var name = lib.ID() // ok: in a dependency

var source = rand.New(rand.NewSource(time.Now().UnixNano())) // want `seeds a generator from the clock: rand.NewSource`

var entropy = crand.Reader // ok: keys must differ

var pick = rand.Intn // want `holds randomness that is not seeded: var pick → rand.Intn`

func init() {
	rand.Shuffle(3, func(i, j int) {}) // want `init → rand.Shuffle`
}

func intn() int { return rand.Intn(3) } // want `draws randomness that is not seeded: intn → rand.Intn`

func float() float64 { return rand.Float64() } // want `float → rand.Float64`

func perm() []int { return rand.Perm(3) } // want `perm → rand.Perm`

func read(b []byte) { rand.Read(b) } // want `read → rand.Read`

func v2() int { return randv2.IntN(3) } // want `v2 → rand.IntN`

func v2N() time.Duration { return randv2.N(time.Second) } // want `v2N → rand.N`

func v2Shuffle(s []int) { randv2.Shuffle(len(s), func(i, j int) { s[i], s[j] = s[j], s[i] }) } // want `v2Shuffle → rand.Shuffle`

func crypto(b []byte) { crand.Read(b) } // ok: keys must differ

func text() string { return crand.Text() } // ok: keys must differ

func prime() (*big.Int, error) { return crand.Prime(crand.Reader, 64) } // ok: keys must differ

func reader(b []byte) { io.ReadFull(crand.Reader, b) } // ok: keys must differ

func method() func(int) int { return rand.Intn } // want `holds randomness that is not seeded: method → rand.Intn`

func clockSeed() *rand.Rand {
	return rand.New(rand.NewSource(time.Now().Unix())) // want `seeds a generator from the clock: rand.NewSource`
}

func clockSeedV2() *randv2.Rand {
	return randv2.New(randv2.NewPCG(uint64(time.Now().UnixNano()), 1)) // want `seeds a generator from the clock: rand.NewPCG`
}

func reseed() { rand.Seed(time.Now().Unix()) } // want `seeds a generator from the clock: rand.Seed`

func fixedSeed() { rand.Seed(1) } // want `fixedSeed → rand.Seed`

func makeSeed() maphash.Seed { return maphash.MakeSeed() } // want `makeSeed → maphash.MakeSeed`

func hash(s string) uint64 {
	var h maphash.Hash
	h.WriteString(s) // want `h is a maphash.Hash without SetSeed`
	return h.Sum64()
}

func far() int { return lib.Jitter(3) } // ok: in a dependency

func farVar() string { return lib.ID() } // told above

func boundary(w io.Writer) { multipart.NewWriter(w) } // ok: in a dependency

func closure() func() int { return func() int { return rand.Int() } } // want `closure → rand.Int`

func clockSeedKept() *rand.Rand {
	seed := time.Now().UnixNano()
	return rand.New(rand.NewSource(seed)) // want `seeds a generator from the clock: rand.NewSource`
}

func key() ed25519.PrivateKey {
	_, k, _ := ed25519.GenerateKey(nil) // ok: keys must differ
	return k
}
