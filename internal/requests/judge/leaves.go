package judge

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A leaf is one value of a row or a response. The elements of an array share their paths, so their
// order does not count.
type leaf struct{ path, value string }

const null = answer.Null

// fieldLeaves returns the leaves of a row or a message.
func fieldLeaves(fields []wire.Field) (list []leaf) {
	for _, f := range fields {
		switch {
		case f.Null:
			list = append(list, leaf{f.Name, null})
		case f.Value == "null": // JSON that is as empty as {}
		case answer.IsJSON([]byte(f.Value)):
			list = appendJSON(list, f.Name, answer.JSON([]byte(f.Value)))
		case postgresArray.MatchString(f.Value): // its length counts even if its elements vary
			list = append(list, leaf{f.Name, f.Value}, leaf{f.Name + ".length", strconv.Itoa(strings.Count(f.Value, ",") + 1)})
		default:
			list = append(list, leaf{f.Name, f.Value})
		}
	}
	return list
}

var postgresArray = regexp.MustCompile(`^\{[[:print:]]+\}$`)

// appendJSON appends the scalars of JSON. A key that looks like an ID is a value too.
func appendJSON(list []leaf, path string, n answer.Node) []leaf {
	if n.Kind == answer.Scalar {
		return append(list, leaf{path, n.Value})
	}
	for _, part := range n.Parts {
		switch {
		case n.Kind == answer.List:
			list = appendJSON(list, path+"[]", part)
		case strings.HasPrefix(point.Mask(part.Name), "*"):
			list = appendJSON(append(list, leaf{path + ".key", part.Name}), path+".*", part)
		default:
			list = appendJSON(list, path+"."+part.Name, part)
		}
	}
	return list
}

var (
	textBreak    = regexp.MustCompile(`[<\n]`)
	variableWord = regexp.MustCompile(`[\w+/=%&#;.:-]*\d[\w+/=%&#;.:-]*|[\w+/=%-]{16,}`)
)

// replyLeaves returns the leaves of a reply. A page has one for each tag or line, whose path is that
// text without its numbers and tokens.
func replyLeaves(r wire.Reply) (list []leaf) {
	addText := func(prefix, s string) {
		if s = strings.TrimSpace(s); s != "" {
			list = append(list, leaf{prefix + variableWord.ReplaceAllString(s, "*"), s})
		}
	}
	addText("Location ", r.First.Header.Get("Location"))
	for _, cookie := range r.First.Header.Values("Set-Cookie") {
		name, _, _ := strings.Cut(cookie, "=")
		list = append(list, leaf{"Set-Cookie " + point.Mask(name), "set"})
	}
	if body := bytes.TrimSpace(r.Last.Body); answer.IsJSON(body) || string(body) == "null" {
		return appendJSON(list, "body", answer.JSON(body))
	}
	for _, part := range textBreak.Split(string(r.Last.Body), -1) {
		addText("text ", part)
	}
	return list
}

// isZero reports whether a value is one that code has when it ignores an error.
func (l leaf) isZero() bool {
	if strings.HasPrefix(l.path, "text ") {
		return strings.ReplaceAll(l.path, "*", "0") == "text "+l.value && l.path != "text "+l.value
	}
	return slices.Contains([]string{"", "0", "false", null, "0001-01-01T00:00:00Z", "00000000-0000-0000-0000-000000000000"}, l.value)
}

// canonical returns the value, which is equal for all spellings of a number.
func (l leaf) canonical() string {
	number, err := strconv.ParseFloat(l.value, 64)
	if err != nil {
		return l.value
	}
	return strconv.FormatFloat(number, 'g', -1, 64)
}
