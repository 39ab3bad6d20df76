package lab

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/dstkit/dst/internal/report"
)

// ReadSeeds returns the seeds that finished, from the results stream if the test wrote one.
func ReadSeeds(stream string) (seeds []report.Seed, err error) {
	data, err := os.ReadFile(stream)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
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
