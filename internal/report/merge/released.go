package merge

import (
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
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

// isOfReleasedHunt reports whether a row has only the ID of a finding, as its wording, and a subtest as its function.
func isOfReleasedHunt(r *report.Row) bool {
	return r.Hunt != "" && slices.ContainsFunc(r.Checks, func(x cause.Example) bool { return x.Wording != "" })
}

// asCheckOfSweep converts a check of such a row, if it is about the subtest or the finding of today's.
func asCheckOfSweep(old cause.Example, row *report.Row, now cause.Example) cause.Example {
	_, subtest, _ := strings.Cut(now.Function, "/")
	isSameFinding := row.Test != "" || old.Wording == now.Subject
	if old.Place.Function == subtest && isSameFinding {
		old.Kind, old.Place.Function, old.Place.File = now.Kind, "", path.Base(old.Place.File)
	}
	return old
}
