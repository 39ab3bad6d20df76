package protocol

import (
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

var (
	redisName = regexp.MustCompile(`^[A-Z][A-Z0-9._-]*$`)
	// redisSecret matches the commands, options and settings that a credential follows.
	redisSecret = regexp.MustCompile(`^(AUTH2?|SETUSER|REQUIREPASS|(MASTER|PRIMARY)AUTH|PASSWORDS?|.*-PASS)$`)
)

// A redisCommand is a request that waits for replies.
type redisCommand struct {
	*unit
	name     string
	channels int // unconfirmed, if the command subscribes or unsubscribes
}

// redis decodes the Redis protocol. Inline commands look like any line protocol, and are left out.
func (c conversation) redis() bool {
	var commands []redisCommand
	paired := true // replies still correspond to commands
	for {
		v, size := parseRESP(c.client.rest(), 0)
		name := v.word(0)
		if size == 0 || !v.is("*") || !redisName.MatchString(name) || !v.items[0].is("$") {
			break
		}
		if name == "MONITOR" || name == "SYNC" || name == "PSYNC" || name == "CLIENT" && v.word(1) == "REPLY" {
			paired = false
		}
		u := c.client.take(size, Redis, name+" "+v.elements(1), nil)
		if u.awaits = paired; paired {
			u.role = event.Command
		}
		commands = append(commands, redisCommand{u, name, v.count - 1})
	}
	if len(commands) > 0 {
		takeRedisReplies(c.server, commands)
	}
	return len(commands) > 0
}

func takeRedisReplies(s *stream, waiting []redisCommand) {
	subscribed := false // in RESP2, where pushes are ordinary arrays
	for {
		v, size := parseRESP(s.rest(), 0)
		if size == 0 {
			return
		}
		u := s.take(size, Redis, v.String(), nil)
		if v.is("-!") {
			// The error for an unknown command repeats its arguments, which may be credentials.
			u.text, _, _ = strings.Cut(u.text, ", with args")
		}
		if len(waiting) == 0 || !waiting[0].awaits {
			continue
		}
		next, kind := &waiting[0], v.word(0)
		push := v.is(">") || subscribed && v.is("*") && kind != "PONG"
		confirms := strings.HasSuffix(kind, "SUBSCRIBE") && v.count == 3 && (push || kind == next.name)
		if confirms {
			subscribed = v.is("*") && v.word(2) != "0"
		}
		switch {
		case confirms && kind == next.name:
			u.request = next.unit
			if next.channels--; next.channels <= 0 {
				waiting = waiting[1:]
			}
		case !push:
			u.request, waiting = next.unit, waiting[1:]
			subscribed = subscribed && next.name != "RESET"
			if next.name == "ACL" && !v.is("+-:") {
				u.text = hidden // generated passwords and password hashes
			}
		}
	}
}
