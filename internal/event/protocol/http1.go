package protocol

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/s3op"
	"github.com/dstkit/dst/internal/event"
)

const (
	crlf          = "\r\n"
	maxHTTPHeader = 1 << 20
)

var (
	requestLine = regexp.MustCompile(`^([A-Z][A-Z_-]*) (\S+) HTTP/1\.[01]\r\n`)
	statusLine  = regexp.MustCompile(`^HTTP/1\.[01] ([1-9]\d\d) ?([^\r\n]*)\r\n`)
)

// An httpHeader is the start line and the framing of an HTTP/1 message (RFC 9112).
type httpHeader struct {
	word    string // the method or the status code
	text    string
	size    int
	length  int // of the body; -1 if not declared
	chunked bool
	encoded bool // the body is compressed
}

// http1 decodes HTTP/1.0 and HTTP/1.1.
func (c conversation) http1() bool {
	for known := false; ; known = true {
		h, ok := parseHTTPHeader(c.client.rest(), requestLine)
		if !ok {
			if known {
				takeHTTPResponse(c.server, "", nil) // such as 400 or 408
			}
			return known
		}
		h.length = max(h.length, 0)
		var s3 s3op.Request
		if c.s3 != "" {
			s3 = parseS3(c.s3, c.client.rest()[:h.size])
			h.text = s3.String()
		}
		request := takeHTTP(c.client, h, nil)
		request.awaits = true
		if s3.Op.Stores() {
			request.role = event.Upload
		} else if c.s3 != "" {
			request.role = event.ObjectRequest
		}
		if switched := takeHTTPResponse(c.server, h.word, request); switched {
			c.client.takeWrites(true)
			c.server.takeWrites(true)
			return true
		}
	}
}

// takeHTTPResponse consumes the interim and final responses to a request. It reports whether the
// connection switches to another protocol.
func takeHTTPResponse(s *stream, method string, request *unit) (switched bool) {
	for {
		h, ok := parseHTTPHeader(s.rest(), statusLine)
		if !ok {
			s.takeWrites(false)
			return false
		}
		interim := h.word[0] == '1'
		switched = h.word == "101" || method == "CONNECT" && h.word[0] == '2'
		if interim || switched || method == "HEAD" || h.word == "204" || h.word == "304" {
			h.length, h.chunked = 0, false
		}
		response := takeHTTP(s, h, request)
		if request != nil && request.role == event.Upload && h.word == "200" {
			response.role = event.Stored
		}
		if switched || !interim {
			return switched
		}
	}
}

func parseHTTPHeader(b []byte, startLine *regexp.Regexp) (h httpHeader, ok bool) {
	end := bytes.Index(prefix(b, maxHTTPHeader), []byte(crlf+crlf))
	if end < 0 {
		return h, false
	}
	header := b[:end+len(crlf)]
	start := startLine.FindSubmatch(header)
	if start == nil {
		return h, false
	}
	h = httpHeader{word: string(start[1]), size: len(header) + len(crlf), length: -1}
	h.text = redact(h.word + " " + string(prefix(start[2], maxScan)))
	for line := range strings.Lines(strings.ToLower(string(header[len(start[0]):]))) {
		name, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); name {
		case "content-length":
			n, err := strconv.ParseUint(value, 10, strconv.IntSize-2)
			if err != nil || h.length >= 0 && h.length != int(n) {
				return h, false
			}
			h.length = int(n)
		case "transfer-encoding":
			h.chunked = strings.HasSuffix(value, "chunked")
		case "content-encoding":
			h.encoded = value != "identity"
		}
	}
	return h, true
}

// takeHTTP consumes a message and returns its first unit. Each part of the body that was written
// after a pause is a further unit.
func takeHTTP(s *stream, h httpHeader, request *unit) *unit {
	first := s.take(h.size, HTTP, h.text, request)
	u := first
	// consume takes n bytes of the body, which are content or else framing.
	consume := func(n int, content bool) {
		for n > 0 && s.pos < s.size() {
			piece := min(n, s.writeAt(s.pos).end-s.pos)
			payload := prefix(s.rest(), piece)
			u = s.join(u, piece, HTTP, h.text+continued, request)
			if content && !h.encoded && u.body == "" {
				u.body = Printable(payload)
			}
			n -= piece
		}
		u.incomplete = u.incomplete || content && n > 0
	}
	switch {
	case h.chunked:
		if !consumeChunks(s, consume) {
			s.takeWrites(false)
		}
	case h.length >= 0:
		consume(h.length, true)
	default:
		consume(s.size()-s.pos, true)
	}
	return first
}

// consumeChunks walks a chunked body and its trailers, and reports whether it found the end.
func consumeChunks(s *stream, consume func(n int, content bool)) bool {
	for trailers := false; ; {
		line, _, ok := bytes.Cut(s.rest(), []byte(crlf))
		if !ok {
			return false
		}
		if trailers {
			consume(len(line)+len(crlf), false)
			if len(line) == 0 {
				return true
			}
			continue
		}
		digits, _, _ := bytes.Cut(line, []byte(";"))
		n, err := strconv.ParseUint(string(bytes.TrimSpace(digits)), 16, 31)
		if err != nil {
			return false
		}
		consume(len(line)+len(crlf), false)
		if trailers = n == 0; !trailers {
			consume(int(n), true)
			consume(len(crlf), false)
		}
	}
}
