package world

import (
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// gradeOf returns the grade of a failure of the calling goroutine. It is called in kernel context.
func gradeOf(f event.Failure) event.Grade {
	scripted := inScript()
	switch {
	case f.Kind == event.FailedCheck && !scripted:
		return event.GradeCheck
	case f.Kind != event.Panic || f.Host == "":
		return f.Grade
	case scripted:
		return event.GradeCheck
	case panics.ClassOfText(f.Text) == panics.Explicit:
		return event.GradePanic
	}
	return event.GradeRuntimeError
}

// inScript reports whether the calling goroutine runs the body, or a function that the body has passed
// to a host other than as an operation. It is called in kernel context.
func inScript() bool {
	t := currentTask()
	return hostOf(sched.CurrentProcess()) == nil || t != nil && t.scripted
}

// inOperation reports whether it runs an operation, or a function that one has passed to a host.
func inOperation() bool {
	t := currentTask()
	return t != nil && t.kind != taskMain && !t.scripted
}

// currentTask returns the task of the calling goroutine, or nil.
func currentTask() *task {
	h := hostOf(sched.CurrentProcess())
	if h == nil {
		return nil
	}
	for _, list := range [][]*task{h.current.tasks, h.current.unwound} {
		for _, t := range list {
			if t.goroutine == sched.CurrentGoroutine() {
				return t
			}
		}
	}
	return nil
}
