package gocmd

import (
	"slices"
	"strings"
)

// WithRareCollections returns an environment in which the go command needs a fifth less time, unless
// the user has chosen a setting. The sign marks the value as dst's own, so the patched compiler and
// simulation builds ignore it.
func WithRareCollections(env []string) []string {
	chosen := slices.ContainsFunc(env, func(entry string) bool { return strings.HasPrefix(entry, "GOGC=") })
	if chosen {
		return env
	}
	return append(slices.Clip(env), "GOGC=+400")
}
