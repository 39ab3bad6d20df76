package judge

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A number counts as a time if it is near the start of a simulation, which is 1767225600 s.
var timeValue = regexp.MustCompile(`^(20\d\d-\d\d-\d\d[ T]\d\d:\d\d.{0,40}|1[78]\d{8}(\d{3}){0,3}(\.\d+)?)$`)

// firstDay begins some hours before a simulation does. The trials of a world take minutes or a few
// hours, so neither "now" nor "in 30 days" moves to another day.
var firstDay = time.Date(2025, 12, 31, 20, 0, 0, 0, time.UTC)

// dayOf returns the masked form of a value that matches timeValue, such as "<time+30d>".
func dayOf(value string) string {
	const layout, digits = "2006-01-02 15:04", 10 // of a number of seconds
	t, err := time.Parse(layout, strings.Replace(value[:min(len(value), len(layout))], "T", " ", 1))
	if err != nil {
		seconds, _ := strconv.ParseInt(value[:digits], 10, 64)
		t = time.Unix(seconds, 0)
	}
	if days := int(math.Floor(t.Sub(firstDay).Hours() / 24)); days != 0 {
		return fmt.Sprintf("<time%+dd>", days)
	}
	return anyTime
}

// daysOf returns the masked forms of the times among some values.
func daysOf(values []string) (days []string) {
	for _, v := range values {
		if timeValue.MatchString(v) {
			days = append(days, dayOf(v))
		}
	}
	return days
}

// day returns the entry of a [Varying] which says that even the day of a time varies.
func (p Place) day() Place { return Place{p.Table, p.Path + " (day)"} }

// maskTime returns the masked form of a time at a place.
func (m Mask) maskTime(p Place, value string) string {
	if m.varying[p.day()] {
		return anyTime
	}
	return dayOf(value)
}

func isMaskedTime(value string) bool { return strings.HasPrefix(value, "<time") }
