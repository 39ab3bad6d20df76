package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/gocmd"
)

// shared holds the settings of [dialect.Shared] that the user gave, by name.
type shared map[string]dialect.Value

// defineShared defines both spellings of the shared flags, except for some short ones. Their values
// are for [sharedFlags] to read.
func defineShared(flags *flag.FlagSet, except ...string) {
	for _, name := range dialect.Shared {
		if name == "stalls" { // as in a test binary, its value is optional
			flags.BoolFunc("dst."+name, "", func(string) error { return nil })
		} else {
			flags.String("dst."+name, "", "")
		}
		if !slices.Contains(except, name) {
			flags.String(name, "", "")
		}
	}
}

// sharedFlags returns the shared settings among some flags. The last one of a name applies, in
// whichever spelling.
func sharedFlags(flags gocmd.Flags) (shared, error) {
	c := shared{}
	for _, f := range flags {
		if name := strings.TrimPrefix(f.Name, "dst."); slices.Contains(dialect.Shared, name) {
			c[name] = dialect.Value{Text: strings.TrimSpace(f.Value), Source: f.String(), Flag: true}
			if err := checkShared(name, c[name].Text, "flag -"+f.Name); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// checkShared checks the value of one setting, which came from a flag or variable.
func checkShared(name, value, from string) (err error) {
	v := dialect.Value{Text: value, Source: fmt.Sprintf("invalid value %q for %s", value, from), Flag: true}
	switch {
	case value == "":
		return errors.New(v.Source + ": expected a value")
	case name == "seed":
		_, _, err = dialect.Choice{Seed: v}.Requested()
	case name == "seeds":
		_, _, err = dialect.Choice{Seeds: v}.Requested()
	case name == "from":
		_, err = dialect.Choice{From: v}.Move(dialect.Count(1))
	case name == "part":
		_, _, err = dialect.FindShard(v, os.LookupEnv)
	case name == "time":
		if d, err := time.ParseDuration(value); err != nil || d <= 0 {
			return errors.New(v.Source + ": expected a duration above 0, such as 10m")
		}
	case name == "stalls":
		if d, err := trial.ParseMaxStall(value); err != nil || d < 0 {
			return errors.New(v.Source + ": expected a duration such as 200ms, 0 for no stalls, or 1 for the default")
		}
	}
	return err
}

func (c shared) has(name string) bool { return c[name].Text != "" }

func (c shared) choice() dialect.Choice {
	return dialect.Choice{Seed: c["seed"], Seeds: c["seeds"], From: c["from"], Part: c["part"]}
}

// printNotices prints messages that do not affect the exit status.
func printNotices(stderr io.Writer, notices []string) {
	for _, n := range notices {
		fmt.Fprintf(stderr, "%s: %s\n", program, text.Printable(n))
	}
}
