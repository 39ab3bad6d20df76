package dst

import (
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/sched"
)

// These methods implement [hook.Node].

func (p provided) AppendArgs(args []string) {
	sched.Enter()
	defer sched.Leave()
	p.h.moreArgs = args
}

func (p provided) Exit() hook.Exit {
	sched.Enter()
	defer sched.Leave()
	return p.h.lastExit
}

func (p provided) Notice(kind *notice.Kind, detail string, args ...any) {
	sched.Enter()
	defer sched.Leave()
	p.h.w.warn(kind.With(args...).Detailed(detail))
}

func (p provided) Tidy() bool { return p.h.w.request.Tidy }
