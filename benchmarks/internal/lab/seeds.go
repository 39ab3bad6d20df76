package lab

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strconv"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// ReadSeeds returns the seeds that finished, from the results stream if the test wrote one.
func ReadSeeds(stream string, stdout []byte) (seeds []report.Seed, err error) {
	data, err := os.ReadFile(stream)
	if errors.Is(err, fs.ErrNotExist) {
		return legacySeeds(stdout), nil
	}
	for line := range bytes.Lines(data) {
		var e report.Entry
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("%s: %w", stream, err)
		}
		if e.Ended != nil {
			seeds = append(seeds, *e.Ended)
		}
	}
	return seeds, err
}

var (
	legacyVerdict = regexp.MustCompile(`(?m)^seed=(\d+) fingerprint=\S+ steps=\d+ virtual=\S+ (ok|skip|FAIL)`)
	legacyFailure = regexp.MustCompile(`seed (\d+) failed at \S+ of virtual time: (.*)`)
)

// legacySeeds parses the verbose output of revision 3efe85c, which has no results stream.
func legacySeeds(stdout []byte) (seeds []report.Seed) {
	failures := map[string][]event.Failure{}
	for _, m := range legacyFailure.FindAllStringSubmatch(string(stdout), -1) {
		failures[m[1]] = []event.Failure{{Message: m[2]}}
	}
	verdicts := map[string]report.Verdict{"ok": report.Passed, "skip": report.Skipped, "FAIL": report.Failed}
	for _, m := range legacyVerdict.FindAllStringSubmatch(string(stdout), -1) {
		seed, _ := strconv.ParseUint(m[1], 10, 64) // the pattern admits only digits
		seeds = append(seeds, report.Seed{Seed: seed, Verdict: verdicts[m[2]], Failures: failures[m[1]]})
	}
	return seeds
}
