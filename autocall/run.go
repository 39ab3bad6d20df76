package autocall

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// A run is the generated workload of one seed. Operations on several hosts share it, and any of those may
// crash, so its state is used in kernel context and not under a lock.
type run struct {
	*calls.Run
	seed     uint64
	skip     []string
	examples *examples
	mayStop  func() bool // reports whether a node that a call stops now will be restarted

	surface  *surface // nil until the first operation has a client
	subset   subset
	pools    *pools
	sessions map[string]*session  // by node
	script   map[int][]calls.Call // by operation
	repeated map[repeatedCall]int // the index in Log.Made
	stopper  int                  // the operation that has called a method that stops its node, or 0
}

// A session holds what one process knows about a node.
type session struct {
	process *sched.Process
	isReady bool
	objects []*object // that are open
}

// atomically calls f in kernel context. It must not block, or call the test or the client.
func atomically(f func()) {
	sched.Enter()
	defer sched.Leave()
	f()
}

func newRun(attached *calls.Run, seed uint64, skip []string, values []any) *run {
	r := &run{
		Run: attached, seed: seed, skip: skip, examples: newExamples(values),
		mayStop:  func() bool { return false },
		sessions: map[string]*session{},
		script:   map[int][]calls.Call{},
		repeated: map[repeatedCall]int{},
	}
	if errors.Is(r.Err, fs.ErrNotExist) {
		r.Refuse(fmt.Sprintf("autocall: expected the calibration file %s, found none; to write it, run: %s", r.Path, r.Command))
	} else if r.Err != nil {
		r.Refuse(fmt.Sprintf("autocall: %s: %v; correct the file, or remove it and run: %s", r.Path, r.Err, r.Command))
	}
	r.pools = newPools(r.examples)
	if r.Script != nil {
		for _, c := range r.Script.Calls {
			r.script[c.Operation] = append(r.script[c.Operation], c)
		}
	}
	return r
}

// random returns the numbers for one subject, which no other draw moves.
func (r *run) random(subject string, n int) *rand.Rand {
	return rand.New(sched.NewStream(r.seed, "autocall", subject, strconv.Itoa(n))) //nolint:gosec // it follows from the seed
}

// operate performs an operation. Generated calls often fail, so only the errors of the API's own functions
// are its result.
func (r *run) operate(ctx context.Context, n node, id int) error {
	p, err := r.begin(ctx, n, id)
	if err != nil {
		return err
	}
	for p.next() {
	}
	p.end()
	if ctx.Err() != nil {
		return nil
	}
	return n.invariant(ctx)
}

// begin returns the program of an operation, with its client.
func (r *run) begin(ctx context.Context, n node, id int) (*program, error) {
	s, isReady := r.sessionOf(n)
	if !isReady {
		if err := n.ready(ctx); err != nil {
			return nil, err
		}
		atomically(func() { s.isReady = true })
	}
	client, release, err := n.client(ctx)
	if err != nil {
		return nil, err
	}
	r.examine(client)
	return newProgram(ctx, r, s, n.name, id, &object{variable: calls.Client, value: client, release: release}), nil
}

// sessionOf returns the calling process's session with a node.
func (r *run) sessionOf(n node) (s *session, isReady bool) {
	isOnHost := false
	atomically(func() {
		isOnHost = r.OnHost()
		s = r.sessions[n.name]
		if s == nil || s.process != sched.CurrentProcess() {
			s = &session{process: sched.CurrentProcess()}
			r.sessions[n.name] = s
		}
		isReady = s.isReady
	})
	if !isOnHost {
		panic("autocall: expected an operation to run on a host of its simulation, found it outside, where files and addresses are real; pass it to Host.Clients")
	}
	return s, isReady
}

// examine finds the methods of the first client, and ends the run if they are not those of the profile.
func (r *run) examine(client reflect.Value) {
	var s *surface
	atomically(func() { s = r.surface })
	switch {
	case !client.IsValid():
		r.Refuse("autocall: expected a client from API.Client, found nil without an error")
	case s != nil && s.client != client.Type():
		r.Refuse(fmt.Sprintf("autocall: expected clients of one type from API.Client, found %v and %v", s.client, client.Type()))
	case s != nil:
		return
	}
	s, err := newSurface(client.Type(), r.skip, r.examples)
	if err != nil {
		r.Refuse("autocall: " + err.Error())
	}
	stale := s.attach(r.Profile)
	if difference := r.outdated(s, stale); difference != "" && !r.Calibrating {
		r.Refuse(fmt.Sprintf("autocall: %s is out of date: %s; to update it, run: %s", r.Path, difference, r.Command))
	}
	atomically(func() {
		if r.surface != nil {
			return
		}
		r.surface = s
		r.subset = r.drawSubset()
		r.Log.Methods = s.names()
		r.Log.Stale = stale
		for _, m := range s.all {
			if !m.Skip && !m.Stops {
				r.Tally(m.Name, false)
			}
		}
	})
}

// outdated describes a difference between the profile and the client, or returns "".
func (r *run) outdated(s *surface, stale []calls.Stale) string {
	names := s.names()
	for _, name := range names {
		if r.Profile.Method(name) == nil {
			return "it lacks the method " + name
		}
	}
	for _, m := range r.Profile.Methods {
		if !slices.Contains(names, m.Name) && !slices.Contains(r.skip, m.Name) && !strings.Contains(m.Name, ".") {
			return "the client has no method " + m.Name
		}
	}
	if len(stale) > 0 {
		return fmt.Sprintf("in %s%s: %v", stale[0].Method, text.Shorten(stale[0].Arguments, 80), stale[0].Err)
	}
	return ""
}

// hasStopped reports whether an operation has called a method that stops its node.
func (r *run) hasStopped(id int) (stopped bool) {
	atomically(func() { stopped = r.stopper == id })
	return stopped
}

// checkReady returns the errors of the test's own functions.
func (r *run) checkReady(ctx context.Context, n node) error {
	err := n.ready(ctx)
	if err == nil {
		err = n.tryClient(ctx)
	}
	r.noteUnready(ctx, err)
	if err != nil {
		return err
	}
	if err := n.invariant(ctx); err != nil {
		return err
	}
	atomically(func() { r.Log.Sound = len(r.Log.Made) })
	return nil
}

// noteUnready tells calibration the result of the test's Ready.
func (r *run) noteUnready(ctx context.Context, err error) {
	var unready calls.Unready
	if err != nil {
		unready = calls.Unready{Error: err.Error(), Blocked: ctx.Err() != nil}
	}
	atomically(func() {
		unready.HasExited = slices.ContainsFunc(r.Hosts(), func(h calls.Host) bool { return h.IsDown })
		r.Log.Unready = unready
	})
}

// checkRecovery is like checkReady, and also makes a few calls that have worked in calibration. Ready
// cannot see a lock or a connection that only other methods use.
func (r *run) checkRecovery(ctx context.Context, n node) error {
	if err := r.checkReady(ctx, n); err != nil || r.Calibrating {
		return err
	}
	p, err := r.begin(ctx, n, calls.Recovery)
	if err != nil {
		return err
	}
	for p.symptom == nil && p.next() {
		for _, o := range slices.Backward(p.objects[1:]) { // the next call must not wait for them
			p.close(o)
		}
	}
	p.end()
	return p.symptom
}
