package protocol

import (
	"bytes"
	"strconv"
	"strings"
)

// An http1Dialect labels HTTP/1.0 and HTTP/1.1.
type http1Dialect struct {
	expects [2]http1Part // from each sender
}

type http1Part int

const (
	http1Header http1Part = iota
	http1Chunk
	http1Trailer
)

func startsHTTP1(from sender, w outgoing) bool {
	if from == server {
		return httpStatus(w.data) != nil
	}
	line, _ := cutLine(w.data)
	return httpTarget(line) != nil
}

func (h *http1Dialect) resumes(from sender, w outgoing) bool {
	h.expects[from] = http1Header
	return startsHTTP1(from, w)
}

// cutLine returns the first line of b without its end, and its size with it: 0 if it is incomplete.
func cutLine(b []byte) (line []byte, size int) {
	end := bytes.IndexByte(b, '\n')
	if end > 0 && b[end-1] == '\r' {
		return b[:end-1], end + 1
	}
	return b[:max(end, 0)], end + 1
}

// httpStatus returns the code in a status line, or nil.
func httpStatus(line []byte) []byte {
	if len(line) < len("HTTP/1.1 200") || !hasPrefix(line, "HTTP/1.") {
		return nil
	}
	return line[9:12]
}

// httpMethod returns the method in a request line, or nil.
func httpMethod(line []byte) []byte {
	n := span(line, func(c byte) bool { return c-'A' < 26 || c == '-' || c == '_' })
	if n == 0 || n > maxWord || !hasPrefix(line[n:], " ") {
		return nil
	}
	return line[:n]
}

// httpTarget returns the target in a request line, or nil.
func httpTarget(line []byte) []byte {
	start, end := len(httpMethod(line))+1, len(line)-len(" HTTP/1.1")
	if start == 1 || end <= start || !hasPrefix(line[end:], " HTTP/1.") {
		return nil
	}
	return line[start:end]
}

// appendRequest appends a method and the path of a target, without parameters, query or fragment.
func appendRequest[Text string | []byte](dst []byte, method, target Text) []byte {
	visible := func(c byte) bool { return ' ' < c && c <= '~' && c != '?' && c != '#' && c != ';' }
	dst = append(dst, method[:min(span(method, visible), maxWord)]...)
	target = target[:span(target, visible)]
	for range 2 { // "http:" and "//host" precede the path in the absolute form
		if len(target) == 0 || target[0] == '/' {
			break
		}
		if target = target[span(target, func(c byte) bool { return c != '/' }):]; len(target) >= 2 && target[1] == '/' {
			target = target[2:]
		}
	}
	if len(target) == 0 || target[0] != '/' {
		return dst
	}
	return append(append(dst, ' '), target[:min(len(target), maxLabel-len(dst)-1)]...)
}

func (h *http1Dialect) next(d *dialog, from sender, b []byte) int {
	line, size := cutLine(b)
	if size == 0 {
		return needMore
	}
	switch expects := &h.expects[from]; {
	case *expects == http1Chunk:
		n, err := strconv.ParseUint(string(line[:span(line, isWord)]), 16, 30)
		if err != nil {
			return malformed
		}
		if n == 0 {
			*expects = http1Trailer
		} else {
			size += int(n) + len(crlf)
		}
	case len(line) == 0:
		*expects = http1Header
	case *expects == http1Header:
		return h.header(d, from, b, line, size)
	}
	d.more(from)
	return size
}

// header labels the message in b, whose start line has size bytes.
func (h *http1Dialect) header(d *dialog, from sender, b, start []byte, size int) int {
	word := httpStatus(start)
	if from == client {
		word = httpTarget(start)
	}
	if word == nil {
		return malformed
	}
	length, chunked := -1, false
	for {
		line, n := cutLine(b[size:])
		if n == 0 {
			return needMore
		}
		if size += n; len(line) == 0 {
			break
		}
		if value, ok := headerValue(line, "content-length:"); ok {
			if length, n = decimal(value); n == 0 {
				return malformed
			}
		} else if _, ok := headerValue(line, "transfer-encoding:"); ok {
			chunked = true
		}
	}
	if from == client && d.s3 != "" {
		d.request(parseS3(d.s3, b[:size]).String(), false, true)
	} else if from == client {
		d.request(d.intern(appendRequest(d.scratch[:0], httpMethod(start), word)), false, true)
	} else {
		request := ""
		if len(d.waiting) > 0 {
			request = d.waiting[0].response.Text
		}
		d.respond(word[0] != '1', "HTTP response")
		switch status := string(word); {
		case status == "101", request == "CONNECT" && word[0] == '2':
			d.dialect, d.opaque = nil, true
			return restOfWrite
		case word[0] == '1':
			if len(d.waiting) > 0 { // the final response is a new message
				d.waiting[0].response.Continued = false
			}
			return size
		case status == "204", status == "304", strings.HasPrefix(request, "HEAD "), strings.HasPrefix(request, "Head"):
			return size
		case request == "": // it may have been HEAD, so the size of the body is unknown
			d.sides[server].lost = true
			return restOfWrite
		case length < 0 && !chunked:
			return endless
		}
	}
	if chunked {
		h.expects[from] = http1Chunk
		return size
	}
	return size + max(length, 0)
}

// headerValue returns what follows a name in lower case and its colon, if the line starts with it.
func headerValue(line []byte, name string) (value []byte, ok bool) {
	n := len(name)
	if len(line) < n || line[n-1] != ':' || line[0]|0x20 != name[0] || !bytes.EqualFold(line[:n], []byte(name)) {
		return nil, false
	}
	return line[n+span(line[n:], isSpace):], true
}

// decimal parses the number at the start of b, and returns its size too: 0 if there is none.
func decimal(b []byte) (n, size int) {
	for ; size < len(b) && isDigit(b[size]); size++ {
		if n >= endless/16 {
			return 0, 0
		}
		n = 10*n + int(b[size]-'0')
	}
	return n, size
}
