// Package setting defines the -dst flags of a test binary and their environment variables.
package setting

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/sched"
)

// Unset is the value of a number or duration that the user did not set.
const Unset = -1

// Settings are the user's choices. The flags of the same names describe them.
type Settings struct {
	dialect.Choice

	Race                                         int // in percent
	Verbose, Workers                             int
	Check, Mutate, Verify, Points, Calibrate     bool
	Budget, Shrink, Stop, Time                   time.Duration
	Schedule, Trace, Pcap, Events, Compare, JSON string
	Profile, Diagnose                            string
	Stalls                                       trial.Stalls
	Known                                        *regexp.Regexp // or nil
	Avoid                                        point.Needs
	Notices                                      notice.Policy
}

// Timed reports whether a sweep ends when its time is up.
func (s *Settings) Timed() bool { return s.Time != Unset || s.Budget != Unset }

// flags holds the flags that were given. They are parsed when a test runs, so that an error is
// not buried under the usage of all flags.
var flags = map[string]string{}

// An option is the [flag.Value] of an entry of flags.
type option struct {
	name string
	bare bool // it needs no argument
}

func (o option) String() string   { return flags[o.name] }
func (o option) IsBoolFlag() bool { return o.bare }

// separators join the values of the flags that add up when they are repeated.
var separators = map[string]string{"avoid": ";", "known": "|", "diagnose": ":"}

func (o option) Set(text string) error {
	if old, separator := flags[o.name], separators[o.name]; old != "" && text != "" && separator != "" {
		text = old + separator + text
	}
	flags[o.name] = text
	return nil
}

func init() {
	for _, f := range dialect.TestFlags {
		bare := !strings.Contains(f.Usage, "`")
		flag.Var(option{f.Name, bare}, "dst."+f.Name, f.Usage+" (or "+dialect.Variable(f.Name)+")")
	}
}

// lookup returns a setting. A flag overrides the environment.
func lookup(name string) dialect.Value {
	if text, ok := flags[name]; ok {
		return dialect.Value{Text: strings.TrimSpace(text), Source: "-dst." + name + "=" + text, Flag: true}
	}
	text := os.Getenv(dialect.Variable(name))
	return dialect.Value{Text: strings.TrimSpace(text), Source: dialect.Variable(name) + "=" + text}
}

// Load reads and checks the settings.
func Load() (Settings, error) {
	var err error
	const onOrOff = "true, false or a number"
	s := Settings{
		Choice:   dialect.Choice{Seed: lookup("seed"), Seeds: lookup("seeds"), From: lookup("from"), Part: lookup("part")},
		Schedule: lookup("schedule").Text, Profile: lookup("profile").Text, Trace: lookup("trace").Text, Pcap: lookup("pcap").Text,
		Events: lookup("events").Text, Compare: lookup("compare").Text, JSON: lookup("json").Text, Diagnose: lookup("diagnose").Text,

		Verbose:   number(&err, "v", level, onOrOff),
		Check:     number(&err, "check", level, onOrOff) > 0,
		Mutate:    number(&err, "mutate", level, onOrOff) > 0,
		Verify:    number(&err, "verify", level, onOrOff) > 0,
		Points:    number(&err, "points", level, onOrOff) > 0,
		Calibrate: number(&err, "calibrate", level, onOrOff) > 0,
		Workers:   number(&err, "workers", strconv.Atoi, "a number of processes, or 0 to use only the test process"),
		Shrink:    number(&err, "shrink", time.ParseDuration, "a duration such as 30s, or 0 to disable diagnosis"),
		Stop:      number(&err, "stop", time.ParseDuration, "a duration since the start of the run, such as 3.239ms"),
		Budget:    number(&err, "budget", positiveDuration, "a positive CPU time such as 10m"),
		Time:      number(&err, "time", positiveDuration, "a positive duration such as 10m"),
	}
	if v := lookup("known"); v.Text != "" {
		var invalid error
		if s.Known, invalid = KnownPattern(v.Text); invalid != nil {
			return s, fmt.Errorf("%s: %w", v.Source, invalid)
		}
	}
	var invalid error
	if v := lookup("avoid"); v.Text != "" {
		s.Avoid, invalid = point.ParseNeeds(v.Text)
		if invalid != nil {
			return s, fmt.Errorf("%s: %w", v.Source, invalid)
		}
	}
	s.Race, invalid = dialect.RacePercent(lookup("race"), lookup("budget"))
	if invalid != nil {
		return s, invalid
	}
	s.Notices, invalid = Notices()
	if invalid != nil {
		return s, fmt.Errorf("-dst.notices or DST_NOTICES: %w", invalid)
	}
	if d := number(&err, "stalls", trial.ParseMaxStall, "true, false or a bound such as 200ms"); d != Unset {
		s.Stalls = trial.StallsUpTo(d)
	}
	if err == nil && s.Stop != Unset && Untraced() {
		return s, fmt.Errorf("%s: expected a debugger, found none; run the test with dlv", lookup("stop").Source)
	}
	if s.Workers > 1024 {
		return s, fmt.Errorf("%s: expected a number of processes up to 1024", lookup("workers").Source)
	}
	if s.Schedule != "" {
		if err := sched.CheckStrategy(s.Schedule); err != nil {
			return s, fmt.Errorf("%s: %w", lookup("schedule").Source, err)
		}
	}
	if err := chaos.CheckProfile(s.Profile); err != nil {
		return s, fmt.Errorf("%s: %w", lookup("profile").Source, err)
	}
	return s, err
}

