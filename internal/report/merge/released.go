package merge

import (
	"strings"

	"github.com/dstkit/dst/internal/event/cause"
)

// The reports of release 74d43e0e and earlier ones have no identities, and only one whole message for each row.

// resemblesReleased reports whether the earlier check is from such a report, and today's may be the same.
func (m match) resemblesReleased() bool {
	now, old := m.check, m.oldCheck
	isReleased := func(x cause.Example) bool { return x.Function == "" && x.Text == "" }
	if isReleased(now) || !isReleased(old) || now.Kind != old.Kind || now.Place.File != old.Place.File {
		return false
	}
	inSameFunction := old.Place.Function == "" || old.Place.Declaration() == now.Function
	return inSameFunction && cause.Alike(withoutLine(now.Message, now), withoutLine(m.old.Message, old))
}

// hasReleasedMessage reports whether today's message is the very one of the earlier row. Nothing shows which of
// its words may vary.
func (m match) hasReleasedMessage() bool {
	return withoutLine(m.check.Message, m.check) == withoutLine(m.old.Message, m.oldCheck)
}

func withoutLine(message string, x cause.Example) string {
	return strings.TrimPrefix(message, x.Place.String()+": ")
}
