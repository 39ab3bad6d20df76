package protocol

import "strings"

// A redisDialect labels the Redis protocol. It takes aggregates element by element, so that values
// of any size can be skipped.
type redisDialect struct {
	open       [2]int // the elements that each sender's latest value still lacks
	subscribed bool   // in RESP2, pushes are then ordinary arrays
	unpaired   bool   // replies no longer correspond to commands
}

func startsRedis(w outgoing) bool {
	b := w.data
	count, size := respHeader(b, "*")
	if size <= 0 || count <= 0 {
		return false
	}
	word, _ := respWord(b[size:])
	return word != nil
}

func (r *redisDialect) resumes(from sender, w outgoing) bool {
	r.open[from] = 0
	if from == client {
		return startsRedis(w)
	}
	b := w.data
	line, size := cutLine(b)
	_, header := respHeader(b, "$=!*~>%|")
	return header > 0 || size == len(line)+len(crlf) && strings.IndexByte("+-:,(#_", b[0]) >= 0
}

// respHeader parses a line that has one of kinds and a length, which is -1 for null. The size may be
// needMore or malformed.
func respHeader(b []byte, kinds string) (length, size int) {
	if len(b) == 0 {
		return 0, needMore
	}
	length, digits := decimal(b[1:])
	if hasPrefix(b[1:], "-1") {
		length, digits = -1, 2
	}
	switch size = 1 + digits + len(crlf); {
	case b[0] != kinds[0] && strings.IndexByte(kinds, b[0]) < 0:
	case size > len(b):
		return 0, needMore
	case digits > 0 && hasPrefix(b[1+digits:], crlf):
		return length, size
	}
	return 0, malformed
}

// respWord parses a bulk string. The word is nil unless it can be the name of a command.
func respWord(b []byte) (word []byte, size int) {
	length, size := respHeader(b, "$")
	switch {
	case size <= 0:
		return nil, size
	case length <= 0 || length > maxWord:
		return nil, malformed
	case size+length > len(b):
		return nil, needMore
	}
	word = b[size : size+length]
	if !isLetter(word[0]) || span(word, func(c byte) bool { return isWord(c) || c == '.' || c == '-' }) < length {
		return nil, malformed
	}
	return word, size + length + len(crlf)
}

func (r *redisDialect) next(d *dialog, from sender, b []byte) int {
	var size, elements int
	switch b[0] {
	case '+', '-', ':', ',', '(', '#', '_':
		_, size = cutLine(b)
	case '$', '=', '!':
		var length int
		if length, size = respHeader(b, "$=!"); size > 0 && length >= 0 {
			size += length + len(crlf)
		}
	default:
		elements, size = respHeader(b, "*~>%|")
		if elements = max(elements, 0); b[0] == '%' {
			elements *= 2
		} else if b[0] == '|' {
			elements = 2*elements + 1 // attributes, then the value that they describe
		}
	}
	switch {
	case size <= 0:
		return size
	case r.open[from] > 0:
		if r.open[from]--; len(d.labels) == 0 {
			d.more(from)
		}
	case from == server:
		if !r.reply(d, b[0], elements, b[min(size, len(b)):]) {
			return needMore
		}
	case b[0] != '*' || elements == 0:
		return malformed
	default:
		n := r.command(d, elements, b[size:])
		if n <= 0 {
			return n
		}
		size, elements = size+n, elements-1
	}
	r.open[from] += elements
	return size
}

// command labels a command by its elements, and returns the size of the first.
func (r *redisDialect) command(d *dialog, elements int, b []byte) int {
	word, size := respWord(b)
	if word == nil {
		return size
	}
	text := appendUpper(d.scratch[:0], word)
	switch string(text) {
	case "ACL", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "FUNCTION", "LATENCY", "MEMORY", "MODULE", "OBJECT", "PUBSUB",
		"SCRIPT", "SENTINEL", "SLOWLOG", "XGROUP", "XINFO":
		if elements == 1 {
			break
		}
		if sub, n := respWord(b[min(size, len(b)):]); n == needMore {
			return needMore
		} else if sub != nil {
			text = appendUpper(append(text, ' '), sub)
		}
	}
	name := d.intern(text)
	if r.unpaired {
		d.own(client, name)
		return size
	}
	d.request(name, true, true)
	switch name {
	case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE":
		r.subscribed = true
	case "MONITOR", "SYNC", "PSYNC":
		r.unpaired = true
	case "CLIENT REPLY": // even this command may have no reply
		r.unpaired, d.waiting = true, d.waiting[:len(d.waiting)-1]
	}
	return size
}

// reply labels a server's value, whose elements are in b. It returns false if it needs more bytes.
func (r *redisDialect) reply(d *dialog, kind byte, elements int, b []byte) bool {
	if kind == '>' || kind == '*' && elements >= 3 && (r.subscribed || len(d.waiting) == 0) {
		word, size := respWord(b)
		if size == needMore {
			return false
		}
		switch text := appendUpper(d.scratch[:0], word); string(text) {
		case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE":
			if len(d.waiting) > 0 && d.waiting[0].response.Text == string(text) {
				d.respond(true, "")
			} else if d.latest[server].Text == string(text) { // one confirmation for each channel
				d.more(server)
			} else {
				d.own(server, d.intern(word))
			}
			return true
		case "MESSAGE", "PMESSAGE", "SMESSAGE", "INVALIDATE":
			r.subscribed = r.subscribed || kind == '*'
			d.own(server, d.intern(word))
			return true
		}
	}
	if kind == '>' {
		d.own(server, "Redis push")
	} else {
		d.respond(true, "Redis reply")
	}
	return true
}
