// Package guard decides where the drop-in packages refuse to reach the real machine.
package guard

import (
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/sched"
)

// Refuses reports whether the calling goroutine may not use files or the network. That holds
// everywhere but on a host. A build with [linked.SwapTag] swaps code that plain tests use too, so
// there it holds only within a world.
func Refuses() bool {
	if sched.Current() != nil {
		return !sched.OnHost()
	}
	// With a build constraint, the tag would cause the whole simulator to be compiled again.
	return !linked.HasTag(linked.SwapTag)
}
