package saved

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/calibration"
	"github.com/dstkit/dst/sched"
)

// The package comment describes the lines of a saved failure.
//
// Only the message and the plan are required. The steps are for the first call of Chaos, unless a
// line names another. Version 1 has only the two comments and the plan. Version 3 adds "deviate"
// lines to plans, version 4 stalls, version 5 binaries, version 6 steps, version 7 SQL errors,
// version 8 faults of datagrams, and version 9 "real" lines. Version 11 adds steps at lines, stalls
// and damaged files, and version 12 quirks, a selected profile and avoided faults. Version 13 adds "draw"
// lines to plans. Version 14 adds the line "listed calls", and a "call" line for each call of a generated
// workload. Version 15 adds the line "failure", with the kind, function, subject, file, line and text of a
// [cause.Symptom]. From version 13 on, a line such as "generation 11" marks a run that is as old as that
// version; it is read, but never written. Any line may be or end with a comment.
const (
	version         = 15
	firstCurrentRun = 12 // the first version whose runs today's simulator repeats
	headerLine      = "dst saved failure %d"
	rateLine        = "# under %d of %d seeds"
	failureLine     = "failure %s %q %q %q %d %q"
	failurePrefix   = "failure "
	schedulePrefix  = "schedule "
	profilePrefix   = "profile "
	avoidLine       = "avoid %q"
	avoidPrefix     = "avoid "
	stallsPrefix    = "stalls "
	binaryLine      = "binary %s %q"
	binaryPrefix    = "binary "
	realLine        = "real %s %s %q"
	realPrefix      = "real "
	chaosLine       = "chaos %d"
	chaosPrefix     = "chaos "
	generationLine  = "generation %d"
	scriptLine      = "listed calls"
	callPrefix      = "call "
	endLine         = "end"
)

// A Failure is a minimized run that is stored beside its test.
type Failure struct {
	Path       string
	Shared     bool // other tests may use its directory, so it must not be changed
	Seed       uint64
	Version    int
	OldRun     bool // an earlier simulator made its run, so its seed and decisions now give another
	Rate       Rate
	Symptom    cause.Symptom      // zero before version 15
	trial.Mode                    // that the run was made to use
	Plan       *trial.Plan        // with a decision for each step
	Scenario   *point.Scenario    // or nil
	Binaries   installed.Manifest // that the run used; their paths are only names
	body       string             // the comments and the plan, as they are in the file

	Err     error // why the file cannot be used
	Suspect error // why the file may be incomplete, which matters only if its run passes
}

// read reads a saved failure. Errors are in the result.
func read(path string, seed uint64) *Failure {
	s := &Failure{Path: path, Seed: seed, Version: 1, Plan: new(trial.Plan)}
	data, err := limit.SavedFailure.ReadFile(path)
	if err == nil {
		data, err = text.Normalize(data)
	}
	if err == nil {
		err = s.parse(string(data))
	}
	s.Err = err
	return s
}

// Inline returns the failure whose text is a part of its test. Errors are in the result.
func Inline(seed uint64, content string) *Failure {
	s := &Failure{Path: inlinePath, Shared: true, Seed: seed, Version: 1, Plan: new(trial.Plan)}
	s.Err = s.parse(content)
	return s
}

// inlinePath stands for the file of an inline failure, also in the name of its subtest.
const inlinePath = "dst.Replay"

// IsInline reports whether s comes from [Inline].
func (s *Failure) IsInline() bool { return s.Path == inlinePath }

// Source returns the lines of the option of dst.Run that has the failure inline.
func (s *Failure) Source() []string {
	lines := []string{fmt.Sprintf("dst.Replay(%d, `", s.Seed)}
	for line := range strings.Lines(s.text()) {
		line = strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "`", "`+\"`\"+`")
		lines = append(lines, "    "+line)
	}
	lines[len(lines)-1] += "`)"
	return lines
}

// checkSize refuses a text that would take far more memory to parse than a real one of its length.
func checkSize(content string) error {
	const mostLines, longestLine = 1_000_000, 1 << 20
	const advice = "check that this is the right file"
	if n := strings.Count(content, "\n"); n > mostLines {
		return fmt.Errorf("too large: expected at most %d lines, found %d; %s", mostLines, n, advice)
	}
	for line := range strings.Lines(content) {
		if len(line) > longestLine && line[0] != '#' {
			return fmt.Errorf("too large: expected lines of at most %d bytes, found one of %d; %s", longestLine, len(line), advice)
		}
	}
	return nil
}

