package sweep

import (
	"cmp"
	"os"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/sweep/setting"
)

// Seeds is a set of seeds.
type Seeds = dialect.Seeds

// timedSeeds are more than -dst.time can run.
const timedSeeds = 1_000_000_000_000

// Requested returns the seeds that the user requested, or nil.
func Requested(set *setting.Settings, warn func(notice.Notice)) (Seeds, error) {
	seeds, doubt, err := set.Requested()
	if doubt != "" {
		warn(notice.DoubtfulSetting.With(doubt))
	}
	if seeds == nil && err == nil && set.Timed() && !set.Verify && !set.Mutate {
		return dialect.Count(timedSeeds), nil
	}
	return seeds, err
}

// Move applies -dst.from to the seeds of a test.
func Move(seeds Seeds, set *setting.Settings, warn func(notice.Notice)) (Seeds, error) {
	moved, err := set.Move(seeds)
	if err == nil && !slices.Equal(moved, seeds) {
		warn(notice.SeedsMoved.With(moved[0].Lo, set.From.Source))
	}
	return moved, err
}

// Unsharded reports whether this machine is the only one.
func Unsharded(set *setting.Settings) (bool, error) {
	p, _, err := findShard(set)
	return !p.Divided(), err
}

// findShard is like [dialect.FindShard], but also divides a Slurm array that is limited by time. Its
// tasks then run as many seeds as they would otherwise, and none twice.
func findShard(set *setting.Settings) (p dialect.Shard, doubt string, err error) {
	byTime := set.Budget != setting.Unset || set.Time != setting.Unset && set.Seeds.Text == ""
	if task, err := dialect.SlurmShard(os.LookupEnv); err == nil && byTime && set.Part.Text == "" {
		return task, "", nil
	}
	return dialect.FindShard(set.Part, os.LookupEnv) // through package os, so that they are in the key of go's test cache
}

// Divide returns this machine's share of the requested seeds, and its shard.
func Divide(seeds Seeds, set *setting.Settings, warn func(notice.Notice)) (Seeds, dialect.Shard, error) {
	if seeds.Len() <= 1 {
		return seeds, dialect.Shard{}, nil // a failure that runs again
	}
	p, doubt, err := findShard(set)
	if err != nil {
		return nil, p, err
	}
	if path, ok := syscall.Getenv("TEST_SHARD_STATUS_FILE"); ok {
		_ = os.WriteFile(path, nil, 0o666) // Bazel fails a sharded test that does not create it
	}
	mine := p.Pick(seeds)
	if doubt != "" {
		warn(notice.DoubtfulSetting.With(doubt))
	}
	if p.Divided() {
		warn(notice.Shard.With(seeds, p.N, p.Of, p.Source, cmp.Or(mine.String(), "none")))
	}
	return mine, p, nil
}
