package rig

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/rows"
)

// All of these are virtual times.
const (
	quiet    = 100 * time.Millisecond // without a statement or a message, after which a request's work is done
	longTail = 5 * time.Second        // for which that work may go on
	jobDelay = 3 * time.Second        // after which a request may be waiting for a background job
	hangTime = 2 * time.Minute        // after which the client gives up
	txTime   = 30 * time.Second       // in which a transaction has to end after its request
)

// run runs a trial.
func (r *rig) run(t *wire.Trial) (*wire.Outcome, error) {
	o := new(wire.Outcome)
	if !r.service.Running() {
		r.releaseJobs()
		r.service.Restart()
		if err := r.awaitService(); err != nil {
			return nil, err
		}
		r.holdJobs()
	}
	if t.Continue {
		r.jump(t.Jump)
	} else {
		r.pause(t)
		if err := r.prepare(t); err != nil {
			return nil, err
		}
	}
	if t.Learn {
		o.Background = wire.Background{Sites: slices.Sorted(maps.Keys(r.jobSites)), Messages: slices.Sorted(maps.Keys(r.jobMessages)), Unanswered: r.unanswered}
		o.Background.Tables = slices.Sorted(maps.Keys(r.jobTables))
	}
	if t.Request == nil {
		return o, nil
	}
	o.Action, o.Safe = t.Action, t.Request.Method == http.MethodGet || t.Request.Method == http.MethodHead
	o.Idempotent = t.Request.Method == http.MethodPut || t.Request.Method == http.MethodDelete
	r.output, r.crash = nil, nil
	before, err := r.schema(t)
	if err != nil {
		return nil, err
	}
	r.observe(t, o)
	o.Crash, o.Output, o.Down, o.UsedCache = r.crash, r.output, !r.service.Running(), r.usedCache
	if err := r.service.Err(); o.Down && o.Crash == nil && (t.Action != wire.Kill || !o.Hit) {
		o.Crash = &event.Failure{Kind: event.EarlyExit, Message: errors.Join(errors.New("the service has ended"), err).Error()}
	}
	// An open transaction may hold locks on whole tables.
	if r.saved = r.saved && !t.Keep; t.Blind || o.Unended != nil {
		return o, nil
	}
	after, err := r.schema(t)
	if err != nil {
		return nil, err
	}
	o.Altered = before.Altered(after)
	if o.Altered != "" { // the saved tables may be gone
		return o, nil
	}
	changes, err := r.readChanges()
	o.Changes = append(changes, r.messages...)
	return o, err
}

