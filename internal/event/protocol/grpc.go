package protocol

import (
	"encoding/binary"
	"strconv"
	"strings"
)

// grpcPrefix is the size of what precedes a gRPC message: a compression flag and the length.
const grpcPrefix = 5

var grpcCodes = []string{
	"OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND",
	"ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED",
	"OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED",
}

// grpcFraming tracks the boundaries of gRPC messages, which are independent of DATA frames.
type grpcFraming struct {
	messages int    // begun so far
	prefix   []byte // of the current message; empty between messages
	missing  int    // bytes of the current message, once its prefix is complete
}

func (g *grpcFraming) inMessage() bool { return len(g.prefix) > 0 }

// advance returns how many bytes of b belong to the current message. If they include the start
// of its content, and that is not compressed, it returns the content too.
func (g *grpcFraming) advance(b []byte) (n int, content []byte) {
	n = min(len(b), grpcPrefix-len(g.prefix))
	if g.prefix = append(g.prefix, b[:n]...); len(g.prefix) < grpcPrefix {
		return n, nil
	}
	length := int(binary.BigEndian.Uint32(g.prefix[1:]) &^ (1 << 31))
	if n > 0 {
		g.missing = length
	}
	part := prefix(b[n:], g.missing)
	if g.missing == length && g.prefix[0] == 0 {
		content = part
	}
	if g.missing -= len(part); g.missing == 0 {
		g.prefix = g.prefix[:0]
	}
	return n + len(part), content
}

func isGRPC(h headers) bool { return isGRPCType(h["content-type"]) }

func isGRPCType(contentType string) bool {
	subtype, ok := strings.CutPrefix(contentType, "application/grpc")
	return ok && (subtype == "" || subtype[0] == '+' || subtype[0] == ';')
}

// takeGRPCData consumes a DATA frame of a call. The first message joins the headers.
func (d *http2Decoder) takeGRPCData(half *halfStream, f frame) {
	end := d.pos + f.size
	if len(f.payload) == 0 && f.flags&flagEndStream != 0 {
		d.join(half.last, f.size, GRPC, half.name+" end of stream", half.request)
	}
	for b, framing := f.payload, f.offset; len(b) > 0; framing = 0 {
		if *d.room <= 0 {
			return
		}
		begins := !half.inMessage()
		n, content := half.advance(b)
		if begins {
			if half.messages++; half.messages > 1 {
				half.last = nil
			}
			text := half.name + " message " + strconv.Itoa(half.messages)
			half.last = d.join(half.last, framing+n, GRPC, text, half.request)
			if half.request != nil {
				half.last.text = text
			}
		} else {
			d.extend(half.last, framing+n)
		}
		if len(content) > 0 {
			half.last.body = Printable(content)
		}
		b = b[n:]
	}
	d.pos = end
}

// grpcStatus returns the status in a header block, such as "NOT_FOUND: no such key", or "".
func grpcStatus(h headers) string {
	code, err := strconv.ParseUint(h["grpc-status"], 10, 32)
	if err != nil {
		return ""
	}
	text := codeName(grpcCodes, uint32(code))
	if message := h["grpc-message"]; message != "" {
		text += ": " + redact(percentDecode(message))
	}
	return text
}

// percentDecode replaces the valid %XX escapes of s.
func percentDecode(s string) string {
	var out []byte
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c == '%' && i+2 < len(s) {
			if n, err := strconv.ParseUint(s[i+1:i+3], 16, 8); err == nil {
				c, i = byte(n), i+2
			}
		}
		out = append(out, c)
	}
	return string(out)
}
