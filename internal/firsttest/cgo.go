package firsttest

import (
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/service/discover"
)

// chooseRunner selects dst.Executable for a main package that cannot do without cgo. Others start
// with dst.Main, which finds more bugs.
func (t *Test) chooseRunner() {
	if t.target.entry != nil {
		return
	}
	t.runner = programs.Main
	// Many services also link a driver for SQLite, which they do not call on another database.
	if t.options.NoTest && slices.ContainsFunc(t.survey.Drivers, customary.Server.SQL) {
		return
	}
	if t.cgo().Needed {
		t.useExecutable()
	}
}

// useExecutable selects dst.Executable, whose build may have other files.
func (t *Test) useExecutable() {
	t.runner = programs.Executable
	sources, _ := programs.FindSources(t.invocation, t.target.mainName(t.cwd), t.runner) // the build reports errors
	t.survey = discover.NewSurvey(t.target.location(), sources)
}

// cgoPackage returns the package because of which the test uses dst.Executable, or "".
func (t *Test) cgoPackage() string {
	if t.runner != programs.Executable {
		return ""
	}
	return t.cgo().Package
}
