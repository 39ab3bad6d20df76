//go:build linux

package entrypoint

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/server"
)

const redisData = "/data"

// The images are built with protected mode off by default.
var (
	unprotected   = []string{"--protected-mode", "no"}
	protectedMode = regexp.MustCompile(`(?im)^[ \t]*protected-mode\s`)
)

func runRedis(c *Container, args []string) int {
	if c.Dir == "" {
		c.chdir(redisData)
	}
	if c.Image.product == valkey {
		args = slices.Concat(args, strings.Fields(c.getenv("VALKEY_EXTRA_FLAGS")))
	}
	options, decided := 0, false // the index of the first option, and whether a file sets the mode
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		server.Atomically(func() { options, decided = 1, protectedMode.MatchString(c.read(args[0])) })
	}
	if !decided {
		args = slices.Concat(args[:options], unprotected, args[options:])
	}
	return c.serve(unchanged, args, c.listening)
}
