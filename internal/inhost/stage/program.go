//go:build dstsim

package stage

import (
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/linked"
)

// Program is like [dst.Main] for a program that the hunt has linked under a name, such as
// [service.Program.LinkedName]. If the program needs cgo, it is like [dst.Executable].
func Program(name string, args ...string) func() error {
	run := dst.Main // a direct call takes only constants
	if linked.LookupExecutable(name) != nil {
		run = dst.Executable
	}
	return run(name, args...)
}
