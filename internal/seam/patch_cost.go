package seam

// costPatches make computation take virtual time. See cost.go in the compiler's package dst, and
// dst_compute.go in the runtime.
func costPatches() []Patch {
	const payIfBlocking = "$0\tif block {\n\t\tdstPay()\n\t}\n"
	return []Patch{
		{File: "cmd/compile/internal/ir/stmt.go", Edits: []Edit{
			{Find: "\tDistinctVars bool\n", Replace: "$0\tDstCost int8 // see dst.Polls\n", Count: 2},
		}},
		{File: "cmd/compile/internal/noder/writer.go", Edits: []Edit{
			{Find: "\tw.Sync(pkgbits.SyncForStmt)\n", Replace: "$0\tw.Int(w.dstLoopCost(stmt))\n"},
		}},
		{File: "cmd/compile/internal/noder/reader.go", Edits: []Edit{
			{Find: "\tr.Sync(pkgbits.SyncForStmt)\n", Replace: "$0\tdstCost := int8(r.Int())\n"},
			{In: "func (r *reader) forStmt(", Find: "\t\trang.Label = label\n", Replace: "$0\t\trang.DstCost = dstCost\n"},
			{In: "func (r *reader) forStmt(", Find: "\tstmt.Label = label\n", Replace: "$0\tstmt.DstCost = dstCost\n"},
		}},
		{File: "cmd/compile/internal/walk/range.go", Edits: []Edit{
			{Find: "\tnfor.Label = nrange.Label\n", Replace: "$0\tnfor.DstCost = nrange.DstCost\n"},
			// A loop that deletes all keys draws other random numbers than the call that would replace
			// it, and builds with coverage or the race detector keep the loop.
			{In: "func isMapClear(", Find: "base.Flag.N != 0", Replace: "!base.Flag.CompilingRuntime || $0"},
		}},
		{File: "cmd/compile/internal/ssagen/ssa.go", Edits: []Edit{
			{In: "func (s *state) stmt(", Find: "\t\t// first, jump to condition test\n", Replace: "\t\tmeter := s.dstMeter(n)\n$0"},
			{In: "func (s *state) stmt(", Find: "\t\ts.dstTurn(counter)\n", Replace: "$0\t\tmeter.iterate()\n"},
			{In: "func (s *state) stmt(", Find: "\tcase ir.OSWITCH, ir.OSELECT:\n", Replace: "\t\tmeter.end()\n\n$0"},
			{In: "func (s *state) call(", Find: "\t\ts.dstSync(n)\n", Replace: "$0\t\ts.dstChargeCall(n)\n"},
			{In: "func (s *state) call(", Find: "\tfor _, v := range n.KeepAlive {\n", Replace: "\tif k == callNormal {\n\t\ts.dstChargeResult(n, call)\n\t}\n$0"},
		}},

		{File: "runtime/runtime2.go", Edits: []Edit{
			{In: "type g struct {", Find: "\tsched     gobuf\n", Replace: "\tdstWork int64 // nanoseconds of computation that it has yet to pay for\n$0"},
		}},
		{File: "runtime/chan.go", Edits: []Edit{
			{In: "func chansend(", Find: " callerpc uintptr) bool {\n", Replace: payIfBlocking},
			{In: "func chanrecv(", Find: " (selected, received bool) {\n", Replace: payIfBlocking},
		}},
		{File: "runtime/select.go", Edits: []Edit{{In: "func selectgo(", Find: " (int, bool) {\n", Replace: payIfBlocking}}},
		{File: "runtime/time.go", Edits: []Edit{{Find: "func timeSleep(ns int64) {\n", Replace: "$0\tdstPay()\n"}}},
		{File: "runtime/proc.go", Edits: []Edit{{Find: "func goexit1() {\n", Replace: "$0\tdstPay()\n"}}},
		{File: "sync/once.go", Edits: []Edit{
			{In: "func (o *Once) doSlow(", Find: "\t\tf()\n", Replace: "\t\tdefer dstEndSetup(dstBeginSetup())\n$0"},
		}},
	}
}
