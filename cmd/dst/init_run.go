package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/report/merge"
)

// runNewTest runs go test. If there are secrets, it hides them in the output and in the report files.
func (c *initCommand) runNewTest(args []string, stdout, stderr io.Writer) (passed bool, err error) {
	if c.secrets.Empty() {
		return testModules(args, stderr, nil) == nil, nil
	}
	dir, err := os.MkdirTemp("", "dst-output-")
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // only the user can read it
	log, logErr := os.Create(filepath.Join(dir, "log"))
	results, resultsErr := os.Create(filepath.Join(dir, "results"))
	if err := errors.Join(logErr, resultsErr); err != nil {
		return false, err
	}
	if err := os.Setenv("DST_JSON", results.Name()); err != nil {
		return false, err
	}
	defer func(saved *os.File) { os.Stdout = saved }(os.Stdout)
	os.Stdout = log // go test inherits it
	passed = testModules(args, stderr, nil) == nil

	output, err := os.ReadFile(log.Name())
	fmt.Fprintf(stdout, "%s", output)
	return passed, errors.Join(err, c.hideInResults(results.Name()), log.Close(), results.Close())
}

// hideInResults filters the report files that some results name.
func (c *initCommand) hideInResults(path string) error {
	results, err := merge.Read([]string{path})
	if err != nil {
		return err
	}
	for _, row := range results.OfCommand().Causes() {
		if file := row.Reports[0].File; file != "" {
			err = errors.Join(err, c.hideInReports(filepath.Dir(file)))
		}
	}
	return err
}

// hideInReports filters the reports in a directory. The results name only one for each failure.
func (c *initCommand) hideInReports(dir string) (err error) {
	names, _ := fs.Glob(os.DirFS(dir), "Test*_*") // the pattern is valid
	for _, name := range names {
		err = errors.Join(err, c.secrets.File(filepath.Join(dir, name)))
	}
	return err
}
