package child

import (
	"encoding/json"
	"errors"
	"io"
	"iter"

	"github.com/dstkit/dst/internal/report"
)

// Entries yields the lines of some results as they are. It ends after the first error.
func Entries(r io.Reader) iter.Seq2[report.Entry, error] {
	return func(yield func(report.Entry, error) bool) {
		for d := json.NewDecoder(r); ; {
			var e report.Entry
			err := d.Decode(&e)
			if err == nil {
				err = e.CheckVersion()
			}
			if errors.Is(err, io.EOF) || !yield(e, err) || err != nil {
				return
			}
		}
	}
}
