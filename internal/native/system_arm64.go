//go:build linux

package native

import (
	"errors"

	"github.com/dstkit/dst/internal/installed"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

var errArchitecture = errors.New("installed programs run only on linux/amd64, not on linux/arm64")

// A System runs nothing on this architecture.
type System struct{}

// New returns a system.
func New(*sched.World, *installed.Manifest) *System { return nil }

// Run returns an error.
func (*System) Run(*kernel.Process, string) error { return errArchitecture }

// Close does nothing.
func (*System) Close() {}
