package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/report/ci"
)

// writeReports writes the files that -junit and -sarif name.
func writeReports(run *ci.Run, junit, sarif string) error {
	return errors.Join(writeReport(junit, run.JUnit), writeReport(sarif, run.SARIF))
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
