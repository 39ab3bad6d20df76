package seam

// memoPatches let processes share the results of pure functions that most programs call as they
// start, and the hashes of passwords. See files/internal/sync/dst_memo.go.txt.
func memoPatches() []Patch {
	return []Patch{
		{File: "cmd/compile/internal/noder/noder.go", Edits: []Edit{
			{In: "func LoadPackage(", Find: "unified(m, noders)", Replace: "unified(m, dstMemoizeBcrypt(noders))"},
		}},
		{File: "regexp/regexp.go", Edits: []Edit{
			{In: "func Compile(", Find: "compile(expr, syntax.Perl, false)", Replace: "dstCompile(expr)"},
		}},
		{File: "encoding/json/encode.go", Edits: []Edit{
			{In: "func cachedTypeFields(", Find: "typeFields(t)", Replace: "dstFields.Get(t, typeFields)"},
		}},
		{File: "encoding/json/v2/arshal_default.go", Edits: []Edit{
			{In: "func makeStructArshaler(", Find: "makeStructFields(t)", Replace: "dstStructFields(t)"},
		}},
	}
}
