// Package dotenv reads files of environment variables with the parser of Docker Compose:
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
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	compose "github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/sirupsen/logrus"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/textfile"
)

const maxFile limit.Size = 1 << 20

var (
	assignedName  = regexp.MustCompile(`(?m)^[\s\pZ]*(?:export\s+)?([^\s\pZ=:]+)[\s\pZ]*[=:]`)
	escapedDollar = regexp.MustCompile(`(?m)^[\w. -]+=[^'"#\n]*\\\$`)

	// quotedValue matches an assignment with quotes, and any text after them, which the parser would drop.
	quotedValue = regexp.MustCompile(`(?ms)^[\w. -]+[=:][ \t]*(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')[ \t]*([^\s#])?`)

	// missedComment matches a comment after a tab or an empty value, which the parser would keep in the value.
	missedComment = regexp.MustCompile(`(?m)^([\w. -]+=)(?: +|([^'"\n]*?)\t)#.*`)
)

// The parser logs the name in each reference to an unset variable, which may be part of a password.
func init() { logrus.SetOutput(io.Discard) }

// Read returns the variables of a file as NAME=value, in the file's order. A name that is set twice
// appears once, with its last value.
//
// An error contains no value, since that may be a secret. After an error in the syntax, Read also
// returns the variables of the earlier lines.
func Read(path string) ([]string, error) {
	data, err := maxFile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	data, err = textfile.Normalize(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	source := missedComment.ReplaceAllString(string(data), "$1$2")
	source += "\n" // the parser takes a final name without a newline for a value

	for _, match := range quotedValue.FindAllStringSubmatchIndex(source, -1) {
		if rest := match[2]; rest >= 0 {
			return nil, fmt.Errorf("%s:%d: expected the end of the line after a closing quote, found more text; quote the whole value", path, lineAt(source, rest))
		}
	}

	var references []string
	values, err := compose.UnmarshalWithLookup(source, func(name string) (string, bool) {
		references = append(references, name)
		return "", false
	})
	env := inOrder(source, values)
	if err != nil {
		return env, withoutValues(path, source, err)
	}
	if len(env) < len(values) {
		return env, fmt.Errorf("%s: expected one NAME=value on each line, found a value without a name or a line of its own", path)
	}
	unset := slices.DeleteFunc(references, func(name string) bool {
		_, isSet := values[name]
		return isSet
	})
	if err := checkDollars(path, source, unset); err != nil {
		return nil, err
	}
	return env, nil
}

// checkDollars refuses a $ that godotenv takes literally and Compose does not, as in the password pa$word.
func checkDollars(path, source string, unset []string) error {
	if at := escapedDollar.FindStringIndex(source); at != nil {
		return fmt.Errorf(`%s:%d: expected quotes around a value with \$, found none; put a literal value in single quotes`, path, lineAt(source, at[0]))
	}
	for _, name := range unset {
		at := strings.Index(source, "$"+name)
		if at >= 0 && name != strings.ToUpper(name) {
			return fmt.Errorf("%s:%d: expected a variable of the file after $, found other text; put a literal value in single quotes", path, lineAt(source, at))
		}
	}
	return nil
}

// inOrder returns values as NAME=value, in the order of the lines that set them.
func inOrder(source string, values map[string]string) (env []string) {
	listed := map[string]bool{}
	for _, match := range assignedName.FindAllStringSubmatch(source, -1) {
		name := match[1]
		if value, isSet := values[name]; isSet && !listed[name] {
			env = append(env, name+"="+value)
			listed[name] = true
		}
	}
	return env
}

// withoutValues rewords an error of the parser, which quotes the file.
func withoutValues(path, source string, err error) error {
	if missing, ok := errors.AsType[*template.MissingRequiredError](err); ok {
		return fmt.Errorf("%s: expected an earlier line to set %s, found none", path, missing.Variable)
	}
	if _, ok := errors.AsType[*template.InvalidTemplateError](err); ok {
		return fmt.Errorf("%s: expected ${NAME} or ${NAME:-default}, found another ${; put a literal value in single quotes", path)
	}
	position, problem, _ := strings.Cut(strings.TrimPrefix(err.Error(), "line "), ":")
	if value, ok := strings.CutPrefix(problem, " unterminated quoted value "); ok {
		return fmt.Errorf("%s:%d: expected a closing quote, found the end of the file", path, lineAt(source, strings.LastIndex(source, value)))
	}
	return fmt.Errorf("%s:%s: expected NAME=value or a # comment, found other text; quote a value that has several lines", path, position)
}

func lineAt(source string, offset int) int { return strings.Count(source[:max(offset, 0)], "\n") + 1 }
