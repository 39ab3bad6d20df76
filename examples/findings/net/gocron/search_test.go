//go:build dst

package gocron

import (
	"cmp"
	"errors"
	"testing"
	"time"

	"github.com/go-co-op/gocron/v2"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchStart(t *testing.T) { finding.Search(t, `^Start hangs$`, workload) }

// workload makes random calls of a scheduler. None may hang, runs of a singleton job must not
// overlap, and in the end a scheduler that was not shut down must run a job once it is started.
// Errors are allowed, since the calls come in any state.
func workload(w *dst.World) (wrong error) {
	w.Host("a").Do(func() {
		s, err := gocron.NewScheduler()
		if err != nil {
			w.Fatalf("%v", err)
		}
		var overlap error
		shutDown := false
		newJob := func() {
			var options []gocron.JobOption
			if mode := gocron.LimitMode(w.Rand().IntN(3)); mode != 0 {
				options = append(options, gocron.WithSingletonMode(mode))
			}
			running := 0
			task := gocron.NewTask(func() {
				if running++; running > 1 && options != nil {
					overlap = errors.New("singleton runs overlap")
				}
				time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond)
				running--
			})
			every := time.Duration(1+w.Rand().IntN(60)) * time.Second
			_, _ = s.NewJob(gocron.DurationJob(every), task, options...)
		}
		withJob := func(f func(gocron.Job) error) func() {
			return func() {
				if jobs := s.Jobs(); len(jobs) > 0 {
					_ = f(jobs[w.Rand().IntN(len(jobs))])
				}
			}
		}
		remove := func(j gocron.Job) error { return s.RemoveJob(j.ID()) }
		err = finding.Calls(w,
			finding.Call{Name: "NewJob", Do: newJob},
			finding.Call{Name: "RunNow", Do: withJob(gocron.Job.RunNow)},
			finding.Call{Name: "RemoveJob", Do: withJob(remove)},
			finding.Call{Name: "Start", Do: s.Start},
			finding.Call{Name: "StopJobs", Do: func() { _ = s.StopJobs() }},
			finding.Call{Name: "Shutdown", Do: func() { shutDown = true; _ = s.Shutdown() }},
		)
		if err == nil && !shutDown {
			ran := false
			err = finding.Call{Name: "the last Start", Do: func() {
				s.Start()
				_, _ = s.NewJob(gocron.DurationJob(10*time.Second), gocron.NewTask(func() { ran = true }))
				time.Sleep(time.Minute)
			}}.Returns()
			if err == nil && !ran {
				err = errors.New("no job runs after the last Start")
			}
		}
		wrong = cmp.Or(overlap, err)
	})
	return wrong
}
