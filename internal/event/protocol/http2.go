package protocol

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"strconv"
)

// The framing of HTTP/2 (RFC 9113).
const (
	http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeader  = 9

	frameData         = 0
	frameHeaders      = 1
	frameReset        = 3
	frameSettings     = 4
	framePushPromise  = 5
	frameGoAway       = 7
	frameContinuation = 9

	flagEndStream  = 0x01
	flagEndHeaders = 0x04
	flagPadded     = 0x08
	flagPriority   = 0x20
)

var http2Errors = []string{
	"NO_ERROR", "PROTOCOL_ERROR", "INTERNAL_ERROR", "FLOW_CONTROL_ERROR", "SETTINGS_TIMEOUT",
	"STREAM_CLOSED", "FRAME_SIZE_ERROR", "REFUSED_STREAM", "CANCEL", "COMPRESSION_ERROR",
	"CONNECT_ERROR", "ENHANCE_YOUR_CALM", "INADEQUATE_SECURITY", "HTTP_1_1_REQUIRED",
}

// reasons names the common status codes, since HTTP/2 sends only the number.
var reasons = map[string]string{
	"100": "Continue", "200": "OK", "201": "Created", "202": "Accepted", "204": "No Content",
	"206": "Partial Content", "301": "Moved Permanently", "302": "Found", "304": "Not Modified",
	"307": "Temporary Redirect", "400": "Bad Request", "401": "Unauthorized", "403": "Forbidden",
	"404": "Not Found", "408": "Request Timeout", "409": "Conflict", "412": "Precondition Failed",
	"429": "Too Many Requests", "500": "Internal Server Error", "502": "Bad Gateway",
	"503": "Service Unavailable", "504": "Gateway Timeout",
}

// codeName returns names[code], or the number if it has no name.
func codeName(names []string, code uint32) string {
	if code < uint32(len(names)) {
		return names[code]
	}
	return "code " + strconv.FormatUint(uint64(code), 10)
}

type frame struct {
	kind, flags byte
	id          uint32 // of the HTTP/2 stream
	payload     []byte // without padding and priority
	offset      int    // of payload in the frame
	size        int
}

// parseFrame parses the frame at the start of b, which must be complete.
func parseFrame(b []byte) (f frame, ok bool) {
	if len(b) < frameHeader {
		return f, false
	}
	f = frame{kind: b[3], flags: b[4], id: streamID(b[5:]), offset: frameHeader}
	f.size = frameSize(b)
	if f.size > len(b) {
		return f, false
	}
	end := f.size
	if f.flags&flagPadded != 0 && (f.kind == frameData || f.hasHeaders()) && end > frameHeader {
		end -= int(b[frameHeader])
		f.offset++
	}
	if f.flags&flagPriority != 0 && f.kind == frameHeaders {
		f.offset += 5
	}
	if f.kind == framePushPromise {
		f.offset += 4 // the promised stream
	}
	if f.offset > end {
		return f, false
	}
	f.payload = b[f.offset:end:end]
	return f, true
}

func streamID(b []byte) uint32 { return binary.BigEndian.Uint32(b) &^ (1 << 31) }

func (f frame) hasHeaders() bool { return f.kind == frameHeaders || f.kind == framePushPromise }

// parseFrames is like parseFrame, but joins a header block with its CONTINUATION frames.
func parseFrames(b []byte) (frame, bool) {
	f, ok := parseFrame(b)
	for next := f; ok && f.hasHeaders() && next.flags&flagEndHeaders == 0; {
		next, ok = parseFrame(b[f.size:])
		ok = ok && next.kind == frameContinuation && next.id == f.id
		f.payload, f.size = append(f.payload, next.payload...), f.size+next.size
	}
	return f, ok
}

// A halfStream is one direction of an HTTP/2 stream.
type halfStream struct {
	protocol    Name
	name        string // of the request or response; for gRPC, the method
	first, last *unit
	request     *unit // nil on the client's side
	encoded     bool  // the body is compressed
	ended       bool
	grpcFraming
}

// An http2Decoder decodes one direction of a connection.
type http2Decoder struct {
	*stream
	hpack    hpackDecoder
	halves   map[uint32]*halfStream
	requests map[uint32]*halfStream // the client's halves; nil on the client's side
}

