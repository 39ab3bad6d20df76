package manual

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var (
	fileComment   = regexp.MustCompile(`\A// (\S+\.go)\n`)
	statusComment = regexp.MustCompile(`# exits with status (\d{1,3})\n\z`)
	number        = regexp.MustCompile(`0x[0-9a-f]+|(\\\.go:)?\d+(\\\.\d+)?`) // in text that is already quoted
)

// File returns the name in a Go block's first line, such as "// cmd/kv/main.go". Such a block is a
// whole file for the reader to create. Any other Go block is an excerpt, and File returns "".
func (b Block) File() string {
	if m := fileComment.FindStringSubmatch(b.Text); m != nil {
		return m[1]
	}
	return ""
}

// Status returns the exit status of a shell block: N if it ends in the comment "# exits with
// status N", and otherwise 0.
func (b Block) Status() (status int) {
	if m := statusComment.FindStringSubmatch(b.Text); m != nil {
		status, _ = strconv.Atoi(m[1]) // the pattern admits only small numbers
	}
	return status
}

// Match checks that the lines of an output block occur in output, in the same order. Spacing is
// ignored, and "…" stands for any text. Numbers may differ, because seeds give other runs in other
// versions, except for fingerprints and line numbers in Go files.
func (b Block) Match(output string) error {
	for line := range strings.Lines(b.Text) {
		words := strings.Fields(regexp.QuoteMeta(line))
		pattern := number.ReplaceAllStringFunc(strings.Join(words, `[ \t]+`), func(n string) string {
			if strings.HasPrefix(n, `\.go:`) || strings.HasPrefix(n, "0x") {
				return n + `\b`
			}
			return `[\d.]+`
		})
		at := regexp.MustCompile(strings.ReplaceAll(pattern, "…", ".*")).FindStringIndex(output)
		if at == nil {
			return fmt.Errorf("expected the line %q, found none after the preceding ones", strings.TrimSpace(line))
		}
		output = output[at[1]:]
	}
	return nil
}
