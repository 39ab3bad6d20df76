package seam

// allocPatches tune memory management for sweeps, in which the whole heap and all goroutines are
// replaced many times a second. No run can observe them. See files/runtime/dst_alloc.go.txt.
func allocPatches() []Patch {
	return feature{loss: "seeds spend more time on memory management"}.of([]Patch{
		// Package sched collects garbage between runs, when little is reachable. With this minimum
		// heap, most runs need no other collection.
		{File: "runtime/mgcpacer.go", Edits: []Edit{
			{Find: "(1-goexperiment.HeapMinimum512KiBInt)*(4<<20)", Replace: "(1-goexperiment.HeapMinimum512KiBInt)*(256<<20)"},
			{In: "func readGOGC(", Find: "\tp := gogetenv(", Replace: "\tdstDropGoCommandsGOGC()\n$0"},
		}},
		{File: "runtime/mem_linux.go", Edits: []Edit{
			{In: "func sysMapOS(", Find: "\tif debug.disablethp != 0 {\n", Replace: "\tdstMapped(v, n)\n$0"},
		}},
		{File: "runtime/mcache.go", Edits: []Edit{
			{In: "func (c *mcache) refill(", Find: "\tc.alloc[spc] = s\n", Replace: "\tdstZeroSpan(s)\n$0"},
		}},
		{File: "runtime/mgc.go", Edits: []Edit{
			{In: "func gcSweep(", Find: "\tif sweep.parked", Replace: "$0 && !dstSweepsLazily()"},
		}},
		{File: "runtime/mgcsweep.go", Edits: []Edit{
			{In: "func gcPaceSweeper(", Find: "\tif isSweepDone()", Replace: "$0 || dstSweepsLazily()"},
		}},
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func gfput(", Find: "stksize != uintptr(startingStackSize)", Replace: "$0 && stksize > dstKeptStack"},
			{In: "func gfget(", Find: " != uintptr(startingStackSize)", Replace: "$0 && gp.stack.hi-gp.stack.lo > dstKeptStack"},
		}},
		{File: "runtime/mgcmark.go", Edits: []Edit{
			{In: "func markrootFreeGStacks(", Find: "\tlist := ",
				Replace: "\tif sched.gFree.stack.size <= dstKeptStacks {\n\t\tunlock(&sched.gFree.lock)\n\t\treturn\n\t}\n$0"},
		}},
		{File: "runtime/mgcscavenge.go", Edits: []Edit{
			{In: "func gcPaceScavenger(", Find: "\tgcPercentGoal += ", Replace: "\tgcPercentGoal = max(gcPercentGoal, gcController.heapMinimum)\n$0"},
		}},
	}...)
}
