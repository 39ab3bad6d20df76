package seam

// portablePatches make a seed give the same run on every supported CPU. They remove the choices
// that Go makes by architecture or CPU feature and that a program can observe.
func portablePatches(release string) []Patch {
	return append(hashPatches(release),
		// A fused multiply-add rounds once instead of twice. Calls of math.FMA are not affected.
		Patch{File: "cmd/compile/internal/ssa/func.go", Edits: []Edit{
			{In: "func (f *Func) useFMA(", Find: "return true", Replace: "return false"},
		}},
		// The remaining assembly in package math has exact results.
		mathInGo("math/exp_asm.go"), mathInGo("math/exp2_asm.go"),
		mathInGo("math/hypot_asm.go"), mathInGo("math/log_asm.go"),
		// The preferred cipher suite determines the size of TLS 1.2 records.
		Patch{File: "crypto/tls/cipher_suites.go", Edits: []Edit{
			{Find: "\thasAESGCMHardwareSupport = ", Replace: "$0true || "},
		}},
		// On amd64, Gettimeofday reads the real clock through the vDSO; on arm64 it is a system
		// call. The assembly of golang.org/x/sys/unix jumps to this symbol too.
		Patch{File: "syscall/asm_linux_amd64.s", Edits: []Edit{
			{Find: "TEXT ·gettimeofday(SB),NOSPLIT,$0-16\n",
				Replace: "$0\tJMP\t·dstGettimeofday(SB)\n\nTEXT unusedGettimeofday<>(SB),NOSPLIT,$8-16\n"},
		}},
	)
}

// mathInGo turns off the assembly implementation that a file of package math declares.
func mathInGo(file string) Patch {
	return Patch{File: file, Edits: []Edit{{Find: " = true\n", Replace: " = false\n"}}}
}

// hashPatches send every CPU except amd64 with AES to the runtime's fallback hash functions, and
// replace those: see files/internal/bytealg/dst_hash.go.txt.
func hashPatches(release string) []Patch {
	importBytealg := Edit{Find: "\nimport (\n", Replace: "$0\tdstbytealg \"internal/bytealg\"\n"}
	setup := func(head, useAES string) []Edit {
		return []Edit{
			importBytealg,
			{Find: head, Replace: "$0\tinitAlgAES()\n\t" + useAES + " = false\n\tdstbytealg.DstInitHash(&aeskeysched)\n"},
			{Find: "cpu.ARM64.HasAES", Replace: "false"},
		}
	}
	redirect := func(name, call string) Edit {
		return Edit{In: "func " + name + "(", Find: ") uintptr {\n", Replace: "$0\treturn dstbytealg." + call + "\n"}
	}
	if release == "1.26" {
		return []Patch{
			{File: "runtime/alg.go", Edits: setup("func alginit() {\n", "useAeshash")},
			{File: "runtime/hash64.go", Edits: []Edit{
				importBytealg,
				redirect("memhashFallback", "DstHash(p, seed, s)"),
				redirect("memhash32Fallback", "DstHashWord(uint64(r4(p)), seed)"),
				redirect("memhash64Fallback", "DstHashWord(uint64(r8(p)), seed)"),
			}},
		}
	}
	return []Patch{
		{File: "internal/runtime/maps/runtime_alg.go", Edits: setup("func AlgInit() {\n", "UseAeshash")},
		{File: "internal/runtime/maps/runtime_hash64.go", Edits: []Edit{
			importBytealg,
			redirect("memHashFallback", "DstHash(p, seed, s)"),
			redirect("memHash32Fallback", "DstHashWord(uint64(k), seed)"),
			redirect("memHash64Fallback", "DstHashWord(k, seed)"),
		}},
	}
}
