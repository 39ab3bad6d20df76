package link

import (
	"fmt"
	"path/filepath"

	"github.com/dstkit/dst/internal/gocmd"
)

// An Optional is a package below inhost that only some test binaries need.
type Optional string

// The optional packages.
const (
	Servers Optional = "servers"
	Docker  Optional = "docker"

	// Hunted is empty. It tells the linker to initialize the tested packages only in the simulation.
	Hunted Optional = "hunted"
)

// forwardOptional adds the packages through which tests import the optional ones.
func (o *Overlay) forwardOptional(toolkit string) error {
	for _, name := range []Optional{Servers, Docker} {
		text := fmt.Sprintf("package %s\n\nimport _ \"%s/internal/inhost/%[1]s\"\n", name, gocmd.Module)
		if err := o.Add(filepath.Join(toolkit, "inhost", string(name), "forward.go"), text); err != nil {
			return err
		}
	}
	return o.Add(filepath.Join(toolkit, "inhost", string(Hunted), "hunted.go"), "package hunted\n")
}

// imports returns the declarations that link optional packages.
func imports(optional []Optional) (text string) {
	for _, name := range optional {
		text += fmt.Sprintf("import _ \"%s/inhost/%s\"\n", gocmd.Module, name)
	}
	return text
}
