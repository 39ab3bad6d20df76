package seam

// compilerPatches make the address of a package variable relative to the calling
// goroutine's process, and have the linker put such variables together. See files/cmd.
func compilerPatches() []Patch {
	return []Patch{
		{File: "cmd/compile/internal/ir/expr.go", Edits: []Edit{
			{In: "type LinksymOffsetExpr struct {", Find: "\tOffset_ int64\n", Replace: "$0\tDstOf   *Name // the variable, if it is one\n"},
			{In: "func NewNameOffsetExpr(", Find: "\treturn NewLinksymOffsetExpr(pos, name.Linksym(), offset, typ)\n",
				Replace: "\tn := NewLinksymOffsetExpr(pos, name.Linksym(), offset, typ)\n\tn.DstOf = name\n\treturn n\n"},
		}},
		{File: "cmd/compile/internal/ir/name.go", Edits: []Edit{
			{Find: "type Name struct {\n\tminiExpr\n", Replace: "$0\tDstMutable bool // its package may change the variable, so it is no constant\n"},
		}},
		{File: "cmd/compile/internal/noder/writer.go", Edits: []Edit{
			{Find: "func (pw *pkgWriter) collectDecls(noders []*noder) {\n", Replace: "$0\tpw.dstFindMutable(noders)\n"},
			{In: "func (w *writer) varExt(", Find: "\tw.linkname(obj)\n", Replace: "$0\tw.Bool(dstMutable[obj])\n"},
		}},
		{File: "cmd/compile/internal/noder/reader.go", Edits: []Edit{
			{In: "func (r *reader) varExt(", Find: "\tr.linkname(name)\n", Replace: "$0\tname.DstMutable = r.Bool()\n"},
		}},
		{File: "cmd/compile/internal/noder/linker.go", Edits: []Edit{
			{In: "func (l *linker) relocVarExt(", Find: "\tl.linkname(w, name)\n", Replace: "$0\tw.Bool(name.DstMutable)\n"},
		}},
		{File: "cmd/compile/internal/ssagen/ssa.go", Edits: []Edit{
			{In: "func (s *state) addr(", Find: "\t\treturn linksymOffset(no.Linksym, no.Offset_)\n",
				Replace: "\t\tif no.DstOf != nil {\n\t\t\treturn s.dstAddr(no.DstOf, linksymOffset(no.Linksym, no.Offset_))\n\t\t}\n$0"},
			{In: "func (s *state) addr(", Find: "return linksymOffset(n.Linksym(), 0)", Replace: "return s.dstAddr(n, linksymOffset(n.Linksym(), 0))"},
			{In: "func (s *state) stmt(", Find: "\t\tif n.Post != nil {\n\t\t\ts.stmt(n.Post)\n\t\t}\n", Replace: "$0\t\ts.dstTurn(counter)\n"},
			{In: "func (s *state) stmt(", Find: "\t\t// first, jump to condition test\n", Replace: "\t\tcounter := s.dstCounter(n)\n$0"},
			{Find: "func callTargetLSym(callee *ir.Name) *obj.LSym {\n", Replace: "$0\tif s := dstPrinter(callee); s != nil {\n\t\treturn s\n\t}\n"},
			{In: "func buildssa(", Find: "\ts.stmtList(fn.Body)\n", Replace: "\ts.dstStart()\n$0"},
			{In: "func (s *state) stmt(", Find: "\tcase ir.OGOTO:\n", Replace: "$0\t\ts.dstJump(n)\n"},
		}},
		{File: "cmd/compile/internal/staticdata/data.go", Edits: []Edit{
			// What a variable of type []byte leads to is no constant.
			{Find: "\nimport (\n", Replace: "$0\t\"cmd/compile/internal/dst\"\n"},
			{In: "func slicedata(", Find: "\tobjw.Global(lsym, int32(off), obj.NOPTR|obj.LOCAL)\n", Replace: "$0\tdst.MarkData(lsym, pos)\n"},
		}},
		{File: "cmd/compile/internal/staticinit/sched.go", Edits: []Edit{
			{In: "func StaticName(", Find: "\tn.Linksym().Set(obj.AttrStatic, true)\n", Replace: "$0\tif DstShared {\n\t\tn.Linksym().Set(obj.AttrDstShared, true)\n\t\tn.Linksym().Set(obj.AttrDstTable, DstTable)\n\t}\n"},
			{Find: "// StaticName returns a name backed by a", Replace: "// DstShared is set while a variable is initialized that all simulated processes share, and\n// DstTable if that is a table.\nvar DstShared, DstTable bool\n\n$0"},
		}},
		{File: "cmd/compile/internal/pkginit/init.go", Edits: []Edit{
			{In: "func MakeTask()", Find: "\tvar fns []*obj.LSym ", Replace: "\tvar dstFns []*obj.LSym // those that each simulated process calls\n$0"},
			{In: "func MakeTask()", Find: "\t\t\t\ts.StaticInit(n)\n", Replace: "\t\t\t\tdstStaticInit(&s, n)\n"},
			{In: "func MakeTask()", Find: "\t\tfns = append(fns, fn.Nname.Linksym())\n",
				Replace: "$0\t\tif dstAtEachBoot(fn) {\n\t\t\tdstFns = append(dstFns, fn.Nname.Linksym())\n\t\t}\n"},
			// Package runtime takes any state but 1 and 2 for that of a package which is not
			// initialized yet.
			{In: "func MakeTask()", Find: "objw.Uint32(lsym, ot, 0)", Replace: "objw.Uint32(lsym, ot, 4+uint32(len(dstFns)))"},
			{In: "func MakeTask()", Find: "\tfor _, f := range fns {\n", Replace: "\tfor _, f := range append(fns, dstFns...) {\n"},
		}},
		{File: "cmd/compile/internal/gc/obj.go", Edits: []Edit{
			{Find: "\nimport (\n", Replace: "$0\t\"cmd/compile/internal/dst\"\n"},
			{In: "func ggloblnod(", Find: "\tflags := 0\n", Replace: "\tdst.MarkVariable(s, nam)\n$0"},
		}},
		{File: "cmd/internal/obj/objfile.go", Edits: []Edit{
			{In: "func (w *writer) Sym(", Find: "\tflag2 := uint8(0)\n", Replace: "\tif s.DstOwn() {\n\t\tflag |= 1 << 7 // none of those in package goobj\n\t}\n$0"},
		}},
		{File: "cmd/internal/objabi/flag.go", Edits: []Edit{
			{In: "func (versionFlag) Set(", Find: "\tfmt.Printf(\"%s version %s%s\\n\", name, buildcfg.Version, p)\n", Replace: "\tfmt.Printf(\"%s version %s%s dst=%s\\n\", name, buildcfg.Version, p, dstKey)\n"},
		}},
		{File: "cmd/link/internal/loader/loader.go", Edits: []Edit{
			{In: "func (st *loadState) preloadSyms(", Find: "\t\tif osym.Local() {\n", Replace: "\t\tr.dstNoteOwn(gi, osym)\n$0"},
		}},
		{File: "cmd/link/internal/ld/data.go", Edits: []Edit{
			{In: "func (ctxt *Link) dodata(", Find: "\t\tst := state.symType(s)\n", Replace: "\t\tst := state.dstPlace(s, state.symType(s))\n"},
			{In: "func (p *GCProg) AddSym(", Find: "\tldr := p.ctxt.loader\n", Replace: "\tif dstFlat[s] {\n\t\treturn\n\t}\n$0"},
			{In: "func (state *dodataState) dodataSect(", Find: "\t// Set alignment, construct result\n", Replace: "\tdstSort(symn, sl)\n\n$0"},
		}},
	}
}

