package cache

import (
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
)

// A Size is a number of bytes.
type Size int64

var units = []string{"B", "KiB", "MiB", "GiB", "TiB"}

// String rounds the size for display.
func (s Size) String() string {
	n, unit := float64(s), 0
	for ; n >= 1024 && unit < len(units)-1; unit++ {
		n /= 1024
	}
	if n < 10 {
		return strconv.FormatFloat(math.Round(n*10)/10, 'f', -1, 64) + units[unit]
	}
	return fmt.Sprintf("%.0f%s", n, units[unit])
}

// LimitVariable is the environment variable that sets the size limit.
const LimitVariable = "DST_CACHE_SIZE"

const (
	defaultLimit Size = 4 << 30

	// Off is the limit of a cache that is not pruned automatically, not even by age.
	Off Size = math.MaxInt64
)

// Limit returns the size to which the cache is pruned.
func Limit() (Size, error) {
	value := strings.TrimSpace(os.Getenv(LimitVariable))
	switch value {
	case "":
		return defaultLimit, nil
	case "off":
		return Off, nil
	}
	for i, unit := range units {
		digits, ok := strings.CutSuffix(value, unit)
		if n, err := strconv.ParseInt(digits, 10, 64); ok && err == nil && n > 0 && n < int64(Off)>>(10*i) {
			return Size(n) << (10 * i), nil
		}
	}
	return 0, fmt.Errorf("%s: expected a positive integer with a unit, such as 500MiB or 10GiB, or off; found %q; correct or unset it", LimitVariable, value)
}
