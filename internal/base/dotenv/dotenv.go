// Package dotenv reads files of environment variables, in the syntax that Docker Compose and
// github.com/joho/godotenv accept:
//
//	# a comment
//	export PORT=8080                 # "export" is optional, and "PORT: 8080" works too
//	URL=http://${HOST:-localhost}:$PORT
//	GREETING="two\nlines, and \"quotes\""
//	LITERAL='$PORT and \n are not replaced'
//
// A quoted value may have several lines. References see only the file's earlier lines, never the
// environment of the process. For the same reason, a line with only a name has no effect.
package dotenv

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

const (
	maxFile  = 1 << 20
	maxValue = 128 << 10 // Linux starts no program with a longer variable
)

// Read returns the variables of a file as NAME=value, in the file's order. A name that is set twice
// appears once, with its last value.
//
// An error names the first invalid line, and contains no value, since that may be a secret. The
// variables of the valid lines are returned with it.
func Read(path string) ([]string, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxFile {
		return nil, fmt.Errorf("%s: expected at most 1 MiB of variables, found more", path)
	}
	if data, err = text.Normalize(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return Parse(path, string(data))
}

var (
	assignment = regexp.MustCompile(`^(?:export[ \t]+)?([\pL_][\pL\d_.-]*)[ \t]*(?:([=:])|(?:#.*)?$)`)
	comment    = regexp.MustCompile(`[ \t]#.*`)
	reference  = regexp.MustCompile(`^\$(?:([A-Za-z_]\w*)|\{([A-Za-z_][\w.]*)(?:\}|(:?)([-+?])))`)
)

// Parse is like [Read] for text that has been decoded. The path is for errors.
func Parse(path, source string) (env []string, first error) {
	if strings.Contains(source, "\x00") {
		return nil, fmt.Errorf("%s: expected UTF-8, or UTF-16 with a byte order mark, found a NUL byte", path)
	}
	p := parser{lines: strings.Split(source, "\n"), values: map[string]string{}}
	for ; p.at < len(p.lines); p.at++ {
		line := p.at + 1
		if err := p.statement(); err != nil && first == nil {
			first = fmt.Errorf("%s:%d: %w", path, line, err)
		}
	}
	for _, name := range p.names {
		env = append(env, name+"="+p.values[name])
	}
	return env, first
}

type parser struct {
	lines  []string
	at     int // index of the current line
	names  []string
	values map[string]string
}

// statement reads the current line, and the further lines of a quoted value.
func (p *parser) statement() error {
	line := strings.TrimLeft(p.lines[p.at], " \t\r\u00a0\ufeff")
	if line == "" || line[0] == '#' {
		return nil
	}
	m := assignment.FindStringSubmatch(line)
	if m == nil {
		return errors.New("expected NAME=value or a # comment, found other text; quote a value that has several lines")
	}
	if m[2] == "" {
		return nil
	}
	name := m[1]
	value, err := p.value(line[len(m[0]):])
	if err != nil {
		return fmt.Errorf("in the value of %s: %w", name, err)
	}
	if _, set := p.values[name]; !set {
		p.names = append(p.names, name)
	}
	p.values[name] = value
	return nil
}

// value reads a value, given the current line after its = sign.
func (p *parser) value(rest string) (string, error) {
	trimmed := strings.TrimLeft(rest, " \t")
	if trimmed == "" || trimmed[0] != '"' && trimmed[0] != '\'' {
		return p.expand(strings.TrimSpace(comment.ReplaceAllString(rest, "")), unquotedEscapes)
	}
	quote, line := trimmed[:1], trimmed[1:]
	var lines []string
	end := closing(line, quote[0])
	for ; end < 0; end = closing(line, quote[0]) {
		if p.at++; p.at == len(p.lines) {
			return "", fmt.Errorf("expected a closing %s, found the end of the file", quote)
		}
		lines, line = append(lines, line), p.lines[p.at]
	}
	if after := strings.TrimSpace(line[end+1:]); after != "" && after[0] != '#' {
		return "", fmt.Errorf(`expected the end of line %d after the closing %s, found more text; write a quote in the value as \%[2]s`, p.at+1, quote)
	}
	raw := strings.Join(append(lines, line[:end]), "\n")
	if quote == "'" {
		return strings.ReplaceAll(raw, `\'`, "'"), nil
	}
	return p.expand(raw, quotedEscapes)
}

// closing returns the index of the first quote in s that is not escaped, or -1.
func closing(s string, quote byte) int {
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case quote:
			return i
		}
	}
	return -1
}

// Any other backslash stands for itself.
var (
	unquotedEscapes = map[string]string{`\$`: "$", "$$": "$"}
	quotedEscapes   = map[string]string{`\$`: "$", "$$": "$", `\n`: "\n", `\r`: "\r", `\t`: "\t", `\\`: `\`, `\"`: `"`}
)

// expand replaces the escapes and references in s.
func (p *parser) expand(s string, escapes map[string]string) (string, error) {
	var b strings.Builder
	for s != "" && b.Len()+len(s) <= maxValue {
		part, n := s[:1], 1
		if escaped, ok := escapes[s[:min(2, len(s))]]; ok {
			part, n = escaped, 2
		} else if part == "$" {
			var err error
			if part, n, err = p.substitute(s, escapes); err != nil {
				return "", err
			}
		}
		b.WriteString(part)
		s = s[n:]
	}
	if b.Len()+len(s) > maxValue {
		return "", errors.New("expected at most 128 KiB, found more")
	}
	return b.String(), nil
}

// substitute returns the value and the length of the reference at the start of s.
func (p *parser) substitute(s string, escapes map[string]string) (string, int, error) {
	errSyntax := errors.New("expected ${NAME} or ${NAME:-default}, found another ${; put a literal value in single quotes")
	m := reference.FindStringSubmatch(s)
	if m == nil && strings.HasPrefix(s, "${") {
		return "", 0, errSyntax
	} else if m == nil {
		return "$", 1, nil
	}
	name, operator, end := cmp.Or(m[1], m[2]), m[4], len(m[0])
	value, set := p.values[name]
	if !set && m[1] != strings.ToUpper(m[1]) { // like godotenv, leave a password such as pa$word alone
		return m[0], end, nil
	}
	if operator == "" {
		return value, end, nil
	}
	for depth := 1; depth > 0; end++ {
		switch {
		case end == len(s):
			return "", 0, errSyntax
		case s[end] == '{':
			depth++
		case s[end] == '}':
			depth--
		}
	}
	switch set = set && (m[3] == "" || value != ""); {
	case operator == "?" && !set:
		return "", 0, fmt.Errorf("expected an earlier line to set %s, found none", name)
	case operator == "-" && !set, operator == "+" && set:
		value, err := p.expand(s[len(m[0]):end-1], escapes)
		return value, end, err
	}
	return value, end, nil
}
