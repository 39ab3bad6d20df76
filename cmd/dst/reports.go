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
func writeReports(run *ci.Run, junit, sarif string) error {
	asJUnit := func(w io.Writer) error { return secret.Document(w, secret.Set.Markup, run.JUnit) }
	asSARIF := func(w io.Writer) error { return secret.Document(w, secret.Set.JSON, run.SARIF) }
	return errors.Join(writeReport(junit, asJUnit), writeReport(sarif, asSARIF))
}

// hideSecrets returns writers that filter a command's output, and its JSON.
func hideSecrets(stdout, stderr io.Writer) (text, errs, json io.Writer) {
	return &secret.Writer{To: stdout, Filter: secret.Set.Text}, &secret.Writer{To: stderr, Filter: secret.Set.Text},
		&secret.Writer{To: stdout, Filter: secret.Set.JSON}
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
