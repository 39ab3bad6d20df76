package requests

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/judge"
)

// Options select the work of a hunt.
type Options struct {
	Selects  func(*Request) bool // whether a request gets trials
	Only     *Trial              // the only trial to run, or nil
	Time     time.Duration       // after which no further trial starts, except to confirm a finding
	Progress io.Writer
}

// A Hunt is what the trials of a list have shown.
type Hunt struct {
	Options
	Requests    []*Request
	Findings    []Finding  // in the order of the list, until [Hunt.Rank]
	Unconfirmed []Finding  // those that did not recur in a new world
	Answers     [][]Answer // in place of Findings, for a service without SQL; by their faulty points
	Replayed    *Sighting  // of Options.Only, whatever its verdict; nil if there is no such trial

	service  *Service
	file     *httpfile.File
	helpers  helpers
	surveyed judge.Survey
	policy   judge.Policy
}

// Run hunts with the requests of a file. After an error, the result has what was done before.
func Run(ctx context.Context, s *Service, file *httpfile.File, o Options) (*Hunt, error) {
	h := &Hunt{Options: o, service: s, file: file}
	timed, cancel := context.WithTimeout(ctx, o.Time) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	fmt.Fprintf(o.Progress, "sending %s without faults\n", text.Count(len(file.Requests), "request"))
	if err := h.survey(); err != nil {
		return h, err
	}
	if !s.HasSQL {
		h.checkAnswers(timed)
		return h, nil
	}
	selected := h.selected()
	for now, format := range [rounds]string{"tried %d of %s\n", "raced %d of %s in new worlds\n"} {
		var done atomic.Int64
		parallel(len(selected), func(i int) {
			r := selected[i]
			h.explore(timed, r, round(now))
			if n := done.Add(1); round(now) <= r.raceRound() {
				fmt.Fprintf(o.Progress, format, n, text.Count(len(selected), "request"))
			}
		})
	}
	var sightings []*Sighting
	for _, r := range selected {
		sightings = append(sightings, r.sightings...)
	}
	h.Findings = group(sightings)
	if o.Only != nil || len(h.Findings) == 0 { // that trial has had new worlds
		return h, nil
	}
	fmt.Fprintf(o.Progress, "confirming %s in new worlds\n", text.Count(len(h.Findings), "finding"))
	err := h.confirm(ctx)
	return h, errors.Join(err, saveFixture(h))
}

// selected returns the requests that get trials.
func (h *Hunt) selected() (list []*Request) {
	classes := map[string][]*Request{}
	for _, r := range h.Requests {
		isWanted := h.Selects(r) && (h.Only == nil || h.Only.State == r.Index+1)
		crashes := r.Clean != nil && r.Clean.Crash != nil
		if !isWanted || !r.OK() && !crashes {
			continue
		}
		if r.Clean.Altered != "" {
			r.Problem = fmt.Sprintf("%s: expected %s to change only rows, found that it changes the schema (%s), which trials cannot undo; "+
				"with -skip, it is only sent to prepare the later requests", h.locate(r), r.Title, r.Clean.Altered)
			continue
		}
		if alike := classes[r.class]; len(alike) == perClass {
			r.Like = alike[0]
		} else {
			classes[r.class] = append(alike, r)
		}
		if r.Like == nil || len(r.changes) > 0 {
			r.hasMet = [rounds]chan struct{}{make(chan struct{}), make(chan struct{})}
			list = append(list, r)
		}
	}
	return list
}

// explore runs the trials of one round in the state before a request.
func (h *Hunt) explore(ctx context.Context, r *Request, now round) {
	l := &lab{ctx: ctx, hunt: h, state: r, coverage: &r.Coverage}
	defer l.close()
	var err error
	if now == cheapRound {
		r.racer, err = l.explore()
		r.Judged = err == nil
	}
	races := r.Judged && r.racer != nil
	if races && r.raceRound() == now {
		err = l.raceLater()
	}
	if close(r.hasMet[now]); races && err == nil {
		err = l.raceEarlier(now)
	}
	if err != nil {
		h.noteUnfinished(ctx, r, err)
	}
}

// noteUnfinished says why a request has not had all of its trials, unless it has a problem already.
func (h *Hunt) noteUnfinished(ctx context.Context, r *Request, err error) {
	r.Judged = false
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = errors.New("time was up; raise -time")
	} else if ctx.Err() != nil {
		err = errors.New("the hunt was interrupted")
	}
	r.Problem = cmp.Or(r.Problem, fmt.Sprintf("%s: %s has not had all of its trials: %v", h.locate(r), r.Title, err))
}

// HasSQL reports whether the service uses an SQL database.
func (h *Hunt) HasSQL() bool { return h.service.HasSQL }

// parallel calls f with the numbers below n, on all cores.
func parallel(n int, f func(int)) {
	var wg sync.WaitGroup
	var next atomic.Int64
	for range memory.Cores() {
		wg.Go(func() {
			for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
				f(int(i))
			}
		})
	}
	wg.Wait()
}
