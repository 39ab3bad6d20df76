package seam

// programPatches link the main packages that dst.Main names into the test binary. See
// files/cmd/link/internal/ld/dst_program.go.txt.
func programPatches() []Patch {
	const symbol, plain = "r.dstSpace.symbol($0)", "loader.DstPlain($0)"
	return []Patch{
		{File: "cmd/compile/internal/noder/writer.go", Edits: []Edit{
			{Find: "\t\tpw.cgoPragmas = append(pw.cgoPragmas, p.pragcgobuf...)\n", Replace: "$0\t\tpw.dstDirectives(p.file)\n"},
			{In: "func (w *writer) pkgInit(", Find: "\tw.Len(len(w.p.cgoPragmas))\n", Replace: "\tw.p.dstClassify(noders)\n$0"},
		}},
		{File: "cmd/link/internal/loader/loader.go", Edits: []Edit{
			{Find: "type oReader struct {\n", Replace: "$0\tdstSpace *DstNamespace\n"},
			{In: "func (l *Loader) Preload(", Find: "\tl.addObj(", Replace: "\tor.dstSpace = DstNamespaceOf(lib.Pkg)\n$0"},
			{In: "func (l *Loader) LoadSyms(", Find: "\tst := loadState{", Replace: "\tl.dstSeparate()\n$0"},
			{In: "func (l *Loader) SymName(", Find: "r.Sym(li).Name(r.Reader)", Replace: symbol},
			{Find: "osym.Name(r.Reader)", Replace: symbol, Count: 3},
			{In: "func (st *loadState) addSym(", Find: "r.Hash(li - uint32(r.ndef+r.nhashed64def))", Replace: "r.dstHash(li, $0)"},
			{In: "func loadObjRefs(", Find: "r.Pkg(i)", Replace: "r.dstSpace.Package($0)"},
		}},
		{File: "cmd/link/internal/ld/link.go", Edits: []Edit{
			{In: "func addImports(", Find: "imp.Pkg", Replace: "loader.DstNamespaceOf(l.Pkg).Package($0)"},
		}},
		{File: "cmd/link/internal/ld/lib.go", Edits: []Edit{
			{In: "func (ctxt *Link) loadlib(", Find: "\tiscgo = ", Replace: "\tctxt.dstLoadPrograms()\n\ti = len(ctxt.Library)\n$0"},
			{In: "func checkFingerprint(", Find: "\t\tExitf(", Replace: "\t\tdstMismatch(lib)\n$0"},
		}},
		{File: "cmd/link/internal/ld/inittask.go", Edits: []Edit{
			{In: "func (ctxt *Link) inittasks(", Find: `[]string{"main..inittask"}`, Replace: "ctxt.dstInitRoots()"},
			{In: "func (ctxt *Link) inittasks(", Find: "\tldr := ctxt.loader\n", Replace: "\tctxt.dstWriteTable()\n\tctxt.dstIsolate()\n$0"},
			{In: "func (ctxt *Link) inittaskSym(", Find: "s := r.Sym()", Replace: "s := ctxt.dstPrerequisite(x, r.Sym(), symName)"},
			{In: "func (ctxt *Link) inittaskSym(", Find: "\tfor !h.empty() {\n", Replace: "\tctxt.dstStartTasks(sched, symName)\n$0"},
		}},
		{File: "cmd/link/internal/ld/pcln.go", Edits: []Edit{
			{In: "func (state *pclntab) generateFuncnametab(", Find: "ctxt.loader.SymName(s)", Replace: plain, Count: 2},
		}},
		{File: "cmd/link/internal/ld/dwarf.go", Edits: []Edit{
			{In: "func (d *dwctxt) newdie(", Find: "int64(len(name)), name)", Replace: "int64(len(loader.DstPlain(name))), loader.DstPlain(name))"},
		}},
		{File: "runtime/debug.go", Edits: []Edit{
			{In: "func debug_modinfo(", Find: "return modinfo", Replace: "return dstModinfo()"},
		}},
		{File: "runtime/covermeta.go", Edits: []Edit{
			{In: "func addCovMeta(", Find: "\tid := ", Replace: "\tknown, pkgpath := dstRegisterCoverage(p, pkgpath)\n\tif known != 0 {\n\t\treturn known\n\t}\n$0"},
		}},
		{File: "cmd/compile/internal/coverage/cover.go", Edits: []Edit{
			{Find: "\nimport (\n", Replace: "$0\t\"cmd/compile/internal/dst\"\n"},
			{In: "func registerMeta(", Find: "ir.NewString(base.Pos, base.Ctxt.Pkgpath", Replace: `$0+"\x00"+dst.Directory`},
		}},
		{File: "testing/internal/testdeps/deps.go", Edits: []Edit{
			{In: "func coverTearDown(", Find: "CoverSelectedPackages", Replace: "dstCovered($0)"},
			{In: "func (TestDeps) StartTestLog(", Find: "\tlog.mu.Unlock()\n", Replace: "$0\ttestlog.DstReplay()\n"},
		}},
		// See files/internal/testlog/dst.go.txt.
		{File: "internal/testlog/log.go", Edits: []Edit{
			{In: "func Logger(", Find: "return nil", Replace: "return dstLogger()"},
		}},
		// The go command does not know that a result depends on the programs. It does not cache the
		// result of a test that writes no log of its inputs.
		{File: "testing/testing.go", Edits: []Edit{
			{Find: `if *testlog != ""`, Replace: `$0 && dstBundle() == ""`, Count: 2},
			// Code on a host behaves as it does when go build has built it.
			{In: "func Testing(", Find: `testBinary == "1"`, Replace: "$0 && !dstInProduction()"},
		}},
	}
}
