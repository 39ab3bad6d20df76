//go:build dst

package surroundings

import (
	"testing"

	"github.com/dstkit/dst"
)

// failsWith checks that the first seed of body fails with a message that matches pattern.
func failsWith(t *testing.T, name, pattern string, body func(*dst.World)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { dst.Run(t, body, dst.Seeds(1), dst.ExpectFailure(pattern)) })
}

// must panics on an error, which fails the seed.
func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
