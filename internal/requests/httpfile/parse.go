package httpfile

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/textfile"
)

const (
	maxErrors = 20
	methods   = `GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS`
)

var (
	commentLine  = regexp.MustCompile(`^\s*(?:#|//)`)
	variableLine = regexp.MustCompile(`^\s*@([^\s=]+)\s*=(.*)$`)
	requestLine  = regexp.MustCompile(`^(?:((?i:` + methods + `)|[A-Z]+)\s+(\S.*)|((?:https?://|/|\{\{).*|[\w.-]+(?::\d+)?/\S*))$`)
	nextRequest  = regexp.MustCompile(`^(?:` + methods + `) (?:https?://|/|\{\{)`)
	urlLine      = regexp.MustCompile(`^(?:\s*[?&]|\s+/)`)
	httpVersion  = regexp.MustCompile(`\s+HTTP/[\d.]+(?: \(Prior Knowledge\))?$`)
	headerLine   = regexp.MustCompile(`^((?:[\w!$%&'*+.^|~-]|\{\{[^{}]+\}\})+)\s*:(.*)$`)
	handlerLine  = regexp.MustCompile(`^>\s*\{%|^> +\S+\.(?:[cm]?js|ts|lua)\s*$`)
	outputLine   = regexp.MustCompile(`^(?:>>!?|<>) `) // where JetBrains saves responses
	headerOrBody = regexp.MustCompile(`^(?:[^\s=&?/:]+\s*:(?:$|[^/]|/$|/[^/])|[\[<]|\{$|\{[^{])`)
)

// These match the syntax of httpyac, Hurl and kulala, which must not become part of a body.
var (
	assertionLine = regexp.MustCompile(`^[ \t]*\?\? +(?:status|header|body|duration|js|xpath)\b`)
	foreignLine   = regexp.MustCompile(`^[ \t]*(?:HTTP +(?:\d{3}|\*)|\[(?:Asserts|Captures)\]|\{\{[+@\w ]*|< *\{%.*)[ \t]*$`)
	// Free text may have such lines by chance.
	foreignOutsideText = regexp.MustCompile(`^[ \t]*(?:\?\? |HTTP/[\d.]+ +[\d*]|\{\{[^{}\n]+(?:\{|$)|run [#.]|` +
		`\[(?:Options|Query|Form|Multipart|Cookies|BasicAuth)(?:\w*Params|FormData)?\]|(?:file|base64|hex),.*;)|^` + "```")
)

// A section is a part of the text between two separators.
type section int

const (
	inPreamble section = iota
	inHeader
	inBody
	afterBody
	skipping // after an error that makes the rest meaningless
)

type parser struct {
	file  *File
	lines []string
	line  int // the number of lines consumed
	errs  []lineError

	request *Request
	section section
	body    []string
}

type lineError struct {
	line int
	err  error
}

// Parse parses the contents of a file, and checks that its variables are defined. It reads the
// files that the requests refer to, relative to path. Each line of an error starts with "path:line:".
func Parse(path string, data []byte) (*File, error) {
	if len(data) > MaxSize {
		return nil, fmt.Errorf("%s:1: %w", path, errTooLarge)
	}
	data, err := textfile.Normalize(data)
	if err != nil {
		return nil, fmt.Errorf("%s:1: %w", path, err)
	}
	f := &File{Path: path, responseFiles: map[int]string{}, included: map[string][]byte{}}
	f.environmentErr = f.readEnvironment()
	p := &parser{file: f, lines: strings.Split(string(data), "\n"), request: &Request{}}
	for p.line < len(p.lines) && len(p.errs) <= maxErrors {
		p.line++
		if err := p.parseLine(p.lines[p.line-1]); err != nil {
			p.errs = append(p.errs, lineError{p.line, err})
		}
		if len(f.Requests) > MaxRequests {
			return nil, f.join([]lineError{{p.line, expected(fmt.Sprintf("at most %d requests", MaxRequests), "more", "split the file")}})
		}
	}
	p.endRequest()
	for _, r := range f.Requests {
		errs := f.check(r)
		p.errs = append(p.errs, errs...)
		if slices.ContainsFunc(errs, func(e lineError) bool { return e.err == errTooLarge }) {
			break // it takes long to find, and is likely to recur
		}
	}
	if len(f.Requests) == 0 && len(p.errs) == 0 {
		p.errs = []lineError{{1, expected("a request", "none", `add a line such as "GET /items"`)}}
	}
	if len(p.errs) > 0 {
		return nil, f.join(p.errs)
	}
	return f, nil
}

