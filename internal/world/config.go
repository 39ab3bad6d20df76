package world

import (
	"os"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/sweep/harness"
)

// A Config holds the options of a test. The options of package dst with the same names set its fields.
type Config struct {
	harness.Options
	Limit          time.Duration // of virtual time, or 0 for sched.DefaultLimit
	Resources      limit.Set
	AllowPanics    bool
	CollectGarbage bool
	Antithesis     bool
	NoQuirks       bool
	AllowedLeaks   []string // names of functions
}

// ResolveLimits combines the defaults, the options and the environment.
func (c *Config) ResolveLimits() error {
	asked, err := limit.Parse(os.Getenv(limit.Variable))
	c.Resources = limit.Defaults().With(c.Resources).With(asked)
	return err
}
