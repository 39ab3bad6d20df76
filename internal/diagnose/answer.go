package diagnose

import (
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
)

// diagnoseAnswer only minimizes a wrong answer. Its own trials have found the cause.
func (q *inquiry) diagnoseAnswer() (*Result, error) {
	s := q.search
	s.Allow(q.searchLimit())
	q.Reduction = s.Minimize()
	s.Conclude()
	err := q.recordMinimized()
	if err != nil {
		return nil, err
	}
	d := &report.Diagnosis{
		Complete: !s.Expired(), Runs: s.Runs(), Failure: q.failure, Later: q.shown.Failures[1:], Account: q.account(nil),
		Minimized: q.shown.Fingerprint() != q.Failed.Fingerprint(), Remark: "It has the calls that are shown above.",
		Cause: &cause.Requirements{Disturbances: []cause.Disturbance{cause.Disturbance(q.failure.Disturbance)}},
	}
	return q.result(d), nil
}