// http2 decodes HTTP/2 and gRPC.
func (c conversation) http2() bool {
	if !bytes.HasPrefix(c.client.rest(), []byte(http2Preface)) {
		return false
	}
	c.client.pos += len(http2Preface)
	client := http2Decoder{stream: c.client, halves: map[uint32]*halfStream{}}
	client.takeFrames()
	server := http2Decoder{stream: c.server, halves: map[uint32]*halfStream{}, requests: client.halves}
	if f, ok := parseFrame(server.rest()); ok && f.kind == frameSettings {
		server.takeFrames()
	} else {
		takeHTTPResponse(c.server, "", nil) // the server may only speak HTTP/1
	}
	return true
}

func (d *http2Decoder) takeFrames() {
	for {
		f, ok := parseFrames(d.rest())
		if !ok || !d.takeFrame(f) {
			break
		}
	}
	for _, half := range d.halves {
		if half.inMessage() && d.pos == d.size() {
			half.last.incomplete = true
		}
	}
}

// takeFrame consumes f and reports whether it is valid.
func (d *http2Decoder) takeFrame(f frame) bool {
	switch half := d.halves[f.id]; {
	case f.hasHeaders():
		h, ok := d.hpack.decode(f.payload)
		if !ok || !d.takeHeaders(f, h) {
			return false
		}
	case f.kind == frameData && half == nil:
		return false
	case f.kind == frameData && half.protocol == GRPC:
		d.takeGRPCData(half, f)
	case f.kind == frameData:
		half.last = d.join(half.last, f.size, HTTP2, half.name+continued, half.request)
		if !half.encoded && half.last.body == "" {
			half.last.body = Printable(f.payload)
		}
	case f.kind == frameReset && len(f.payload) == 4:
		d.takeReset(f)
	case f.kind == frameGoAway && len(f.payload) >= 8:
		text := "GOAWAY " + codeName(http2Errors, binary.BigEndian.Uint32(f.payload[4:]))
		d.take(f.size, HTTP2, text, nil).body = Printable(f.payload[8:])
	default:
		d.pos += f.size
	}
	if half := d.halves[f.id]; half != nil && f.kind <= frameHeaders && f.flags&flagEndStream != 0 {
		half.ended = true
	}
	return true
}

func (d *http2Decoder) takeReset(f frame) {
	code, half := binary.BigEndian.Uint32(f.payload), d.halves[f.id]
	text := "RST_STREAM " + codeName(http2Errors, code)
	switch request := d.requests[f.id]; {
	case request != nil && code == 0 && half != nil && half.ended:
		d.pos += f.size // routine after a complete response
	case request != nil:
		d.take(f.size, request.protocol, text, request.first)
	case half != nil:
		d.take(f.size, half.protocol, text+" for "+half.name, nil)
	default:
		d.take(f.size, HTTP2, text, nil)
	}
}

// takeHeaders consumes a header block and reports whether it is valid at this point.
func (d *http2Decoder) takeHeaders(f frame, h headers) bool {
	method, status := h[":method"], h[":status"]
	name := status + " " + reasons[status]
	if method != "" {
		name = redact(method + " " + cmp.Or(h[":path"], h[":authority"]))
	}
	half := d.halves[f.id]
	switch {
	case f.kind == framePushPromise:
		d.take(f.size, HTTP2, "PUSH_PROMISE "+name, nil)
		return true
	case method != "" || status != "":
		half = &halfStream{protocol: HTTP2, name: name, encoded: h["content-encoding"] != ""}
		request := d.requests[f.id]
		if request != nil {
			half.request = request.first
		}
		if isGRPC(h) && method == "POST" {
			name = h[":path"]
			half.protocol, half.name = GRPC, name
		} else if isGRPC(h) && status == "200" && request != nil && request.protocol == GRPC {
			name = request.name + " response headers"
			half.protocol, half.name = GRPC, request.name
		}
		half.first = d.take(f.size, half.protocol, name, half.request)
		half.first.awaits = method != ""
		half.last, d.halves[f.id] = half.first, half
	case half == nil:
		return false
	default: // trailers
		// Only the response of a successful unary call is one message with its status.
		if half.inMessage() || half.messages > 1 || half.messages == 1 && h["grpc-status"] != "0" {
			half.last.incomplete = half.inMessage()
			half.last, half.grpcFraming = nil, grpcFraming{}
		}
		half.last = d.join(half.last, f.size, half.protocol, half.name+" (trailers)", half.request)
	}
	if half.protocol == GRPC && half.request != nil {
		half.last.text = cmp.Or(grpcStatus(h), half.last.text)
	}
	return true
}
