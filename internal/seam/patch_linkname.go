package seam

// linknamePatch gives the virtual clock to libraries that reach the runtime's clocks through
// linkname directives. The runtime itself still needs the real ones.
func linknamePatch() Patch {
	return Patch{File: "cmd/compile/internal/noder/noder.go", Edits: []Edit{
		{Find: "f[1], target})", Replace: "f[1], dstLinkTarget(target)})"},
	}}
}
