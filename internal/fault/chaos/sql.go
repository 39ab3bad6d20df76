package chaos

import (
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

func aimSQLError(err point.SQLError) *aim {
	return &aim{point.Send, 0, 1, rejectable, func(f *fault, _ *sched.Stream, s *scene) { f.reject(s, err) }}
}

func rejectable(e *Engine, h Host, v *track.Visit) bool { return v.MayConflict() && breakable(e, h, v) }

// reject makes f fail the statement of a scene.
func (f *fault) reject(s *scene, err point.SQLError) {
	f.Hosts, f.Text = []string{s.Host, s.Peer}, s.Rejected(err)
	f.duration, f.connection = time.Nanosecond, s.Connection
	f.begin = func() {
		f.acted(point.Action{Kind: point.Reject, SQL: err})
		s.Reject(s.verdict, err)
	}
}