// Given returns those of some settings that are set, as flags that each follow a space.
func Given(names ...string) (flags string) {
	for _, name := range names {
		if text := lookup(name).Text; text != "" {
			flags += " " + rerun.Word("-dst."+name+"="+text)
		}
	}
	return flags
}

// Notices returns the policy of DST_NOTICES and of each -dst.notices, which add up.
func Notices() (notice.Policy, error) {
	lists := append(values("notices"), flags["notices"]) // which a TestMain may have set
	return notice.ParsePolicy(strings.Join(lists, ","))
}

// Last returns the value of a setting, even before the flags are parsed.
func Last(setting string) string {
	list := values(setting)
	return strings.TrimSpace(list[len(list)-1])
}

// values returns the variable of a setting, and each of its flags. It reads the arguments itself, since
// the supervisor never parses them.
func values(setting string) []string {
	lists := []string{os.Getenv(dialect.Variable(setting))}
	for i, arg := range commandLine {
		name, value, joined := strings.Cut(arg, "=")
		switch {
		case name != "-dst."+setting && name != "--dst."+setting:
		case joined:
			lists = append(lists, value)
		case i+1 < len(commandLine):
			lists = append(lists, commandLine[i+1])
		}
	}
	return lists
}

// Untraced reports whether it is certain that no debugger is attached to this process.
func Untraced() bool {
	status, err := os.ReadFile("/proc/self/status")
	return err == nil && strings.Contains(string(status), "\nTracerPid:\t0\n")
}

// number parses a setting that cannot be negative, and sets *failed if it is invalid.
func number[N int | time.Duration](failed *error, name string, parse func(string) (N, error), expected string) N {
	v := lookup(name)
	if v.Text == "" {
		return Unset
	}
	n, err := parse(v.Text)
	if err != nil || n < 0 {
		*failed = fmt.Errorf("%s: expected %s", v.Source, expected)
	}
	return n
}

func positiveDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err == nil && d == 0 {
		err = strconv.ErrRange
	}
	return d, err
}

// KnownPattern compiles the pattern of a known failure.
func KnownPattern(pattern string) (*regexp.Regexp, error) {
	re, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("%w; put literal text between \\Q and \\E", err)
	} else if re.MatchString("") {
		return nil, errors.New("expected a part of the failure's message, found a pattern that matches the empty text, and so would hide every failure")
	}
	return re, nil
}

// level parses a number, or a boolean as 0 or 1.
func level(text string) (int, error) {
	if on, err := strconv.ParseBool(text); err != nil {
		return strconv.Atoi(text)
	} else if on {
		return 1, nil
	}
	return 0, nil
}
