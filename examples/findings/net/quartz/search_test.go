//go:build dst

package quartz

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/reugn/go-quartz/job"
	"github.com/reugn/go-quartz/quartz"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchRestart(t *testing.T) { finding.Search(t, `^no job runs`, workload) }

// workload makes random calls of a scheduler. None may hang, and in the end the scheduler must run
// a job once it is started. Errors are allowed, since the calls come in any state.
func workload(w *dst.World) (wrong error) {
	w.Host("a").Do(func() {
		s, err := quartz.NewStdScheduler()
		if err != nil {
			w.Fatalf("%v", err)
		}
		key := func() *quartz.JobKey { return quartz.NewJobKey(fmt.Sprint(w.Rand().IntN(4))) }
		schedule := func(key *quartz.JobKey, f func()) {
			task := job.NewFunctionJob(func(context.Context) (int, error) { f(); return 0, nil })
			every := quartz.NewSimpleTrigger(time.Duration(1+w.Rand().IntN(30)) * time.Second)
			_ = s.ScheduleJob(quartz.NewJobDetail(task, key), every)
		}
		work := func() { time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond) }
		wrong = finding.Calls(w,
			finding.Call{Name: "ScheduleJob", Do: func() { schedule(key(), work) }},
			finding.Call{Name: "DeleteJob", Do: func() { _ = s.DeleteJob(key()) }},
			finding.Call{Name: "PauseJob", Do: func() { _ = s.PauseJob(key()) }},
			finding.Call{Name: "ResumeJob", Do: func() { _ = s.ResumeJob(key()) }},
			finding.Call{Name: "Start", Do: func() { s.Start(context.Background()) }},
			finding.Call{Name: "Stop", Do: s.Stop},
		)
		if wrong != nil {
			return
		}
		ran := false
		s.Start(context.Background())
		schedule(quartz.NewJobKey("last"), func() { ran = true })
		if time.Sleep(time.Minute); !ran {
			wrong = errors.New("no job runs after the last Start")
		}
	})
	return wrong
}
