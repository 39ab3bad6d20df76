package track

import "github.com/dstkit/dst/internal/fault/point"

// Rejectable reports whether the host is about to send an SQL statement that can be made to fail.
func (v *Visit) Rejectable() bool {
	return len(v.Statements) > 0 && talkOn(v.Connection).Rejectable()
}

// Reject makes the statements of a visit fail without running. The visit must be [Visit.Rejectable].
func (v *Visit) Reject(verdict *point.Verdict, e point.SQLError) {
	t := talkOn(v.Connection)
	t.rejection = t.Reject(e)
	verdict.Send = t.rejection.Request
}

// substitute completes the verdict on a write. It replaces the response to a rejected request, and
// accounts for the bytes that are really sent.
func (t *talk) substitute(c *point.Call, verdict *point.Verdict) {
	d := &t.up
	if !c.Client && t.rejection != nil {
		if d, verdict.Send = &t.down, t.rejection.Response(c.Payload.Peek(c.Size)); verdict.Send != nil {
			t.rejection = nil
		}
	}
	if verdict.Send != nil {
		d.end = d.start + int64(len(verdict.Send))
	}
}
