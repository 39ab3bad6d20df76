package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/sched"
)

// The defaults of a hunt.
const (
	huntSeeds = 100
	huntTime  = 5 * time.Minute
)

// readShared returns the shared settings from the flags and the environment. A variable that
// conflicts with the flags may be meant for dst test, so it only adds a notice. Reports says
// whether the flags ask for more than the text of one run.
func (o *huntOptions) readShared(flags gocmd.Flags, reports bool) (shared, error) {
	c, err := sharedFlags(decimalSeeds(flags))
	if err != nil {
		return nil, err
	}
	if c["seeds"].Text == "kept" {
		return nil, errors.New("expected a count or ranges for -seeds, found kept; a hunt has no saved failures")
	}
	for _, name := range dialect.Shared {
		variable := dialect.Variable(name)
		value, conflict := strings.TrimSpace(os.Getenv(variable)), ""
		switch {
		case value == "" || c.has(name) || name == "seed" && c.has("seeds"):
			continue
		case o.Faults && name != "time" && name != "part":
			conflict = "runs with faults have one seed and no stalls"
		case name == "seed" && reports:
			conflict = "the run of one seed has no reports and no baseline"
		case name == "seed" && flags.Has("from", "dst.from", "part", "dst.part", "time", "dst.time"):
			conflict = "the flags ask for several seeds"
		case name == "seeds" && value == "kept":
			conflict = "a hunt has no saved failures"
		}
		if conflict != "" {
			o.Notices = append(o.Notices, variable+" is ignored: "+conflict)
		} else if err := checkShared(name, value, variable); err != nil {
			return nil, err
		} else {
			c[name] = dialect.Value{Text: value, Source: variable + "=" + value}
		}
	}
	if c.has("seed") && !c["seed"].Flag {
		o.Notices = append(o.Notices, "DST_SEED selects a single run of each test; unset it to hunt")
	}
	return c, nil
}

// decimalSeeds rewrites the other integer literals of Go, such as 1_000, which a hunt's -seed and
// -seeds accept.
func decimalSeeds(flags gocmd.Flags) gocmd.Flags {
	for i, f := range flags {
		if n, err := strconv.ParseUint(f.Value, 0, 64); err == nil && f.Name == "seed" {
			flags[i].Value = fmt.Sprint(n)
		} else if err == nil && f.Name == "seeds" {
			flags[i].Value = fmt.Sprint(min(n, dialect.MaxSeeds))
		}
	}
	return flags
}

// applyShared sets the time, stalls, schedule and seeds of a hunt. The values of c have been checked.
func (o *huntOptions) applyShared(c shared) error {
	o.Time = huntTime
	if c.has("time") {
		o.Time, _ = time.ParseDuration(c["time"].Text)
	}
	if c.has("stalls") || o.Faults {
		bound, _ := trial.ParseMaxStall(cmp.Or(c["stalls"].Text, "0"))
		o.Stalls = trial.StallsUpTo(bound)
	}
	if o.Schedule = strings.TrimSpace(os.Getenv("DST_SCHEDULE")); o.Schedule != "" {
		if err := sched.CheckStrategy(o.Schedule); err != nil {
			return fmt.Errorf("invalid value %q for DST_SCHEDULE: %w", o.Schedule, err)
		}
	}
	flexible := !c.has("seeds") && !o.Faults
	o.Budget, o.Default = flexible && c.has("time"), flexible && !c.has("time")
	o.Notices = append(o.Notices, o.unread(c.has("seed"))...)
	return o.chooseSeeds(c.choice())
}

// unread warns of the variables that neither the hunt nor, through -env, its tests get.
func (o *huntOptions) unread(oneSeed bool) []string {
	honoured := append([]string{"schedule"}, dialect.Shared...)
	if oneSeed {
		honoured = append(honoured, hunt.ReplaySettings...)
	}
	return dialect.Unread(slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains(o.Env, name)
	}), honoured)
}

// chooseSeeds sets the seeds and the shard of a hunt.
func (o *huntOptions) chooseSeeds(c dialect.Choice) error {
	all, doubt, err := c.Requested()
	if doubt != "" {
		o.Notices = append(o.Notices, doubt)
	}
	if all == nil && o.Faults {
		all = dialect.Count(1)
	} else if all == nil {
		all = dialect.Count(huntSeeds)
	}
	if o.Seeds = all; err != nil || o.replay {
		return err
	}
	if o.Seeds, err = c.Move(all); err != nil {
		return err
	} else if !slices.Equal(o.Seeds, all) {
		o.Notices = append(o.Notices, fmt.Sprintf("seeds start at %d (%s)", o.Seeds[0].Lo, c.From.Source))
	}
	// Parallel jobs often divide a hunt's packages, so the variables of CI systems alone make no shard.
	o.Shard, _, err = dialect.FindShard(c.Part, func(name string) (string, bool) {
		value, ok := os.LookupEnv(name)
		return value, ok && os.Getenv(dialect.PartsVariable) != ""
	})
	if err != nil || !o.Shard.Divided() {
		return err
	}
	share := "a share of the fault points"
	if o.Requests != "" {
		share = "a share of the requests"
	} else if all := o.Seeds; !o.Faults {
		o.Seeds = o.Shard.Pick(all)
		share = fmt.Sprintf("of the seeds %s, it has %s", all, cmp.Or(o.Seeds.String(), "none"))
	}
	o.ShardNotice = fmt.Sprintf("shard %d of %d (%s): %s. The rest runs only if the other shards hunt the same tests.",
		o.Shard.N, o.Shard.Of, o.Shard.Source, share)
	o.Notices = append(o.Notices, o.ShardNotice)
	return nil
}
