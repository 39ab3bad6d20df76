package calibration

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
)

// Summary describes the profile after [Calibrator.Calibrate], without its findings.
func (c *Calibrator) Summary() string {
	var working, blocking, failing, stopping []string
	for _, m := range c.Profile.Methods {
		reason := c.stopped[m.Name]
		switch {
		case reason == "" && (m.Skip || m.Stops): // the file has said so
		case m.Skip:
			stopping = append(stopping, m.Name+" is never called: "+reason)
		case m.Stops:
			stopping = append(stopping, m.Name+" stops its node: "+reason)
		case len(m.Works) > 0:
			working = append(working, m.Name)
		case len(m.Findings) == 0 && !m.Blocks:
			failing = append(failing, m.Name+": "+cmp.Or(m.Error, "it was not called, or never returned"))
		}
		if m.Blocks {
			blocking = append(blocking, m.Name)
		}
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%d of %s succeeded in %s", len(working), text.Count(len(c.Profile.Methods), "method"), text.Count(c.runs, "run"))
	if !c.isDone {
		b.WriteString("; time ran out, so calibrate again with a larger -dst.budget")
	}
	if len(blocking) > 0 {
		b.WriteString("\nthese block: " + strings.Join(blocking, ", "))
	}
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			b.WriteString("\n" + title)
		}
		for _, line := range lines {
			b.WriteString("\n    " + text.OneLine(line))
		}
	}
	section("these never succeeded; unless an error shows a bug, add arguments that work to API.Examples, or list the method in API.Skip:", failing)
	section("these are marked in the file:", stopping)
	section("these no longer fit the client, and were removed from the file:", c.dropped)
	return b.String()
}

// Findings describes each failure that calibration has found, with its calls.
func (c *Calibrator) Findings() []string {
	blocks := c.describe(c.Profile.Findings())
	for _, f := range c.unexplained {
		blocks = append(blocks, titleOf(f)+"\n    It was not reduced to a few calls, so the file does not list it. A sweep can explain it.")
	}
	return blocks
}

// describe returns a block for each cause among some findings that the user has not accepted.
func (c *Calibrator) describe(findings []calls.Finding) (blocks []string) {
	for i, f := range findings {
		isRepeated := f.Place != "" && has(findings[:i], f)
		if !isRepeated && !c.IsKnown(f.Message) {
			blocks = append(blocks, titleOf(f)+"\n    "+strings.Join(f.Calls, "\n    "))
		}
	}
	return blocks
}

func titleOf(f calls.Finding) string {
	if f.Place == "" {
		return text.OneLine(f.Message)
	}
	return text.OneLine(f.Message) + "\n    in " + f.Place
}
