package merge

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/report"
)

// overviewVersion is the format version of a stored overview. New fields do not change it.
const overviewVersion = 1

// A stored overview is the file of dst report -json.
type stored struct {
	Version int `json:"reportVersion"`
	report.Overview
}

// WriteOverview writes an overview as JSON.
func WriteOverview(w io.Writer, o *report.Overview) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "\t")
	return e.Encode(stored{overviewVersion, *o})
}

// ReadOverview reads a file that [WriteOverview] has written. Decode converts it to UTF-8.
func ReadOverview(path string, decode func([]byte) ([]byte, error)) (*report.Overview, error) {
	data, err := limit.Report.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var s stored
	data, err = decode(data)
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	lacksRow := func(t *report.Outcome) bool { return t == nil || slices.Contains(t.Rows, nil) }
	switch {
	case s.Version > overviewVersion:
		return nil, fmt.Errorf("%s: expected format version %d, found version %d, which needs a newer dst", path, overviewVersion, s.Version)
	case err != nil:
		return nil, fmt.Errorf("%s: expected a report that dst report -json has written: %w", path, err)
	case s.Version == 0 || slices.ContainsFunc(s.Tests, lacksRow) || slices.Contains(s.Absent, nil):
		return nil, fmt.Errorf("%s: expected a report that dst report -json has written, found other JSON", path)
	}
	return &s.Overview, nil
}

// HasResults reports whether a path is that of a regular file with results near its start.
func HasResults(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path) //nolint:gosec // the user's own file
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // it is only read
	start, _ := io.ReadAll(io.LimitReader(f, 1<<20))
	return huntStart.Match(start) || bytes.Contains(start, fmt.Appendf(nil, `%s%d,"package":`, entryStart, report.StreamVersion))
}
