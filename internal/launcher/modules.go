package launcher

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/seam"
)

// modules answers the container's requests for modules. It runs the user's go command, which has
// their proxies and credentials, and which verifies what it downloads.
type modules struct {
	toolchain *seam.Toolchain
	slots     chan struct{} // bounds the go commands that run at once
}

func newModules(t *seam.Toolchain) *modules { return &modules{t, make(chan struct{}, 8)} }

// A listedModule is what the go command prints about a module.
type listedModule struct {
	Version  string
	Time     time.Time
	Versions []string
	Dir      string
	Error    json.RawMessage
}

// query runs a go command that prints one module. It runs outside of any module, whose replacements
// would apply and whose go.sum would change.
func (m *modules) query(args ...string) (listedModule, error) {
	m.slots <- struct{}{}
	defer func() { <-m.slots }()
	cmd := exec.Command(m.toolchain.Go(), args...)
	cmd.Dir = "/"
	cmd.Env = append(cmd.Environ(), "GOROOT="+m.toolchain.GOROOT, "GOTOOLCHAIN=local", "GOFLAGS=-mod=mod", "GOWORK=off", "GO111MODULE=on")
	out, err := gocmd.Output(cmd)
	var listed listedModule
	var reason string
	if json.Unmarshal(out, &listed) == nil && json.Unmarshal(listed.Error, &reason) == nil {
		err = errors.New(reason) // go mod download -json prints it nowhere else
	}
	return listed, err
}

// serve returns the response to a request of the GOPROXY protocol.
func (m *modules) serve(request string) ([]byte, error) {
	escaped, file, versioned := strings.Cut(request, "/@v/")
	if !versioned {
		escaped, file = strings.TrimSuffix(request, "/@latest"), "latest.info"
	}
	name, err := module.UnescapePath(escaped)
	if err != nil {
		return nil, err
	}
	if file == "list" {
		listed, err := m.query("list", "-m", "-json", "-versions", "-retracted", name+"@latest")
		return []byte(strings.Join(listed.Versions, "\n")), err
	}
	kind := path.Ext(file)
	version, err := module.UnescapeVersion(strings.TrimSuffix(file, kind))
	if err != nil {
		return nil, err
	}
	cached := filepath.Join(m.toolchain.GOMODCACHE, "cache", "download", escaped, "@v", file)
	switch canonical := version == module.CanonicalVersion(version); {
	case kind != ".info" && kind != ".mod" && kind != ".zip":
		return nil, fmt.Errorf("expected a request of the GOPROXY protocol, found %q", request)
	case canonical && gocmd.Exists(cached):
	case kind == ".zip":
		_, err = m.query("mod", "download", "-json", name+"@"+version)
	case kind == ".mod":
		_, err = m.query("list", "-m", "-json", name+"@"+version)
	default:
		listed, err := m.query("list", "-m", "-json", name+"@"+version)
		info, _ := json.Marshal(struct { // these types have an encoding
			Version string
			Time    time.Time `json:",omitzero"`
		}{listed.Version, listed.Time})
		return info, err
	}
	data, readErr := os.ReadFile(cached)
	if readErr != nil {
		return nil, cmp.Or(err, readErr)
	}
	return data, nil
}
