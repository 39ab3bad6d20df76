//go:build dst

// Package calibration_test tests package autocall with protobuf, gRPC and connect-go, which the root module
// does not require.
package calibration_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/tests/child"
)

func TestChild(t *testing.T) { child.Main(t) }

// A project is a directory in which a child runs.
type project struct {
	t          *testing.T
	child, dir string
}

func newProject(t *testing.T, name string) project {
	t.Helper()
	t.Parallel()
	return project{t: t, child: name, dir: t.TempDir()}
}

func (p project) run(args ...string) child.Result {
	p.t.Helper()
	return child.RunIn(p.t, p.dir, p.child, nil, append(args, "-test.timeout=10m")...)
}

func (p project) calibrate() child.Result {
	p.t.Helper()
	return p.run("-dst.calibrate", "-dst.seeds=8")
}

func (p project) file() child.Result {
	p.t.Helper()
	return child.Result{Out: child.ReadFile(p.t, filepath.Join(p.dir, "testdata", "TestChild.calls"))}
}

// method returns the lines of a method in the calibration file.
func (p project) method(name string) child.Result {
	p.t.Helper()
	_, rest, _ := strings.Cut(p.file().Out, "method "+name+"\n")
	lines, _, _ := strings.Cut(rest, "\n\n")
	return child.Result{Out: lines}
}
