package protocol

import (
	"encoding/binary"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

const (
	framePriority     = 2
	framePing         = 6
	frameWindowUpdate = 8
)

// An http2Dialect labels HTTP/2 and gRPC. It decodes only the client's header blocks.
type http2Dialect struct {
	hpack   hpackDecoder
	streams map[uint32]Label // the next label of each open stream's response
	resumed bool             // some header blocks were not decoded
}

func startsHTTP2(w outgoing) bool {
	return hasPrefix(w.data, http2Preface) || w.isFramed(frameHeader, plausibleFrameSize)
}

func (h *http2Dialect) resumes(from sender, w outgoing) bool {
	if from == client {
		// Indexes count from the newest entry, so those of later entries are still right.
		h.hpack, h.resumed = hpackDecoder{}, true
	}
	return startsHTTP2(w)
}

func frameSize(header []byte) int { return frameHeader + int(binary.BigEndian.Uint32(header)>>8) }

// plausibleFrameSize returns 0 unless a header is that of a common frame.
func plausibleFrameSize(header []byte) int {
	const ack = 0x01
	size, flags, id := frameSize(header), header[4], binary.BigEndian.Uint32(header[5:])
	n, ofRequest, ok := size-frameHeader, id%2 == 1 && id < 1<<24, false
	switch header[3] {
	case frameData:
		ok = ofRequest && flags&^(flagEndStream|flagPadded) == 0
	case frameHeaders, frameContinuation:
		ok = ofRequest && n > 0 && flags&^(flagEndStream|flagEndHeaders|flagPadded|flagPriority) == 0
	case framePriority:
		ok = ofRequest && n == 5
	case frameReset:
		ok = ofRequest && n == 4
	case frameSettings:
		ok = id == 0 && flags <= ack && n%6 == 0
	case framePing:
		ok = id == 0 && flags <= ack && n == 8
	case frameGoAway:
		ok = id == 0 && flags == 0 && n >= 8
	case frameWindowUpdate:
		ok = (id == 0 || ofRequest) && flags == 0 && n == 4
	}
	if !ok {
		return 0
	}
	return size
}

func (h *http2Dialect) next(d *dialog, from sender, b []byte) int {
	d.latest[from] = Label{}
	switch {
	case len(b) < frameHeader:
		return needMore
	case hasPrefix(b, http2Preface[:frameHeader]):
		return len(http2Preface)
	case from == server && httpStatus(b) != nil: // the server only speaks HTTP/1
		return malformed
	}
	kind, id := b[3], streamID(b[5:])
	if kind == frameReset && from == server { // after a client's, the server may still respond
		delete(h.streams, id)
	}
	if kind != frameData && kind != frameHeaders {
		return frameSize(b)
	}
	l, known := h.streams[id]
	if !known {
		l = Label{Text: "HTTP/2 request", Role: point.Response, Fixed: true}
	}
	size := frameSize(b)
	switch {
	case from == server:
		l.Continued = l.Continued || kind == frameData
		d.add(server, l)
		if b[4]&flagEndStream != 0 {
			delete(h.streams, id)
		} else if known && !l.Continued {
			l.Continued = true
			h.streams[id] = l
		}
		return size
	case kind == frameHeaders:
		f, ok := parseFrames(b)
		if !ok {
			return needMore
		}
		request := h.request(d, f.payload, l)
		if size = f.size; h.hpack.failed {
			return malformed
		}
		if !known { // otherwise, these are trailers
			if l = request; h.streams == nil || len(h.streams) >= maxWaiting {
				h.streams = map[uint32]Label{}
			}
			h.streams[id] = l
		}
	}
	d.add(client, Label{Text: l.Text, Role: point.Request, Fixed: l.Fixed, Continued: known || kind == frameData})
	return size
}

// request decodes a header block. It returns l with the request's name, if the block reveals that.
func (h *http2Dialect) request(d *dialog, block []byte, l Label) Label {
	var method, path, contentType string
	h.hpack.sparse = true
	for h.hpack.block = block; len(h.hpack.block) > 0 && !h.hpack.failed; {
		switch f := h.hpack.field(); f.name {
		case ":method":
			method = f.value
		case ":path":
			path = f.value
		case "content-type":
			contentType = f.value
		}
	}
	if method == "" || path == "" && method != "CONNECT" {
		return l
	}
	text := appendRequest(d.scratch[:0], method, path)
	// The content type may be in a table entry that was never seen.
	grpc := isGRPCType(contentType) || contentType == "" && h.resumed && looksLikeGRPC(path)
	if l.Fixed = grpc && hasPrefix(text, "POST /"); l.Fixed {
		text = text[len("POST "):]
	}
	if len(text) > 0 {
		l.Text = d.intern(text)
	}
	return l
}

// looksLikeGRPC reports whether a path has the form "/package.Service/Method".
func looksLikeGRPC(path string) bool {
	service, method, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return strings.Contains(service, ".") && method != "" && method[0]-'A' < 26 && span(method, isWord) == len(method)
}
