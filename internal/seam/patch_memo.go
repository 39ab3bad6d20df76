package seam

import "slices"

// memoPatches let processes share the results of pure functions that most programs call as they
// start, and the hashes of passwords. See files/internal/sync/dst_memo.go.txt.
func memoPatches() []Patch {
	bcrypt := feature{"each process computes its bcrypt hashes again", []string{"cmd/compile/internal/noder/dst_bcrypt.go"}}
	regexp := feature{"each process compiles its regular expressions again", []string{"regexp/dst_shared.go"}}
	json := feature{"each process analyzes its JSON types again", []string{"encoding/json/dst_shared.go", "encoding/json/v2/dst_shared.go"}}
	return slices.Concat(
		bcrypt.of(Patch{File: "cmd/compile/internal/noder/noder.go", Edits: []Edit{
			{In: "func LoadPackage(", Find: "unified(m, noders)", Replace: "unified(m, dstMemoizeBcrypt(noders))"},
		}}),
		regexp.of(Patch{File: "regexp/regexp.go", Edits: []Edit{
			{In: "func Compile(", Find: "compile(expr, syntax.Perl, false)", Replace: "dstCompile(expr)"},
		}}),
		json.of(Patch{File: "encoding/json/encode.go", Edits: []Edit{
			{In: "func cachedTypeFields(", Find: "typeFields(t)", Replace: "dstFields.Get(t, typeFields)"},
		}}, Patch{File: "encoding/json/v2/arshal_default.go", Edits: []Edit{
			{In: "func makeStructArshaler(", Find: "makeStructFields(t)", Replace: "dstStructFields(t)"},
		}}),
	)
}
