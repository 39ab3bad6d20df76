package gocmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// Source returns the directory of the source that this command was built from: a clone, or a
// version in the module cache.
func Source() (string, error) {
	if _, file, _, ok := runtime.Caller(0); ok && filepath.IsAbs(file) {
		dir := filepath.Join(filepath.Dir(file), "..", "..")
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	var m struct{ Dir, Error string }
	cmd := exec.Command("go", "mod", "download", "-json", Module+"@"+ModuleVersion())
	cmd.Dir = os.TempDir()   // in a module, it may add to go.sum
	out, err := cmd.Output() //dst:ignore escape the go command downloads modules
	if err = cmp.Or(err, json.Unmarshal(out, &m)); err != nil {
		return "", fmt.Errorf("cannot find the source of %s %s: %s", Module, ModuleVersion(), cmp.Or(m.Error, err.Error()))
	}
	return m.Dir, nil
}
