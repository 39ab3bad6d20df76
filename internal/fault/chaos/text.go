package chaos

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/text"
)

func names[T fmt.Stringer](items []T) (all []string) {
	for _, item := range items {
		all = append(all, item.String())
	}
	return all
}

// list returns a text such as "a, b and c".
func list(hosts []Host) string { return text.List(names(hosts)) }

func partitioned(side, rest []Host) string {
	return list(side) + pick(len(side) == 1, " was", " were") + " partitioned from " + list(rest)
}

func pick[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}
