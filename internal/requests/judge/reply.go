package judge

import (
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

// verdictField matches the fields in which an API that always has status 200 reports an error.
var verdictField = regexp.MustCompile(`(?i)^body\.(\w+\.)?(ok|success|healthy|status|result|ret|(ret|err|error|status)?_?(code|no|msg|message)|errors?)$`)

// claimsSuccess reports whether a reply says what the successful reply of a clean run says. Its data
// may differ. An error page can have the same status, but then has text or fields that the other lacks.
func (m Mask) claimsSuccess(clean, got wire.Reply) bool {
	if !got.OK() || got.First.Status != clean.First.Status || got.Last.Status != clean.Last.Status {
		return false
	}
	want := m.apply("", replyLeaves(clean))
	return !slices.ContainsFunc(minus(m.apply("", replyLeaves(got)), want), func(l leaf) bool {
		known := slices.ContainsFunc(want, func(w leaf) bool { return w.path == l.path })
		return verdictField.MatchString(l.path) || !known && !l.isZero()
	})
}

// lostData returns the values that a successful reply lacks, and the zeros that it has in their place.
// It returns nothing if the reply has other values.
func (m Mask) lostData(clean, got wire.Reply) (d Difference) {
	want, have := m.apply("", replyLeaves(clean)), m.apply("", replyLeaves(got))
	lacking, extra := minus(want, have), minus(have, want)
	if slices.ContainsFunc(extra, func(l leaf) bool { return !l.isZero() }) {
		return d
	}
	facts := func(leaves []leaf) (list []Fact) {
		for _, l := range leaves {
			if !headerLeaf.MatchString(l.path) {
				list = append(list, Fact{Op: "response"}.with([]leaf{{textPath.ReplaceAllString(l.path, "text"), l.value}}))
			}
		}
		return list
	}
	return Difference{facts(lacking), facts(extra)}
}

var (
	headerLeaf = regexp.MustCompile(`^Set-Cookie `)
	textPath   = regexp.MustCompile(`^text .*`)
)

// Repeats reports whether two clean runs of a request agree, apart from what is masked.
func (m Mask) Repeats(a, b *wire.Outcome) bool {
	return m.Compare(a.Changes, b.Changes).Len() == 0 && a.Replies[0].First.Status == b.Replies[0].First.Status
}
