package launcher

import (
	"cmp"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// An engine is the path of the docker or podman command.
type engine string

func (e engine) String() string { return filepath.Base(string(e)) }

func (e engine) command(args ...string) *exec.Cmd { return exec.Command(string(e), args...) }

// output runs the engine and returns what it has printed.
func (e engine) output(args ...string) (string, error) {
	out, err := gocmd.Output(e.command(args...))
	return strings.TrimSpace(string(out)), err
}

// imageID returns the ID of a local image, or "".
func (e engine) imageID(name string) string {
	id, err := e.output("image", "inspect", "--format", "{{.Id}}", name)
	if err != nil {
		return ""
	}
	return id
}

// findEngine returns the first engine that is installed and responds.
func (s *Settings) findEngine() (engine, error) {
	var stopped error
	for _, name := range s.engines {
		path, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		// Unlike info, this takes only milliseconds, and it too needs the daemon or virtual machine.
		if _, err = engine(path).output("image", "ls", "--quiet", imageName); err == nil {
			return engine(path), nil
		}
		stopped = cmp.Or[error](stopped, &wire.Problem{
			Subject: "engine", Found: name + " does not respond: " + strings.Join(strings.Fields(err.Error()), " "),
			Remedy: "start its daemon or virtual machine, and check that " + name + " info works",
		})
	}
	return "", cmp.Or[error](stopped, &wire.Problem{
		Subject: "engine", Found: "simulations need a Linux container: expected " + strings.Join(s.engines, " or ") + " in PATH, found none",
		Remedy: "install Docker or Podman; see docs/install.md",
	})
}
