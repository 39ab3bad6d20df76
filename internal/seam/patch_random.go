package seam

// randomPatches make the runtime's randomness follow the seed.
func randomPatches(release string) []Patch {
	hashes, maphash := "runtime/alg.go", "hash/maphash/maphash_runtime.go"
	if release != "1.26" {
		hashes, maphash = "internal/runtime/maps/runtime_alg.go", "hash/maphash/maphash.go"
	}
	return []Patch{
		// The keys of hashes are the same in every process and every build, with
		// the race detector or without.
		{File: hashes, Edits: []Edit{
			{Find: "bootstrapRand())", Replace: "0x9e3779b97f4a7c15)"},
			{Find: "key[i] = bootstrapRand()", Replace: "key[i] = 0x9e3779b97f4a7c15 * uint64(i+1)"},
		}},
		{File: "runtime/rand.go", Edits: []Edit{
			// Hash keys and the seeds of maps made during package initialisation
			// are the same in every process.
			{In: "func randinit()", Find: "\tglobalRand.state.Init(*seed)\n", Replace: "\tfor i := range seed {\n\t\tseed[i] = byte(i)\n\t}\n$0"},
			// All maps have the same seed, so that the order of an iteration depends only on when
			// it begins. The compiler calls rand for maps on a stack. That must not count as a
			// draw: code that fills a cache runs in one run only, and would shift all later draws.
			{In: "func rand()", Find: "\tmp := getg().m\n", Replace: "\tif getg().dst.process != nil {\n\t\treturn dstMapSeed\n\t}\n\tif x, ok := dstRand(); ok {\n\t\treturn x\n\t}\n$0"},
			{In: "func maps_rand()", Find: "\treturn rand()\n", Replace: "\treturn dstMapSeed\n"},
			{In: "func legacy_fastrand()", Find: "uint32(rand())", Replace: "uint32(dst_rand())"},
			{In: "func legacy_fastrand64()", Find: "\treturn rand()\n", Replace: "\treturn dst_rand()\n"},
		}},
		{File: "runtime/alg.go", Edits: []Edit{{Find: "uintptr(rand())", Replace: "uintptr(dstNaN())", Count: 2}}},
		// The order of Range follows the seed of the map's hash.
		{File: "internal/sync/hashtriemap.go", Edits: []Edit{
			{In: "func (ht *HashTrieMap[K, V]) initSlow()", Find: "uintptr(runtime_rand())", Replace: "uintptr(0x5eed)"},
		}},
		// These ask on behalf of the program: for them, rand draws.
		draws("math/rand/rand.go"), draws("math/rand/v2/rand.go"), draws("os/tempfile.go"), draws("net/dnsclient.go"), draws(maphash),
		{File: "internal/runtime/maps/table.go", Edits: []Edit{
			{In: "func (it *Iter) Init(", Find: " = rand()\n", Replace: " = dstIterRand()\n", Count: 2},
		}},
		{File: "internal/syscall/unix/getrandom.go", Edits: []Edit{
			{In: "func GetRandom(", Find: "\tret, supported := vgetrandom(",
				Replace: "\tif dstRandom(p) {\n\t\treturn len(p), nil\n\t}\n$0"},
		}},
		// In FIPS 140 mode std has a generator of its own, fed by the processor's jitter.
		{File: "crypto/internal/fips140/drbg/rand.go", Edits: []Edit{
			{In: "func Read(", Find: "\tif !fips140.Enabled {\n", Replace: "\tif sysrand.DstRandom(b) {\n\t\treturn\n\t}\n$0"},
		}},
	}
}

// draws makes a file call dst_rand, which draws from the program's randomness, in place of rand.
func draws(file string) Patch {
	return Patch{File: file, Edits: []Edit{
		{Find: "//go:linkname runtime_rand runtime.rand\n", Replace: "//go:linkname runtime_rand runtime.dst_rand\n"},
	}}
}

// seedPatches let a diagnosis replace the seed of a generator, which may come from the clock, and a
// test's choice among n.
func seedPatches() []Patch {
	seeds := feature{"a diagnosis cannot name the seed of a random generator, or a test's choices", []string{"math/rand/dst.go", "math/rand/v2/dst.go"}}
	return seeds.of([]Patch{
		{File: "math/rand/rng.go", Edits: []Edit{
			{In: "func (rng *rngSource) Seed(", Find: "\trng.tap = 0\n", Replace: "\tseed = int64(dstSeeded(uint64(seed)))\n$0"},
		}},
		{File: "math/rand/v2/pcg.go", Edits: []Edit{
			{In: "func NewPCG(", Find: "PCG{seed1, seed2}", Replace: "PCG{dstSeeded(seed1), dstSeeded(seed2)}"},
			{In: "func (p *PCG) Seed(", Find: "= seed1", Replace: "= dstSeeded(seed1)"},
			{In: "func (p *PCG) Seed(", Find: "= seed2", Replace: "= dstSeeded(seed2)"},
		}},
		{File: "math/rand/v2/rand.go", Edits: []Edit{
			{In: "func (r *Rand) uint64n(", Find: "\tif is32bit &&", Replace: "\tif c, ok := r.src.(dstChooser); ok {\n\t\treturn c.DstChoose(n)\n\t}\n$0"},
		}},
		{File: "math/rand/v2/chacha8.go", Edits: []Edit{
			{Find: "c.state.Init(seed)", Replace: "c.state.Init(dstSeededBytes(seed))", Count: 2},
		}},
	}...)
}
