package modcopy

import (
	"cmp"
	"errors"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/gocmd"
)

// DefaultGo is the Go version that the go command assumes for a module without a go line.
const DefaultGo = "1.16"

// vendoredLine matches a module in vendor/modules.txt: its path, version and optional Go version.
var vendoredLine = regexp.MustCompile(`(?m)^# (\S+) (v\S+).*(?:\n## .*\bgo (\d\S*))?`)

// Vendors reports whether the go command builds from the vendor directory beside a go.mod or go.work file,
// given the value of -mod. See https://go.dev/ref/mod#vendoring.
func Vendors(file, mod string) bool {
	list, err := os.ReadFile(filepath.Join(filepath.Dir(file), "vendor", "modules.txt"))
	isWorkspace := filepath.Base(file) != "go.mod"
	if err != nil || strings.HasPrefix(string(list), "## workspace") != isWorkspace {
		return false
	}
	if mod != "" {
		return mod == "vendor"
	}
	parsed, err := Parse(file, modfile.ParseLax) // it also finds the go line of a workspace
	return err == nil && parsed.Go != nil && version.Compare("go"+parsed.Go.Version, "go1.14") >= 0
}

// vendored returns the modules in the vendor directory beside a go.mod or go.work file, if the build
// uses one. The go command rejects a vendor directory that does not match the edited file, so each
// module becomes a replacement. The build still uses the user's sources and needs no network.
func (c Copy) vendored(file string) (modules []Override, err error) {
	if !Vendors(file, c.Mod) {
		return nil, nil
	}
	root := filepath.Dir(file)
	list, err := os.ReadFile(filepath.Join(root, "vendor", "modules.txt"))
	for _, m := range vendoredLine.FindAllStringSubmatch(string(list), -1) {
		dir := filepath.Join(root, "vendor", filepath.FromSlash(m[1]))
		err = errors.Join(err, Standalone(c.Overlay, dir, m[1], m[3]))
		modules = append(modules, Override{module.Version{Path: m[1], Version: m[2]}, module.Version{Path: dir}})
	}
	return modules, err
}

// Standalone makes dir the root of a module without requirements.
func Standalone(overlay *gocmd.Overlay, dir, path, goVersion string) error {
	return overlay.Add(filepath.Join(dir, "go.mod"), fmt.Sprintf("module %s\n\ngo %s\n", path, cmp.Or(goVersion, DefaultGo)))
}
