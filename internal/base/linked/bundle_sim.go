//go:build dstsim

package linked

import _ "unsafe" // for go:linkname

//go:linkname bundle runtime.dst_bundle
func bundle() string
