package sweep

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/sched"
)

// A saved failure is a text file:
//
//	dst saved failure 2
//	# under 12 of 500 seeds
//	# the message of the failure
//	the lines of a sched.Plan
//	schedule pos
//	end
//
// The rate and the schedule are optional. Version 1 has only the two comments and the plan.
const (
	savedVersion  = 2
	savedHeader   = "dst saved failure %d"
	savedRate     = "# under %d of %d seeds"
	savedSchedule = "schedule "
	savedEnd      = "end"
)

// A saved is a minimized failure that is stored beside its test.
type saved struct {
	path     string
	seed     uint64
	version  int
	rate     rate
	schedule string // that the run was made to use, or ""
	plan     *sched.Plan
	body     string // the message and the plan, as they are in the file

	err     error // why the file cannot be used
	suspect error // why the file may be incomplete, which matters only if its run passes
}

// readSaved reads a saved failure. Errors are in the result.
func readSaved(path string, seed uint64) *saved {
	s := &saved{path: path, seed: seed, version: 1, plan: new(sched.Plan)}
	data, err := os.ReadFile(path)
	if err == nil {
		data, err = text.Normalize(data)
	}
	if err == nil {
		err = s.parse(string(data))
	}
	s.err = err
	return s
}

func (s *saved) parse(content string) error {
	lines := strings.Split(content, "\n")
	ended, hasPlan, first := false, false, true
	for i, line := range lines {
		line = strings.TrimSpace(line)
		lines[i] = "" // the plan's parser gets its own lines only, with their numbers unchanged
		var r rate
		switch {
		case line == "":
			continue
		case first && scans(fmt.Sscanf(line, savedHeader, &s.version)):
			if s.version > savedVersion {
				return fmt.Errorf("expected format version %d or older, found version %d, which needs a newer dst", savedVersion, s.version)
			}
		case s.body == "" && scans(fmt.Sscanf(line, savedRate, &r.failed, &r.ran)):
			if r.failed == 0 || r.failed > r.ran {
				return fmt.Errorf("line %d: expected a rate such as 12 of 500 seeds, found %q", i+1, line)
			}
			s.rate = r
		case strings.HasPrefix(line, savedSchedule):
			s.schedule = strings.TrimSpace(strings.TrimPrefix(line, savedSchedule))
			if err := sched.CheckStrategy(s.schedule); err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
		case line == savedEnd:
			ended = true
		default:
			lines[i] = line
			s.body += line + "\n"
			hasPlan = hasPlan || line[0] != '#'
		}
		first = false
	}
	switch {
	case first:
		return errors.New("the file is empty or truncated")
	case ended:
	case s.version > 1:
		return fmt.Errorf("expected the last line %q: the file is truncated", savedEnd)
	case !hasPlan || !strings.HasSuffix(strings.TrimRight(content, " \t"), "\n"):
		s.suspect = fmt.Errorf("the file looks truncated (if it is complete, add the line %q)", savedEnd)
	}
	return s.plan.UnmarshalText([]byte(strings.Join(lines, "\n")))
}

// scans reports whether a call of fmt.Sscanf matched.
func scans(_ int, err error) bool { return err == nil }

// write stores the failure in the current format.
func (s *saved) write() error {
	var b strings.Builder
	fmt.Fprintf(&b, savedHeader+"\n", savedVersion)
	if s.rate.measured() {
		fmt.Fprintf(&b, savedRate+"\n", s.rate.failed, s.rate.ran)
	}
	b.WriteString(s.body)
	if s.schedule != "" {
		b.WriteString(savedSchedule + s.schedule + "\n")
	}
	b.WriteString(savedEnd + "\n")
	if err := os.MkdirAll(filepath.Dir(s.path), 0o755); err != nil {
		return err
	}
	return writeFile(s.path, func(f *os.File) error {
		_, err := f.WriteString(b.String())
		return errors.Join(err, f.Chmod(0o644))
	})
}
