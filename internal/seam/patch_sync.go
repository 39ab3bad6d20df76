package seam

// syncPatches make synchronizing calls scheduling points, and let goroutines stall. See sync.go in
// the compiler's package dst, and dst_point.go and dst_stall.go in the runtime.
func syncPatches() []Patch {
	const importDst = "$0\t\"cmd/compile/internal/dst\"\n"
	const observes = "$0\tgetg().dstObserved = 1\n"
	return []Patch{
		{File: "cmd/compile/internal/ir/expr.go", Edits: []Edit{
			{In: "type CallExpr struct {", Find: "\tIsDDD         bool\n", Replace: "$0\tDstSync uint32 // see package dst\n\tDstCost uint8\n"},
		}},
		{File: "cmd/compile/internal/ir/stmt.go", Edits: []Edit{
			{In: "type InlineMarkStmt struct {", Find: "\tIndex int64\n", Replace: "$0\n\tDstSync uint32 // that of the call\n\tDstAt   *Name // holds its first argument\n"},
		}},
		{File: "cmd/compile/internal/noder/writer.go", Edits: []Edit{
			{In: "func (w *writer) expr(", Find: "\t\tw.Code(exprCall)\n", Replace: "$0\t\tw.dstCall(expr)\n"},
		}},
		{File: "cmd/compile/internal/noder/reader.go", Edits: []Edit{
			{Find: "\nimport (\n", Replace: importDst},
			{In: "func (r *reader) expr()", Find: "\t\tvar fun ir.Node\n", Replace: "\t\tmark := r.Uint64()\n$0"},
			{In: "func (r *reader) expr()", Find: "\t\tn := typecheck.Call(pos, fun, args, dots)\n", Replace: "$0\t\tdstMark(n, mark)\n"},
			{In: "func unifiedInlineCall(", Find: "\tinit.Append(ir.NewInlineMarkStmt(call.Pos().WithIsStmt(), int64(r.inlTreeIndex)))\n",
				Replace: "\tmark := ir.NewInlineMarkStmt(call.Pos().WithIsStmt(), int64(r.inlTreeIndex))\n" +
					"\tif mark.DstSync = dst.Point(call, fn.Nname); mark.DstSync != 0 && len(inlvars) > 0 && !ir.IsBlank(inlvars[0]) {\n\t\tmark.DstAt = inlvars[0]\n\t}\n\tinit.Append(mark)\n"},
			// Wrappers continue a dynamic call. An instantiation of a generic method has had its point.
			{In: "func addTailCall(", Find: ".(*ir.CallExpr)\n", Replace: "$0\tcall.DstSync = dst.Dynamic\n"},
			{In: "func (r *reader) syntheticTailCall(", Find: ".(*ir.CallExpr)\n", Replace: "$0\tif !r.dstInstance {\n\t\tcall.DstSync = dst.Dynamic\n\t}\n"},
			{Find: "\tr.syntheticTailCall(pos, shapedFn, args)\n", Replace: "\tr.dstInstance = true\n$0"},
			{Find: "type reader struct {\n", Replace: "$0\tdstInstance bool\n"},
		}},
		// It is too late to give the call a point, so it has to stay dynamic.
		{File: "cmd/compile/internal/ssa/rewritegeneric.go", Edits: []Edit{
			{In: "func rewriteValuegeneric_OpInterLECall(", Find: "\t\tv.copyOf(devirtLECall(",
				Replace: "\t\tif name := fn.(*obj.LSym).Name; len(name) > 4 && name[:4] == \"sync\" {\n\t\t\tbreak\n\t\t}\n$0"},
		}},
		{File: "cmd/compile/internal/ssagen/ssa.go", Edits: []Edit{
			{In: "func buildssa(", Find: "\ts.stmtList(fn.Body)\n", Replace: "\ts.dstEntry()\n$0"},
			{In: "func (s *state) stmt(", Find: "OpInlMark, types.TypeVoid, n.Index, s.mem())\n", Replace: "$0\t\ts.dstInlined(n)\n"},
			{In: "func (s *state) intrinsicCall(", Find: "\tv := findIntrinsic(", Replace: "\ts.dstSync(n)\n$0"},
			{In: "func (s *state) call(", Find: "\ts.prevCall = nil\n", Replace: "\tif k == callNormal {\n\t\ts.dstSync(n)\n\t}\n$0"},
		}},
		// The caller holds L before and after Wait, whether or not its own Lock was counted.
		{File: "sync/cond.go", Edits: []Edit{
			{In: "func (c *Cond) Wait()", Find: "\tc.L.Unlock()\n", Replace: "\tdstInCond(true)\n$0"},
			{In: "func (c *Cond) Wait()", Find: "\tc.L.Lock()\n", Replace: "$0\tdstInCond(false)\n"},
		}},
		{File: "sync/oncefunc.go", Edits: []Edit{
			{Find: "\t}{\n", Replace: "\t\tdstPoint bool\n$0\t\tdstPoint: dstMadeByProgram(),\n", Count: 3},
			{Find: "\t\td.once.Do(func() {\n", Replace: "\t\tif d.dstPoint {\n\t\t\tdstOncePoint(&d.once)\n\t\t}\n$0", Count: 3},
		}},

		{File: "cmd/internal/objabi/funcid.go", Edits: []Edit{
			{Find: "\t\"deferreturn\": abi.FuncIDWrapper,\n", Replace: "$0\t\"dstStart\": abi.FuncIDWrapper,\n"},
		}},
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func newproc(", Find: "\t\tnewg := newproc1(fn, gp, pc, false, waitReasonZero)\n", Replace: "$0\t\tdstStartsWith(newg, gp, fn)\n"},
		}},
		{File: "runtime/time.go", Edits: []Edit{
			{In: "func newTimer(", Find: "\treturn t\n", Replace: "\tif c == nil {\n\t\tdstArmed()\n\t}\n$0"},
			{In: "func timeSleep(", Find: "\t\tgopark(nil, nil, waitReasonSleep, traceBlockSleep, 1)\n", Replace: "$0\t\tdst_woke()\n"},
		}},
		{File: "runtime/chan.go", Edits: []Edit{
			{In: "func chanrecv(", Find: "\treleaseSudog(mysg)\n", Replace: "$0\tdst_woke()\n"},
		}},
		{File: "runtime/select.go", Edits: []Edit{
			{In: "func selectgo(", Find: "\tgoto retc\n\nbufrecv:\n", Replace: "\tdst_woke()\n$0"},
		}},

		// These show what other goroutines have done, without a scheduling point: see readWall.
		{File: "runtime/chan.go", Edits: []Edit{{Find: "func chanlen(c *hchan) int {\n", Replace: observes}}},
		{File: "runtime/coro.go", Edits: []Edit{{Find: "func coroswitch(c *coro) {\n", Replace: observes}}},
		{File: "runtime/time.go", Edits: []Edit{
			{In: "func stopTimer(", Find: ") bool {\n", Replace: observes},
			{In: "func resetTimer(", Find: ") bool {\n", Replace: observes},
		}},
	}
}