func (s *Failure) parse(content string) error {
	if err := checkSize(content); err != nil {
		return err
	}
	lines := strings.Split(content, "\n")
	ended, hasPlan, first := false, false, true
	var scenario point.Scenario
	var script *calls.Script
	var body strings.Builder
	for i, whole := range lines {
		whole = strings.TrimSpace(whole)
		line, kept := point.CutComment(whole) // the body keeps what Write does not generate
		lines[i] = ""                         // the plan's parser gets its own lines only, with their numbers unchanged
		var r Rate
		switch {
		case first && scans(fmt.Sscanf(line, headerLine, &s.Version)):
			if s.Version > version {
				return fmt.Errorf("expected format version %d or older, found version %d, which needs a newer dst", version, s.Version)
			}
		case s.Rate.Ran == 0 && scans(fmt.Sscanf(whole, rateLine, &r.Failed, &r.Ran)):
			if r.Failed == 0 || r.Failed > r.Ran {
				return fmt.Errorf("line %d: expected a rate such as 12 of 500 seeds, found %q", i+1, whole)
			}
			s.Rate, kept = r, ""
		case line == "":
		case strings.HasPrefix(line, failurePrefix):
			c := &s.Symptom
			if !scans(fmt.Sscanf(line, failureLine, &c.Kind, &c.Function, &c.Subject, &c.Place.File, &c.Place.Line, &c.Text)) {
				return fmt.Errorf("line %d: expected the identity that dst has written, found %q; restore the line, or remove it", i+1, line)
			}
			kept = whole
		case strings.HasPrefix(line, schedulePrefix):
			s.Schedule = strings.TrimSpace(strings.TrimPrefix(line, schedulePrefix))
			if err := sched.CheckStrategy(s.Schedule); err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
		case strings.HasPrefix(line, profilePrefix):
			s.Profile = strings.TrimSpace(strings.TrimPrefix(line, profilePrefix))
			if err := chaos.CheckProfile(s.Profile); err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
		case strings.HasPrefix(line, avoidPrefix):
			if !scans(fmt.Sscanf(line, avoidLine, &s.Avoid)) {
				return fmt.Errorf(`line %d: expected a quoted list such as 'avoid "disk-error"', found %q`, i+1, line)
			}
			if _, err := point.ParseNeeds(s.Avoid); err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
		case strings.HasPrefix(line, stallsPrefix):
			d, err := time.ParseDuration(strings.TrimSpace(strings.TrimPrefix(line, stallsPrefix)))
			if s.Stalls = trial.StallsUpTo(d); err != nil || d < 0 {
				return fmt.Errorf(`line %d: expected a bound such as "stalls 50ms", found %q`, i+1, line)
			}
		case strings.HasPrefix(line, binaryPrefix):
			var b installed.Binary
			if !scans(fmt.Sscanf(line, binaryLine, &b.Digest, &b.Path)) || len(b.Digest) != installed.DigestSize {
				return fmt.Errorf("line %d: expected a digest of %d digits and a quoted name, found %q", i+1, installed.DigestSize, line)
			}
			s.Binaries.Add(b)
		case strings.HasPrefix(line, realPrefix):
			var b installed.Binary
			if !scans(fmt.Sscanf(line, realLine, &b.Aspect, &b.Digest, &b.Path)) || !slices.Contains(installed.Layout, b.Aspect) || len(b.Digest) != installed.DigestSize {
				return fmt.Errorf("line %d: expected one of %v, a digest of %d digits and a quoted path, found %q", i+1, installed.Layout, installed.DigestSize, line)
			}
			s.Binaries.Add(b)
		case point.IsStep(line):
			step, err := point.ParseStep(line)
			if err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
			scenario.Steps, s.Scenario, kept = append(scenario.Steps, step), &scenario, whole
		case strings.HasPrefix(line, chaosPrefix):
			n, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(line, chaosPrefix)))
			if scenario.Chaos, kept = n-1, whole; err != nil || n < 1 {
				return fmt.Errorf(`line %d: expected the number of a call such as "chaos 2", found %q`, i+1, line)
			}
		case scans(fmt.Sscanf(line, generationLine, new(uint))):
			s.OldRun = true
		case line == scriptLine:
			script = cmp.Or(script, new(calls.Script))
			kept = whole
		case strings.HasPrefix(line, callPrefix):
			c, err := calibration.ParseLine(whole)
			if err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
			script = cmp.Or(script, new(calls.Script))
			script.Calls = append(script.Calls, c)
			kept = whole
		case line == endLine:
			ended = true
		default:
			lines[i], kept, hasPlan = whole, whole, true
		}
		if first = first && line == ""; kept != "" {
			body.WriteString(kept + "\n")
		}
	}
	s.body = body.String()
	switch {
	case strings.TrimSpace(content) == "":
		return errors.New("the file is empty or truncated")
	case ended:
	case s.Version > 1:
		return fmt.Errorf("expected the last line %q: the file is truncated", endLine)
	case !hasPlan || !strings.HasSuffix(strings.TrimRight(content, " \t"), "\n"):
		s.Suspect = fmt.Errorf("the file looks truncated (if it is complete, add the line %q)", endLine)
	}
	s.OldRun = s.OldRun || s.Version < firstCurrentRun
	err := s.Plan.UnmarshalText([]byte(strings.Join(lines, "\n")))
	s.Plan = trial.WithScript(*s.Plan, script).Taking(s.Scenario)
	return err
}

