package sched

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/hook"
)

// inputFormat is the line of a plan's text for a [hook.Input].
const inputFormat = "draw 0x%x gives %d of %d"

func parseInput(fields []string) (hook.Input, error) {
	var in hook.Input
	line := strings.Join(fields, " ")
	_, err := fmt.Sscanf(line, inputFormat, &in.Key, &in.Value, &in.Bound)
	if err != nil || fmt.Sprintf(inputFormat, in.Key, in.Value, in.Bound) != line {
		return in, fmt.Errorf(`expected "draw KEY gives N of N", found %q`, line)
	}
	if in.Bound != 0 && in.Value >= in.Bound {
		return in, fmt.Errorf("expected a choice below %d, found %d", in.Bound, in.Value)
	}
	return in, nil
}
