//go:build linux

package native

import (
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/sched"
)

// A System runs nothing on this architecture.
type System struct{}

// New returns a system.
func New(*sched.World, *installed.Manifest) *System { return nil }

// Run returns an error.
func (*System) Run(*kernel.Process, string, *linked.Executable) error { return stub.Check() }

// Close does nothing.
func (*System) Close() {}