// scans reports whether a call of fmt.Sscanf matched.
func scans(_ int, err error) bool { return err == nil }

func comment(line string) string { return "# " + text.OneLine(line) + "\n" }

// remarks returns the lines of comment that the user has added to a file about a failure. The other one has
// its message, and is the first if the words have changed.
func (s *Failure) remarks(f *event.Failure) (lines string) {
	comments := s.comments()
	own := max(0, slices.IndexFunc(comments, func(c string) bool { return summarizes(c, f.Message) }))
	for i, c := range comments {
		if i != own {
			lines += comment(c)
		}
	}
	return lines
}

// Inherit gives a new file the rate and the comments of one that it is about to replace.
func (s *Failure) Inherit(old *Failure) { s.Rate, s.body = old.Rate, old.body }

// Write stores the failure in the current format.
func (s *Failure) Write() error { return artifact.WriteString(s.Path, 0o644, s.text()) }

// Case returns the file as results hold it.
func (s *Failure) Case() *report.Case { return &report.Case{Path: s.Path, Text: s.text()} }

func (s *Failure) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, headerLine+"\n", version)
	if s.Rate.measured() {
		fmt.Fprintf(&b, rateLine+"\n", s.Rate.Failed, s.Rate.Ran)
	}
	b.WriteString(s.body)
	if s.Schedule != "" {
		b.WriteString(schedulePrefix + s.Schedule + "\n")
	}
	if s.Profile != "" {
		b.WriteString(profilePrefix + s.Profile + "\n")
	}
	if s.Avoid != "" {
		fmt.Fprintf(&b, avoidLine+"\n", s.Avoid)
	}
	if s.Stalls.Set {
		b.WriteString(stallsPrefix + s.Stalls.Max.String() + "\n")
	}
	for _, binary := range s.Binaries {
		if binary.Aspect == installed.Code {
			fmt.Fprintf(&b, binaryLine+"\n", binary.Digest, binary.Name())
		} else {
			fmt.Fprintf(&b, realLine+"\n", binary.Aspect, binary.Digest, binary.Name())
		}
	}
	b.WriteString(endLine + "\n")
	return b.String()
}

// Replace stores another run in the file.
func (s *Failure) Replace(plan *trial.Plan, scenario *point.Scenario, mode trial.Mode, f *event.Failure) error {
	if err := s.Set(plan, scenario, mode, f); err != nil {
		return err
	}
	return s.Write()
}

// Set is like Replace, but leaves the file as it is.
func (s *Failure) Set(plan *trial.Plan, scenario *point.Scenario, mode trial.Mode, f *event.Failure) error {
	mode.Focus = trial.Focus{} // the file fails in any case
	lines, err := plan.Taking(nil).MarshalText()
	if err != nil {
		return err
	}
	c := cause.Of(f).Essence()
	s.Plan, s.Scenario, s.Mode, s.Symptom = plan, scenario, mode, c
	s.Version = version
	s.OldRun = false
	s.body = comment(cause.Summary(f.Message)) + s.remarks(f)
	s.body += fmt.Sprintf(failureLine+"\n", c.Kind, c.Function, c.Subject, c.Place.File, c.Place.Line, c.Text)
	if scenario != nil {
		for _, step := range scenario.Steps {
			s.body += step.String() + "\n"
		}
		if scenario.Chaos > 0 {
			s.body += fmt.Sprintf(chaosLine+"\n", scenario.Chaos+1)
		}
	}
	if script := trial.ScriptOf(plan); script != nil {
		s.body += scriptLine + "\n" + script.String()
	}
	s.body += string(lines)
	return nil
}
