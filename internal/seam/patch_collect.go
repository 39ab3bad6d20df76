package seam

// collectPatches decide what a host sees of garbage collections: nothing, or what it
// asks for. See files/runtime/dst_collect.go.txt.
func collectPatches(release string) []Patch {
	const quiet = "\tdstSetQuiet(1)\n$0\tdstSetQuiet(-1)\n"
	// The allocator of tiny objects: by itself, and as the compiler calls it.
	generated := Edit{Find: "!raceenabled && (constsize < c.tinyoffset", Replace: "!raceenabled && !dstNoTiny && (constsize < c.tinyoffset", Count: 15}
	if release != "1.26" {
		generated = Edit{Find: "!raceenabled && (size < c.tinyoffset", Replace: "!raceenabled && !dstNoTiny && (size < c.tinyoffset", Count: 2}
	}
	return []Patch{
		{File: "runtime/mgc.go", Edits: []Edit{
			{In: "func GC()", Find: "\tn := work.cycles.Load()\n", Replace: "\tif dstCollected() {\n\t\treturn\n\t}\n$0"},
		}},
		{File: "runtime/mfinal.go", Edits: []Edit{
			{In: "func SetFinalizer(", Find: "func SetFinalizer(obj any, finalizer any) {\n", Replace: "$0\tif dstNoFinalizers(sys.GetCallerPC()) {\n\t\treturn\n\t}\n"},
			{In: "func SetFinalizer(", Find: "\t\t// switch to system stack and remove finalizer\n",
				Replace: "\t\tif dst_inProcess() {\n\t\t\tdstRemoveFinalizer(e.data)\n\t\t\treturn\n\t\t}\n$0"},
			{In: "func SetFinalizer(", Find: "\t// make sure we have a finalizer goroutine\n",
				Replace: inProcess("dstSetFinalizer(e.data, (*funcval)(f.data), nret, fint, ot)", "return") + "$0"},
		}},
		{File: "runtime/mcleanup.go", Edits: []Edit{
			{In: "func AddCleanup[", Find: "func AddCleanup[T, S any](ptr *T, cleanup func(S), arg S) Cleanup {\n", Replace: "$0\tif dstNoFinalizers(sys.GetCallerPC()) {\n\t\treturn Cleanup{}\n\t}\n"},
			{In: "func (c Cleanup) Stop()", Find: "\tif found == nil {\n", Replace: "\tdstStopped(found)\n$0"},
			{In: "func (q *cleanupQueue) blockUntilEmpty(", Find: "\tstart := nanotime()\n", Replace: inProcess("return dstBlockUntilRun(timeout)") + "$0"},
		}},
		{File: "runtime/mheap.go", Edits: []Edit{
			// See files/runtime/dst_heap.go.txt.
			{Find: "\tb       *bucket\n", Replace: "$0\tdst     dstOwner\n"},
			{In: "func setprofilebucket(", Find: "\ts.b = b\n", Replace: "$0\ts.dst = dstAllocator()\n"},
			{In: "func internal_weak_runtime_registerWeakPointer(", Find: "\treturn ", Replace: "\tdstWeakTo(p)\n$0"},
			{In: "func addCleanup(", Find: "func addCleanup(p unsafe.Pointer, c cleanupFn) uint64 {\n", Replace: "$0\tc = dstAddCleanup(p, c)\n"},
			{In: "func freeSpecial(", Find: "\t\tqueuefinalizer(p, sf.fn, sf.nret, sf.fint, sf.ot)\n",
				Replace: "\t\tif a := dstAttachedBy(s); a != nil {\n\t\t\tdstUnreachable(a)\n\t\t} else {\n\t$0\t\t}\n"},
			{In: "func freeSpecial(", Find: "\t\tgcCleanups.enqueue(sc.cleanup)\n",
				Replace: "\t\tif a := dstAttachedBy(s); a != nil {\n\t\t\tdstUnreachable(a)\n\t\t} else {\n\t$0\t\t}\n"},
		}},
		{File: "runtime/malloc.go", Edits: []Edit{
			{Find: "!raceenabled && (size < c.tinyoffset", Replace: "!raceenabled && !dstNoTiny && (size < c.tinyoffset"},
			{In: "func mallocgcLarge(", Find: "\tmp := acquirem()\n", Replace: "\tdstAllocatesLarge(size)\n$0"},
		}},
		{File: "runtime/malloc_generated.go", Edits: []Edit{generated}},
		// All processes share the values of package unique, and std drops them by cleanups.
		{File: "unique/canonmap.go", Edits: []Edit{
			{In: "func (m *canonMap[T]) LoadOrStore(", Find: "\truntime.AddCleanup(canon, func(_ struct{}) {\n\t\tm.cleanup(hash, wp)\n\t}, struct{}{})\n", Replace: quiet},
		}},
	}
}