// join returns the first errors in the order of their lines. An error that recurs, such as an
// undefined variable, is reported once.
func (f *File) join(errs []lineError) error {
	slices.SortStableFunc(errs, func(a, b lineError) int { return a.line - b.line })
	var list []error
	seen := map[string]bool{}
	for _, e := range errs {
		if message := text.OneLine(e.err.Error()); !seen[message] && len(list) < maxErrors {
			seen[message] = true
			list = append(list, fmt.Errorf("%s:%d: %s", f.Path, e.line, message))
		}
	}
	return errors.Join(list...)
}

func (p *parser) parseLine(line string) error {
	r, trimmed := p.request, strings.TrimSpace(line)
	if strings.HasPrefix(trimmed, "###") {
		p.endRequest()
		p.request.Name = strings.Trim(trimmed, "# \t")
		return nil
	}
	if m := variableLine.FindStringSubmatch(line); m != nil {
		p.file.Variables = append(p.file.Variables, Variable{m[1], strings.TrimSpace(m[2]), len(p.file.Requests)})
		return nil
	}
	foreign := foreignLine.MatchString(line) || foreignOutsideText.MatchString(line) && !r.hasFreeText()
	switch {
	case commentLine.MatchString(line):
		return p.parseDirective(trimmed)
	case p.section == skipping, outputLine.MatchString(line), trimmed == "" && p.section != inHeader && p.body == nil:
	case p.section == inPreamble:
		return p.parseRequestLine(trimmed)
	case handlerLine.MatchString(trimmed):
		p.section = afterBody
		p.parseHandler()
	case assertionLine.MatchString(line):
		p.section = afterBody
	case foreign:
		p.section = skipping
		return expected("a header or a body", excerpt(line)+" of another dialect", `remove that part, or include a body with such text by "< ./file"`)
	case p.section == inHeader && trimmed == "":
		p.section = inBody
	case p.section == inHeader && r.Header == nil && continuesURL(line):
		r.URL += strings.TrimSpace(httpVersion.ReplaceAllString(" "+trimmed, ""))
	case p.section == inHeader && continues(line):
		r.Header[len(r.Header)-1].Value += " " + trimmed
	case p.section == afterBody && trimmed != "", nextRequest.MatchString(line) && (p.body == nil || !r.hasFreeText()):
		p.section = skipping
		return expected("the end of the request", excerpt(line), "put a line ### between requests")
	case p.section == inHeader:
		m := headerLine.FindStringSubmatch(trimmed)
		if m == nil {
			p.section = skipping
			return expected(`a header such as "Name: value"`, excerpt(line), "put an empty line before the body")
		}
		r.Header = append(r.Header, Field{m[1], strings.TrimSpace(m[2]), p.line})
	case p.section == inBody:
		p.body = append(p.body, line)
		r.bodyLines = append(r.bodyLines, p.line)
	}
	return nil
}

func continuesURL(line string) bool { return urlLine.MatchString(line) || continues(line) }

// continues reports whether a line is the continuation of a URL or a header.
func continues(line string) bool {
	indented := strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t")
	line = strings.TrimSpace(line)
	return indented && !headerOrBody.MatchString(line) && !nextRequest.MatchString(line)
}

// hasFreeText reports whether a line of the body may look like a request, as in a batch.
func (r *Request) hasFreeText() bool {
	return slices.ContainsFunc(r.Header, func(f Field) bool {
		return strings.EqualFold(f.Name, "Content-Type") && (strings.HasPrefix(f.Value, "multipart/") || strings.HasPrefix(f.Value, "text/"))
	})
}

func (p *parser) parseRequestLine(line string) error {
	p.section = skipping
	m := requestLine.FindStringSubmatch(httpVersion.ReplaceAllString(line, ""))
	switch {
	case strings.HasPrefix(line, "HTTP/"): // a pasted response, which REST Client skips too
		return nil
	case strings.HasPrefix(line, "< "):
		return expected("a request", "a pre-request script", `define its variables with "@name = value"`)
	case strings.HasPrefix(line, "{{") && !reference.MatchString(line):
		return expected("a request", "a script of another dialect", `define its variables with "@name = value"`)
	case m == nil:
		return expected(`a request such as "GET /items"`, excerpt(line), "start a comment with #")
	case m[1] == "WEBSOCKET" || m[1] == "GRPC" || m[1] == "GRAPHQL":
		return expected("an HTTP method", m[1], "remove the request, or write it as a POST with a JSON body")
	}
	r := p.request
	r.Line, r.Method, r.URL = p.line, cmp.Or(strings.ToUpper(m[1]), "GET"), m[2]+m[3]
	p.file.Requests = append(p.file.Requests, r)
	p.section = inHeader
	return nil
}

func (p *parser) endRequest() {
	p.request.Body = strings.TrimRight(strings.Join(p.body, "\n"), " \t\n")
	p.request, p.section, p.body = &Request{}, inPreamble, nil
}

func excerpt(s string) string { return strconv.Quote(text.Shorten(strings.TrimSpace(s), 60)) }
