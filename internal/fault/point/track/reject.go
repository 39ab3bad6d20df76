package track

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

// Rejectable reports whether the host is about to send an SQL statement that can be made to fail.
func (v *Visit) Rejectable() bool { return v.Obstacle() == "" }

// Obstacle returns why the visit is not rejectable, as a predicate for the fault, or "".
func (v *Visit) Obstacle() string {
	if len(v.Statements) == 0 {
		return "needs a request that executes SQL; in a batch, select the first statement"
	}
	return talkOn(v.Connection).Obstacle()
}

// locking holds the starts of the labels of statements that wait for the locks of other transactions.
var locking = []string{"SELECT FROM", "INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE", "CALL", "COMMIT"}

// MayConflict reports whether the visit is rejectable, and a program must expect that. No server
// reports a deadlock for BEGIN or SET.
func (v *Visit) MayConflict() bool {
	return v.Rejectable() && slices.ContainsFunc(locking, func(start string) bool { return strings.HasPrefix(v.Statements[0].Label, start) })
}

// Rejected returns a past-tense clause for the effect of [Visit.Reject].
func (v *Visit) Rejected(e point.SQLError) string {
	return fmt.Sprintf("%q from %s failed with a %s on %s", v.Subject, v.Host, e, v.Peer)
}

// Reject makes the statements of a visit fail without running. The visit must be [Visit.Rejectable].
func (v *Visit) Reject(verdict *point.Verdict, e point.SQLError) { v.RejectFrom(verdict, e, 0) }

// RejectFrom is like [Visit.Reject], but the statements of a batch before the one at index i run.
func (v *Visit) RejectFrom(verdict *point.Verdict, e point.SQLError, i int) {
	t := talkOn(v.Connection)
	if t.rejection = t.Reject(e); i > 0 {
		t.rejection.Delay(v.Call.Payload.Peek(v.Size), i)
	}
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
