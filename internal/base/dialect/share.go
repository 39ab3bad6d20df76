package dialect

import (
	"fmt"
	"strconv"
	"strings"
)

// RacePercent returns the percentage that a value of -dst.race gives to the race build, or 0.
func RacePercent(race, budget Value) (int, error) {
	if race.Text == "" || race.Text == "0" {
		return 0, nil
	}
	number, hasUnit := strings.CutSuffix(race.Text, "%")
	percent, err := strconv.Atoi(number)
	inRange := percent >= 0 && percent < 100
	if err != nil || !hasUnit || !inRange {
		return 0, fmt.Errorf("%s: expected a share of the budget below 100%%, such as 25%%; -race applies to all seeds", race.Source)
	}
	if percent > 0 && budget.Text == "" {
		return 0, fmt.Errorf("%s: expected a budget to divide, found none; add -dst.budget=10m, or use -race for all seeds", race.Source)
	}
	return percent, nil
}
