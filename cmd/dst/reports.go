package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/report/ci"
)

// writeReports writes the files that -junit and -sarif name.
func writeReports(run *ci.Run, junit, sarif string, secrets secret.Set) error {
	asJUnit := func(w io.Writer) error { return run.JUnit(secret.Writer{To: w, Filter: secrets.Markup}) }
	asSARIF := func(w io.Writer) error { return run.SARIF(secret.Writer{To: w, Filter: secrets.JSON}) }
	return errors.Join(writeReport(junit, asJUnit), writeReport(sarif, asSARIF))
}

// writeReport writes a report to path, unless that is empty.
func writeReport(path string, write func(io.Writer) error) error {
	if path == "" {
		return nil
	}
	var b bytes.Buffer
	if err := errors.Join(write(&b), os.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
		return err
	}
	return os.WriteFile(path, b.Bytes(), 0o666)
}
