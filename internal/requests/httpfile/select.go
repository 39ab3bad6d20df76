package httpfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"

	"github.com/dstkit/dst/internal/requests/wire"
)

var (
	source   = regexp.MustCompile(`^(request|response)\.(body|headers|cookies)(?:\.(?:asJson\.|asXml\.)?(.+))?$`)
	jsonStep = regexp.MustCompile(`^(?:\.?\[(?:(-?\d+)|["']([^"']+)["']|\?\(@\.([\w-]+)\s*===?\s*["']?([^"')]*)["']?\))\]|\.([^\s.\[\]*]+))`)
	xpath    = regexp.MustCompile(`^//([\w-]+|\*)(?:\[@([\w-]+)\s*=\s*["']([^"']*)["']\])?(?:/@([\w-]+)|/text\(\))?$`)
)

// A selector returns the values that it matches in a request or a response.
type selector func(header http.Header, body []byte) []string

// Find returns the value that c captures from a request and its response.
func (c Capture) Find(sent wire.Request, resp wire.Response) (value string, ok bool) {
	find, err := c.compile()
	if err != nil {
		return "", false
	}
	header, body := resp.Header, resp.Body
	if strings.HasPrefix(c.From, "request.") {
		header, body = sent.Header, sent.Body
	}
	if values := find(header, body); len(values) > 0 {
		return values[0], true
	}
	return "", false
}

func (c Capture) compile() (selector, error) {
	find, err := compileSource(c.From)
	if err != nil || c.Pattern == "" {
		return find, err
	}
	pattern, err := regexp.Compile(c.Pattern)
	if err != nil {
		return nil, expected("a regular expression", excerpt(c.Pattern), err.Error())
	}
	return func(header http.Header, body []byte) []string {
		for _, value := range find(header, body) {
			if m := pattern.FindStringSubmatch(value); m != nil {
				return m[min(1, len(m)-1):]
			}
		}
		return nil
	}, nil
}

func compileSource(from string) (selector, error) {
	m := source.FindStringSubmatch(from)
	if m == nil {
		return nil, expected("response.body.PATH, response.headers.NAME or response.cookies.NAME", excerpt(from), "use one of these")
	}
	switch part, path := m[2], m[3]; {
	case part == "headers":
		return func(header http.Header, _ []byte) []string { return header.Values(path) }, nil
	case part == "cookies":
		return func(header http.Header, _ []byte) []string { return cookieValues(header, path) }, nil
	case path == "*" || path == "":
		return func(_ http.Header, body []byte) []string { return []string{string(body)} }, nil
	case path[0] == '/':
		return compileXPath(path)
	default:
		return compileJSONPath(path)
	}
}

// cookieValues decodes the values as a page's script does before it copies one into a header.
func cookieValues(header http.Header, name string) (values []string) {
	for _, c := range slices.Backward((&http.Response{Header: header}).Cookies()) {
		if c.Name == name {
			decoded, _ := url.PathUnescape(c.Value)
			values = append(values, cmp.Or(decoded, c.Value))
		}
	}
	return values
}

func compileJSONPath(path string) (selector, error) {
	rest, rooted := strings.CutPrefix(path, "$")
	if !rooted {
		rest = "." + rest
	}
	var steps [][]string
	for rest != "" {
		m := jsonStep.FindStringSubmatch(rest)
		if m == nil {
			return nil, expected("a JSONPath such as $.items[0].id or $.items[?(@.name=='a')].id", excerpt(path), "use only names, indexes and such filters")
		}
		steps, rest = append(steps, m), rest[len(m[0]):]
	}
	return func(_ http.Header, body []byte) []string {
		value := json.RawMessage(bytes.TrimSpace(body))
		for _, m := range steps {
			value = jsonChild(value, m[1]+m[2]+m[5], m[3], m[4])
		}
		if len(value) == 0 || string(value) == "null" {
			return nil
		}
		return []string{jsonText(value)}
	}, nil
}

// jsonChild returns the member or element with a key, or else the first element whose field has
// the wanted value. It returns nil if there is none.
func jsonChild(value json.RawMessage, key, field, want string) json.RawMessage {
	var object map[string]json.RawMessage
	if json.Unmarshal(value, &object) == nil {
		return object[key]
	}
	var array []json.RawMessage
	if json.Unmarshal(value, &array) != nil {
		return nil
	}
	for i, element := range array {
		if key == strconv.Itoa(i) || key == strconv.Itoa(i-len(array)) || key == "" && jsonText(jsonChild(element, field, "", "")) == want {
			return element
		}
	}
	return nil
}

// jsonText returns a string's contents, and any other value as written.
func jsonText(value json.RawMessage) string {
	var s string
	if json.Unmarshal(value, &s) != nil {
		return string(value)
	}
	return s
}

func compileXPath(path string) (selector, error) {
	m := xpath.FindStringSubmatch(path)
	if m == nil {
		return nil, expected("an XPath such as //input[@name='csrf']/@value", excerpt(path), `use one step, or "# @capture" with a regular expression`)
	}
	tag, key, want, result := m[1], m[2], m[3], m[4]
	return func(_ http.Header, body []byte) (values []string) {
		root, err := html.Parse(bytes.NewReader(body))
		if err != nil {
			return nil
		}
		for n := range root.Descendants() {
			matches := key == "" || slices.Contains(n.Attr, html.Attribute{Key: strings.ToLower(key), Val: want})
			if n.Type != html.ElementNode || tag != "*" && !strings.EqualFold(n.Data, tag) || !matches {
				continue
			}
			if result == "" && n.FirstChild != nil {
				values = append(values, strings.TrimSpace(n.FirstChild.Data))
			}
			for _, a := range n.Attr {
				if strings.EqualFold(a.Key, result) {
					values = append(values, a.Val)
				}
			}
		}
		return values
	}, nil
}

func (c Capture) String() string { return strings.TrimSpace(fmt.Sprint(c.From, " ", c.Pattern)) }
