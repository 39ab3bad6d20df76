package cpu

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Of is like Total, for a child that has yet to be waited for. It returns 0 without Linux's /proc.
func Of(pid int) time.Duration {
	const tick = 10 * time.Millisecond
	const firstTime, times = 11, 4 // among the fields that follow the name
	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	stat := string(data)
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) < firstTime+times {
		return 0
	}
	var total time.Duration
	for _, field := range fields[firstTime : firstTime+times] {
		ticks, _ := strconv.Atoi(field) // the kernel writes numbers
		total += time.Duration(ticks) * tick
	}
	return total
}
