package chaos

import (
	"fmt"
	"strings"
	"time"
)

func names[T fmt.Stringer](items []T) (all []string) {
	for _, item := range items {
		all = append(all, item.String())
	}
	return all
}

// list returns a text such as "a, b and c".
func list(hosts []Host) string {
	all := names(hosts)
	if last := len(all) - 1; last > 0 {
		return strings.Join(all[:last], ", ") + " and " + all[last]
	}
	return strings.Join(all, "")
}

func partitioned(side, rest []Host) string {
	return list(side) + pick(len(side) == 1, " was", " were") + " partitioned from " + list(rest)
}

func pick(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

// round keeps three significant digits.
func round(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}
