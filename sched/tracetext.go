package sched

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// A trace can be kept as text, so that a run in another process can be compared with it. A step
// is a line,
//
//	1.000008898s   host reader goroutine 2 syscall read = 1	#12
//
// with the number of its stack behind a tab. After an empty line come the stacks, each as a
// line with its number ("#12") and its frames, indented. The first line has the format version and
// the number of steps; version 1 lacks it.

const (
	traceVersion = 2
	traceHeader  = "dst trace %d, %d steps"
)

// oldProcessKind matches the kind of step that the oldest traces call "host".
var oldProcessKind = regexp.MustCompile(` host (boots, |is (killed|paused|resumed)$|collects garbage: )`)

// WriteText writes the trace as text.
func (t *Trace) WriteText(out io.Writer) error {
	w := bufio.NewWriter(out)
	if _, err := fmt.Fprintf(w, traceHeader+"\n", traceVersion, len(t.Steps)); err != nil {
		return err
	}
	for i, s := range t.Steps {
		w.WriteString(t.line(i))
		if s.stack != 0 {
			fmt.Fprintf(w, "\t#%d", s.stack)
		}
		w.WriteByte('\n')
	}
	for id := 1; id < len(t.stacks); id++ {
		fmt.Fprintf(w, "\n#%d\n%s", id, t.stackText(int32(id)))
	}
	return w.Flush()
}

// A TraceText is a trace that was read back from text, such as that of another
// process.
type TraceText struct {
	lines  []string
	stacks []string          // for each line the number of its stack, or ""
	frames map[string]string // by that number

	version int
}

// Version returns the format version of the text that t was read from.
func (t *TraceText) Version() int { return t.version }

// ReadTrace reads what WriteText wrote.
func ReadTrace(in io.Reader) (*TraceText, error) {
	data, err := io.ReadAll(in)
	if err == nil {
		data, err = text.Normalize(data)
	}
	if err != nil {
		return nil, err
	}
	t := &TraceText{frames: map[string]string{}, version: 1}
	stack := ""           // whose frames are being read
	number, steps := 0, 1 // every run has a step
	for line := range strings.Lines(string(data)) {
		number++
		line = strings.TrimRight(line, " \t\r\n")
		switch {
		case line == "":
		case len(t.lines) == 0 && strings.HasPrefix(line, "dst trace "):
			_, err := fmt.Sscanf(line, traceHeader, &t.version, &steps)
			if t.version > traceVersion {
				return nil, fmt.Errorf("expected format version %d or older, found version %d, which needs a newer dst", traceVersion, t.version)
			}
			if err != nil {
				return nil, fmt.Errorf("line %d of a trace: expected a version and a number of steps, found %q", number, line)
			}
		case strings.HasPrefix(line, "#"):
			if _, err := strconv.Atoi(line[1:]); err != nil {
				return nil, fmt.Errorf("line %d of a trace: want the number of a stack, found %q", number, line)
			}
			stack = line[1:]
		case strings.HasPrefix(line, "\t"):
			if stack == "" {
				return nil, fmt.Errorf("line %d of a trace: a frame before any stack: %q", number, line)
			}
			t.frames[stack] += line + "\n"
		case line[0] < '0' || line[0] > '9':
			return nil, fmt.Errorf("line %d of a trace: expected a step, which starts with its time, found %q", number, line)
		default:
			step, id, _ := strings.Cut(line, "\t#")
			if t.version == 1 {
				step = oldProcessKind.ReplaceAllString(step, " process $1")
			}
			t.lines = append(t.lines, step)
			t.stacks = append(t.stacks, id)
		}
	}
	if len(t.lines) < steps {
		return nil, errors.New("the trace is empty or truncated")
	}
	return t, nil
}

// detail is [Trace.detail].
func (t *TraceText) detail(i int) string {
	if i >= len(t.lines) {
		return ended
	}
	text := "\t" + t.lines[i] + "\n"
	if stack := t.frames[t.stacks[i]]; stack != "" {
		return text + stack
	}
	for j := i - 1; j >= 0; j-- {
		if strings.HasSuffix(t.lines[j], " "+KindRun.String()) {
			return text + resumed + t.frames[t.stacks[j]]
		}
	}
	return text
}

// DiffText returns where an earlier run and this one diverge, or nil if they are
// the same.
func (t *Trace) DiffText(earlier *TraceText) *Divergence {
	n := min(len(t.Steps), len(earlier.lines))
	i := 0
	for i < n && t.line(i) == earlier.lines[i] {
		i++
	}
	if i == n && len(t.Steps) == len(earlier.lines) {
		return nil
	}
	return t.divergence(i, earlier.detail(i), t.detail(i))
}