// layoutPatches place the functions that most seeds call together.
func layoutPatches() []Patch {
	layout := feature{"short seeds are slower", []string{"cmd/link/internal/ld/dst_hot.go"}}
	return layout.of(Patch{File: "cmd/link/internal/ld/data.go", Edits: []Edit{
		{In: "func (ctxt *Link) textaddress(", Find: "\tif *flagRandLayout != 0 {\n", Replace: "\tctxt.dstGroupHot()\n$0"},
	}})
}

// defaultsPatches make the compiler faster.
func defaultsPatches() []Patch {
	defaults := feature{"builds take longer", []string{"cmd/compile/internal/dst/defaults.go"}}
	return defaults.of(Patch{File: "cmd/compile/internal/gc/main.go", Edits: []Edit{
		{Find: "\nimport (\n", Replace: "$0\t\"cmd/compile/internal/dst\"\n"},
		{In: "func Main(", Find: "\tbase.ParseFlags()\n", Replace: "$0\tdst.SetDefaults()\n"},
		// With -linkobj=/dev/null, only the export data is wanted, as for a linter.
		{In: "func Main(", Find: "\t\tif nextFunc < len(typecheck.Target.Funcs) {\n",
			Replace: "\t\tif base.Flag.LinkObj == os.DevNull {\n\t\t\tbreak\n\t\t}\n$0"},
	}})
}