// schema returns the objects of all databases. That is slow, so only a trial with Learn gets any.
func (r *rig) schema(t *wire.Trial) (all rows.Schema, err error) {
	if !t.Learn {
		return nil, nil
	}
	for _, d := range r.databases {
		objects, err := d.Schema()
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	return all, nil
}

// pause lets background jobs run until the trial begins.
func (r *rig) pause(t *wire.Trial) {
	r.learning = t.Learn
	r.releaseJobs()
	sleep(t.Pause)
	r.jump(t.Jump)
	if r.learning, r.messages = false, nil; !t.Blind {
		r.holdJobs()
	}
}

// jump sets all wall clocks forward.
func (r *rig) jump(by time.Duration) {
	if by == 0 {
		return
	}
	r.service.Clock().Step(by)
	for _, s := range r.setup.Servers {
		r.w.Host(s.Host).Clock().Step(by)
	}
}

// holdJobs makes background jobs wait at their next statements, once their transactions have ended.
func (r *rig) holdJobs() {
	r.holdsJobs = true
	for end := r.w.Elapsed() + longTail; r.jobInProgress() && r.w.Elapsed() < end; {
		sleep(time.Millisecond)
	}
}

// prepare brings the servers into the saved state. After a trial with Keep, their state is that one.
func (r *rig) prepare(t *wire.Trial) (err error) {
	if t.Blind {
		return nil
	}
	sql, redis := (*rows.Database).Save, (*rows.Redis).Save
	if r.saved {
		sql, redis = (*rows.Database).Restore, (*rows.Redis).Restore
		if r.unread {
			_, err = r.readChanges()
		}
	}
	r.routines = nil
	for _, d := range r.databases {
		if err = errors.Join(err, sql(d)); err == nil && t.Advance {
			err = d.Advance()
		}
		r.routines = append(r.routines, d.Routines()...)
	}
	for _, c := range r.caches {
		if !r.saved || r.usedCache {
			err = errors.Join(err, redis(c))
		}
	}
	if t.Advance { // random numbers follow from the number of a goroutine's elder siblings
		r.roundTrip(r.setup.Ports[0], nil)
	}
	r.saved, r.unread, r.usedCache = true, false, false
	return err
}

func (r *rig) readChanges() (all []wire.Change, err error) {
	r.unread = false
	for _, d := range r.databases {
		changes, err := d.Changes()
		if all = append(all, changes...); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// observe sends the requests of a trial, and waits until their work is done.
func (r *rig) observe(t *wire.Trial, o *wire.Outcome) {
	w := newWindow(t, o)
	r.window = w
	defer func() { r.window = nil }()
	r.launch(t.Request)
	r.await(hangTime, func() bool { return w.ended[0] || w.suspended != nil })
	if w.suspended == nil {
		r.settle() // a goroutine of the request may still get there
	}
	if w.suspended != nil {
		r.intervene()
	}
	w.armed = false
	ended := r.await(hangTime, func() bool { return !slices.Contains(w.ended, false) })
	for i := range o.Replies {
		o.Replies[i].Hung = !w.ended[i]
	}
	r.settle()
	if o.HitLate() { // a goroutine may retry after a pause
		sleep(longTail)
	}
	if ended && !r.await(txTime, func() bool { return r.unended() == nil }) {
		o.Unended = r.unended()
	}
	o.Open, o.Used = r.countConnections()
}

// intervene kills the service or runs the rival while a call is suspended, and then lets the call go on.
func (r *rig) intervene() {
	w := r.window
	if w.trial.Action == wire.Kill {
		r.service.Crash()
	} else {
		w.actor = 1
		r.launch(w.trial.Rival)
		r.await(w.trial.Patience, func() bool { return w.ended[1] })
		r.settle()
		w.actor = 0
	}
	server.Atomically(w.suspended)
}

// launch starts a client.
func (r *rig) launch(req *wire.Request) {
	w, actor := r.window, len(r.window.ended)
	w.ended, w.redirected, w.outcome.Replies = append(w.ended, false), append(w.redirected, false), append(w.outcome.Replies, wire.Reply{})
	go func() {
		cookies, start := slices.Clone(r.cookies), r.w.Elapsed()
		reply := r.fetch(*req, &cookies, func() { w.redirected[actor] = true })
		if reply.Took = r.w.Elapsed() - start; w.trial.Keep {
			r.cookies = cookies
		}
		w.outcome.Replies[actor], w.ended[actor] = reply, true
	}()
}

// await reports whether a condition holds within some time. If that takes long, it lets the background
// jobs go on, since they may hold a lock or have work to do for a request.
func (r *rig) await(limit time.Duration, holds func() bool) bool {
	for waited, step := time.Duration(0), time.Millisecond; !holds(); waited, step = waited+step, min(step+step/4, time.Second) {
		if waited >= limit {
			return false
		}
		if (waited > txTime || waited > jobDelay && !r.window.trial.Patient) && len(r.heldJobs) > 0 {
			r.releaseJobs()
			r.window.outcome.Disturbed = true
		}
		sleep(step)
	}
	return true
}

// settle waits until the service has been quiet for a while, apart from its background jobs.
func (r *rig) settle() {
	end := r.w.Elapsed() + longTail
	for sleep(quiet); r.w.Elapsed() < min(r.active+quiet, end); {
		sleep(quiet)
	}
}
