package report

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/text"
)

// Block formats the report for a terminal.
func (r *Report) Block() string {
	lines := []string{fmt.Sprintf("seed %d failed: %s", r.Seed, r.Failures[0].Message)}
	if r.Diagnosis != nil {
		lines = append(lines, r.Diagnosis.Lines(12)...)
	}
	return text.Printable(strings.Join(append(lines, "rerun: "+r.Rerun), "\n"))
}
