// Package dialect parses the settings that dst test and dst hunt have in common: seeds, shards and
// the names of environment variables.
package dialect

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"
)

// Shared names the settings that both commands accept as -NAME, -dst.NAME and a [Variable].
var Shared = []string{"seed", "seeds", "from", "part", "time", "stalls"}

// JoinStalls makes one argument of -dst.stalls and a duration that follows it. Since the value is
// optional, package flag would take it for the end of the flags.
func JoinStalls(args []string) (joined []string) {
	for _, arg := range args {
		_, err := time.ParseDuration(arg)
		if last := len(joined) - 1; err == nil && last >= 0 && (joined[last] == "-dst.stalls" || joined[last] == "--dst.stalls") {
			joined[last] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

// A Value is the text of one setting.
type Value struct {
	Text   string
	Source string // for errors: "-dst.seed=7" or "DST_SEED=7"
	Flag   bool   // it is from the command line
}

// A Choice holds the settings that select seeds.
type Choice struct {
	Seed, Seeds, From, Part Value
}

// OneSeed reports whether -dst.seed or its variable selects the seeds.
func (c Choice) OneSeed() bool {
	return c.Seed.Flag || c.Seed.Text != "" && !c.Seeds.Flag && !c.From.Flag
}

// Requested returns the seeds that the user requested, or nil. A flag overrides the environment,
// and one seed overrides several. Doubt says why the user may have meant other seeds.
func (c Choice) Requested() (seeds Seeds, doubt string, err error) {
	if c.OneSeed() {
		text, source := c.Seed.Text, c.Seed.Source
		if text == "" {
			return nil, "", fmt.Errorf("%s: no seed is given; write -dst.seed=42", source)
		}
		n, err := ParseSeed(text)
		if err != nil {
			return nil, "", fmt.Errorf("%s: %w", source, err)
		}
		return Seeds{{n, n}}, "", nil
	}
	text, source := c.Seeds.Text, c.Seeds.Source
	switch {
	case text == "" && c.Seeds.Flag:
		return nil, "", fmt.Errorf("%s: no seeds are given; %s", source, seedsHelp)
	case text == "":
		return nil, "", nil
	case text == "kept":
		return Seeds{}, "", nil // they run in any case
	}
	grouped, joined := thousands.MatchString(text), strings.ReplaceAll(text, ",", "")
	if grouped && strings.Contains(text, ",0") {
		return nil, "", fmt.Errorf("%s: expected numbers without thousands separators, since commas separate seeds; write %s", source, joined)
	}
	if seeds, err = ParseSeeds(text); err != nil {
		return nil, "", fmt.Errorf("%s: %w", source, err)
	}
	if grouped {
		doubt = fmt.Sprintf("%s is a list of %d seeds; if the commas are thousands separators, write %s", source, seeds.Len(), joined)
	}
	return seeds, doubt, nil
}

// Move returns seeds that count from 1, moved so that they start where From says. Seeds that the user
// named stay as they are, so that a rerun command works in the environment of its sweep.
func (c Choice) Move(seeds Seeds) (Seeds, error) {
	if c.From.Text == "" && !c.From.Flag || c.OneSeed() || len(seeds) == 0 {
		return seeds, nil
	}
	if !IsCount(c.Seeds.Text) {
		if c.Seeds.Flag && !c.From.Flag {
			return seeds, nil
		}
		return nil, fmt.Errorf("%s needs a count of seeds, but %s names them; remove one of the two", c.From.Source, c.Seeds.Source)
	}
	first, err := ParseSeed(c.From.Text)
	if c.From.Text == "new" {
		first, err = newSeed(), nil
	}
	last := first + seeds.Len() - 1
	if err != nil {
		return nil, fmt.Errorf("%s: expected the first seed, or the word new", c.From.Source)
	} else if last < first {
		return nil, fmt.Errorf("%s: %d seeds from there go beyond the largest seed; start lower", c.From.Source, seeds.Len())
	}
	return Seeds{{first, last}}, nil
}

// newSeed returns a seed that no earlier run has reached, since a seed takes longer than a
// microsecond. It is below 2^53, so programs that read JSON numbers as floats do not round it.
//
//dst:ignore wallclock outside of worlds
var newSeed = sync.OnceValue(func() uint64 { return uint64(time.Now().UnixMicro()) })

// thousands matches a count or a range in which the commas could be thousands separators,
// as in 1,234,567 or in the Indian 12,34,567.
var thousands = regexp.MustCompile(`(^|-)([1-9]\d{0,2}(,\d{3})*|[1-9]\d?(,\d{2})+),\d{3}($|-)`)
