package httpfile

import (
	"encoding/json"
	"mime"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/service"
)

var (
	directiveLine = regexp.MustCompile(`^(?:#+|//+)\s*@([\w-]+)\s*=?\s*(.*)$`)
	captureArgs   = regexp.MustCompile(`^([\w.-]+)\s+(\S+)\s*(.*)$`)
	respondArgs   = regexp.MustCompile(`^(?:([A-Z]+)\s+)?(https?://[^\s/]\S*)\s+([2-5]\d\d)(?:\s+(.*))?$`)
)

// parseDirective parses a comment. Unknown directives, such as @no-log, are for the editors.
func (p *parser) parseDirective(comment string) error {
	m := directiveLine.FindStringSubmatch(comment)
	if m == nil {
		return nil
	}
	switch m[1] {
	case "name":
		p.request.Name = m[2]
	case "no-redirect":
		p.request.NoRedirect = true
	case "no-cookie-jar":
		p.request.NoCookieJar = true
	case "read":
		p.request.Read = true
	case "not-atomic":
		p.request.NotAtomic = true
	case "durable":
		p.file.Durable = true
	case "capture":
		args := captureArgs.FindStringSubmatch(m[2])
		if args == nil {
			return expected("@capture NAME FROM [PATTERN]", excerpt(m[2]), `write it like "@capture id response.headers.Location /items/(\d+)"`)
		}
		return p.addCapture(Capture{args[1], args[2], args[3]})
	case "respond":
		return p.file.addResponse(m[2])
	case "strict":
		return addSubjects(&p.file.Strict, m[2])
	case "harmless":
		return addSubjects(&p.file.Harmless, m[2])
	}
	return nil
}

// addSubjects adds the tables, columns and URLs of a directive to a list. URLs lose their schemes.
func addSubjects(list *[]string, args string) error {
	words := strings.Fields(strings.ReplaceAll(args, ",", " "))
	if len(words) == 0 {
		return expected("a table, a column or a URL", "nothing", "add one, such as users.last_seen or api.example.com/search")
	}
	for _, word := range words {
		if _, rest, ok := strings.Cut(word, "://"); ok {
			word = rest
		}
		*list = append(*list, strings.TrimSuffix(word, "/"))
	}
	return nil
}

func (p *parser) addCapture(c Capture) error {
	p.request.Captures = append(p.request.Captures, c)
	_, err := c.compile()
	return err
}

func (f *File) addResponse(args string) error {
	m := respondArgs.FindStringSubmatch(args)
	if m == nil {
		return expected("@respond [METHOD] URL STATUS [BODY]", excerpt(args), `write it like "@respond POST https://api.example.com/charges 200 {}"`)
	}
	r := service.FixedResponse{Method: m[1], URL: m[2], Body: []byte(m[4])}
	r.Status, _ = strconv.Atoi(m[3])
	if name, ok := strings.CutPrefix(m[4], "< "); ok {
		name = strings.TrimSpace(name)
		var err error
		if r.Body, err = readFile(f.beside(name)); err != nil {
			return err
		}
		r.ContentType = mime.TypeByExtension(filepath.Ext(name))
		f.responseFiles[len(f.Responses)] = name
	}
	switch {
	case r.ContentType != "" || len(r.Body) == 0:
	case json.Valid(r.Body):
		r.ContentType = "application/json"
	default:
		r.ContentType = http.DetectContentType(r.Body)
	}
	f.Responses = append(f.Responses, r)
	return nil
}
