package main

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
)

// withoutDefaultTimeout keeps go test's ten minutes from ending the sweeps of -dst.time.
func withoutDefaultTimeout(args []string) []string {
	timed := os.Getenv("DST_TIME") != "" || gocmd.HasFlag(args, "dst.time")
	if !timed || gocmd.HasFlag(slices.Concat(args, strings.Fields(os.Getenv("GOFLAGS"))), "timeout", "test.timeout") {
		return args
	}
	return gocmd.WithTestFlag(args, "-timeout=0")
}

// runTest runs go test, and writes the reports that -junit and -sarif request.
func runTest(args []string, stderr io.Writer) error {
	files, args := gocmd.CutTestFlags(args, "junit", "sarif")
	args = withoutDefaultTimeout(args)
	if len(files) == 0 {
		return testModules(args, stderr)
	}
	if os.Getenv("DST_JSON") != "" || gocmd.HasFlag(args, "dst.json") {
		return gocmd.UsageError("test: -junit and -sarif cannot be used with -dst.json or DST_JSON")
	}
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	stream, err := os.CreateTemp("", "dst-results-")
	if err != nil {
		return err
	}
	defer func() { _, _ = stream.Close(), os.Remove(stream.Name()) }() // a leftover is harmless
	write := func(status error) error {
		return writeReports(ci.Sweeps(stream, sarif.Repository(dir), status), files["junit"], files["sarif"])
	}
	// Writing first ensures that an earlier run's reports do not survive if this process is killed.
	path, err := filepath.Abs(stream.Name())
	if err = errors.Join(err, write(errors.New("it did not finish")), os.Setenv("DST_JSON", path)); err != nil {
		return err
	}
	// Sweeps read the variable, whose value is new, so go test does not take them from its cache.
	status := testModules(args, stderr)
	return cmp.Or(write(status), status)
}
