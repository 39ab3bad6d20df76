package seam

// costPatches make computation take virtual time. See cost.go in the compiler's package dst, and
// dst_compute.go in the runtime.
func costPatches() []Patch {
	const payIfBlocking = "$0\tif block {\n\t\tdstPay()\n\t}\n"
	return []Patch{
		{File: "cmd/compile/internal/ir/stmt.go", Edits: []Edit{
			{Find: "\tDistinctVars bool\n", Replace: "$0\tDstCost int16 // see dst.Polls\n", Count: 2},
		}},
		{File: "cmd/compile/internal/noder/writer.go", Edits: []Edit{
			{Find: "func (pw *pkgWriter) collectDecls(noders []*noder) {\n", Replace: "$0\tdstNoteImports(noders)\n"},
			{Find: "\tw.Sync(pkgbits.SyncForStmt)\n", Replace: "$0\tw.Int(w.dstLoopCost(stmt))\n"},
		}},
		{File: "cmd/compile/internal/noder/reader.go", Edits: []Edit{
			{Find: "\tr.Sync(pkgbits.SyncForStmt)\n", Replace: "$0\tdstCost := int16(r.Int())\n"},
			{In: "func (r *reader) forStmt(", Find: "\t\trang.Label = label\n", Replace: "$0\t\trang.DstCost = dstCost\n"},
			{In: "func (r *reader) forStmt(", Find: "\t\treturn rang\n", Replace: "\t\tif dstCost == dst.Clears {\n\t\t\tdstChargeMove(rang)\n\t\t}\n$0"},
			{In: "func (r *reader) forStmt(", Find: "\tstmt.Label = label\n", Replace: "$0\tstmt.DstCost = dstCost\n"},
		}},
		{File: "cmd/compile/internal/walk/range.go", Edits: []Edit{
			{Find: "\tnfor.Label = nrange.Label\n", Replace: "$0\tnfor.DstCost = nrange.DstCost\n"},
			// A loop that deletes all keys draws other random numbers than the call that would replace
			// it, and builds with coverage or the race detector keep the loop.
			{In: "func isMapClear(", Find: "base.Flag.N != 0", Replace: "!base.Flag.CompilingRuntime || $0"},
		}},
		// Optimized builds merge make and copy. The charge for the copy has to stay.
		{File: "cmd/compile/internal/walk/order.go", Edits: []Edit{
			{In: "func orderMakeSliceCopy(", Find: "s[1] = nil", Replace: "s[1] = ir.NewBlockStmt(cp.Pos(), cp.Init())"},
		}},
		{File: "cmd/compile/internal/ssagen/intrinsics.go", Edits: []Edit{
			{In: "func findIntrinsic(", Find: "\tfn := sym.Name\n", Replace: "$0\tif pkg == \"runtime\" && fn == \"dstMoved\" {\n\t\treturn dstMoved\n\t}\n"},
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
			{In: "type g struct {", Find: "\tsched     gobuf\n", Replace: "\tdstObserved uintptr // not 0: it may have seen what another goroutine did since it woke up\n$0"},
		}},
		{File: "runtime/chan.go", Edits: []Edit{
			{In: "func chansend(", Find: " callerpc uintptr) bool {\n", Replace: payIfBlocking},
			{In: "func chanrecv(", Find: " (selected, received bool) {\n", Replace: payIfBlocking},
			{Find: "func closechan(c *hchan) {\n", Replace: "$0\tdst_payTimed()\n"},
		}},
		{File: "runtime/select.go", Edits: []Edit{{In: "func selectgo(", Find: " (int, bool) {\n", Replace: payIfBlocking}}},
		{File: "runtime/time.go", Edits: []Edit{{Find: "func timeSleep(ns int64) {\n", Replace: "$0\tdstPay()\n"}}},
		{File: "runtime/proc.go", Edits: []Edit{
			{Find: "func goexit1() {\n", Replace: "$0\tdstPay()\n"},
			{In: "func doInit1(", Find: "\t\t\tf()\n", Replace: "\t\t\tdstStopTiming()\n$0"},
		}},
		{File: "context/context.go", Edits: []Edit{
			{Find: "func (c *cancelCtx) Done() <-chan struct{} {\n", Replace: "$0\tdstPayTimed()\n"},
			{Find: "func (c *cancelCtx) Err() error {\n", Replace: "$0\tdstPayTimed()\n"},
		}},
		{File: "io/io.go", Edits: []Edit{
			{In: "func copyBuffer(", Find: "\t\t\twritten += int64(nw)\n", Replace: "$0\t\t\tdstCopied(nw)\n"},
		}},
		{File: "sync/waitgroup.go", Edits: []Edit{{Find: "func (wg *WaitGroup) Done() {\n", Replace: "$0\tdstPayTimed()\n"}}},
		{File: "sync/once.go", Edits: []Edit{
			{In: "func (o *Once) doSlow(", Find: "\t\tf()\n", Replace: "\t\tdefer dstEndSetup(dstBeginSetup())\n$0"},
		}},
	}
}
