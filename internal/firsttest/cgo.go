package firsttest

import (
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
)

// chooseRunner selects dst.Executable for a main package that cannot do without cgo. Others start
// with dst.Main, which finds more bugs.
func (t *Test) chooseRunner(invocation *gocmd.Invocation) {
	if t.target.entry != nil {
		return
	}
	t.runner = programs.Main
	t.cgo, _ = programs.FindCgo(invocation, t.target.mainName(t.cwd)) // the build reports errors
	if t.cgo.Needed {
		t.runner = programs.Executable
	}
}

// cgoPackage returns the package because of which the test uses dst.Executable, or "".
func (t *Test) cgoPackage() string {
	if t.runner != programs.Executable {
		return ""
	}
	return t.cgo.Package
}
