package dst

import (
	"github.com/dstkit/dst/internal/base/hook"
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

func (p provided) Notice(message, detail string) {
	sched.Enter()
	defer sched.Leave()
	p.h.w.warnWith(message, detail)
}

func (p provided) Tidy() bool { return p.h.w.request.Tidy }
