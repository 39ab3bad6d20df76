package main

import (
	"archive/zip"
	"io"
	"strings"

	"golang.org/x/tools/go/gcexportdata"
)

// writeAPI writes the types of a module's public packages in the format of apidiff -m -w. That
// command would compile all packages first.
func writeAPI(w io.Writer, module string) error {
	list, err := typecheck([]string{module + "/..."}, false)
	if err != nil {
		return err
	}
	archive := zip.NewWriter(w)
	header, err := archive.Create("module")
	if err != nil {
		return err
	}
	if _, err := io.WriteString(header, module); err != nil {
		return err
	}
	for _, p := range list {
		if strings.Contains(p.PkgPath, "/internal/") {
			continue
		}
		file, err := archive.Create(p.PkgPath + ".x")
		if err != nil {
			return err
		}
		if err := gcexportdata.Write(file, p.Fset, p.Types); err != nil {
			return err
		}
	}
	return archive.Close()
}
