package main

import (
	"cmp"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
)

// runTest runs go test, and writes the reports that -junit and -sarif request.
func runTest(args []string, stderr io.Writer) error {
	files, args := cutReportFlags(args)
	if len(files) == 0 {
		return testModules(args, stderr)
	}
	if line, _ := (gocmd.Syntax{Verb: "test"}).Parse(args); os.Getenv("DST_JSON") != "" || line.BinaryFlags().Has("dst.json") {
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
		return writeReports(ci.Sweeps(stream, sarif.Repository(dir), status), files.Value("junit"), files.Value("sarif"))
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

// cutReportFlags removes -junit and -sarif where they precede a package. Anywhere else they may
// belong to the test binary.
func cutReportFlags(args []string) (files gocmd.Flags, rest []string) {
	own := new(flag.FlagSet)
	own.String("junit", "", "")
	own.String("sarif", "", "")
	line, _ := gocmd.Syntax{Verb: "test", Own: own}.Parse(args) // the caller parses the rest
	if len(line.Packages()) == 0 {
		return nil, args
	}
	leading := line.Leading()
	return leading.Own(), append(leading.Words(), args[leading.Len():]...)
}
