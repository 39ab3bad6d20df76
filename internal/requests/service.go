// Package requests implements the experiments of dst hunt -requests. The service's own clean run says
// what is right, so a list of requests needs no assertions.
//
// A survey sends the list once. Then each request gets a world that has replayed the requests before
// it, in which it has a fault at each statement, and races with itself and with the others. Package rig
// runs these trials, and package judge compares their outcomes. A finding must recur in a new world.
//
// Without an SQL database there are no rows to compare or restore. Package selfcheck then compares the
// responses, and restarts the service for each trial.
package requests

import (
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

// A Service starts worlds, each with the service and its servers. It is safe for concurrent use.
type Service struct {
	*firsttest.Running
	HasSQL  bool // it uses PostgreSQL or MySQL
	setup   wire.Setup
	release func()

	mu   sync.Mutex
	idle []*process
}

// NewService checks that a running service can be judged. [Service.Close] calls release.
func NewService(r *firsttest.Running, release func()) (*Service, error) {
	s := &Service{Running: r, setup: wire.Setup{Description: r.Description}, release: release}
	for _, p := range r.Ports {
		if p.Request.Method == observer.Get {
			s.setup.Ports = append(s.setup.Ports, wire.Port{Number: p.Addr.Port(), TLS: p.Request.Scheme == "https"})
		}
	}
	i := slices.IndexFunc(r.Servers, func(d service.Server) bool { return d.Kind.SQL() })
	s.HasSQL = i >= 0
	switch {
	case s.setup.Ports == nil:
		return nil, fmt.Errorf("expected %s to serve HTTP/1.1, found no such port", r.Path)
	case s.HasSQL && r.Servers[i].Socket != "":
		return nil, fmt.Errorf("expected %s to reach %s over TCP, found a socket file; give it the host localhost with -env", r.Path, r.Servers[i].Kind.Title())
	}
	return s, nil
}

// Close ends the processes of the worlds, which must have been closed.
func (s *Service) Close() {
	for _, p := range s.idle {
		p.stop()
	}
	s.release()
}

// A process is a test binary that runs one world at a time.
type process struct {
	cmd    *exec.Cmd
	pipes  [2]*os.File // for commands and for outcomes
	in     *gob.Decoder
	out    *gob.Encoder
	output strings.Builder
	broken bool
}

// take returns an idle process, or a new one.
func (s *Service) take() (*process, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.idle); n > 0 {
		p := s.idle[n-1]
		s.idle = s.idle[:n-1]
		return p, nil
	}
	readCommands, commands, err1 := os.Pipe()
	outcomes, writeOutcomes, err2 := os.Pipe()
	p := &process{cmd: s.Trials(), pipes: [2]*os.File{commands, outcomes}, in: gob.NewDecoder(outcomes), out: gob.NewEncoder(commands)}
	p.cmd.ExtraFiles, p.cmd.Stdout, p.cmd.Stderr = []*os.File{readCommands, writeOutcomes}, &p.output, &p.output
	p.cmd.WaitDelay = time.Second
	err := errors.Join(err1, err2)
	if err == nil {
		err = p.cmd.Start() //dst:ignore escape the simulation is a process of its own
	}
	return p, errors.Join(err, readCommands.Close(), writeOutcomes.Close())
}

// give takes back a process. The client's package tls keeps state from one world to the next, so a
// process that has used it ends.
func (s *Service) give(p *process) {
	if p.broken || slices.ContainsFunc(s.setup.Ports, func(p wire.Port) bool { return p.TLS }) {
		p.stop()
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, p)
}

// stop waits for the process, which ends its world and exits when it has no more commands.
func (p *process) stop() {
	_, _ = p.pipes[0].Close(), p.pipes[1].Close()
	_ = p.cmd.Wait()
}

func (p *process) call(c wire.Command) (*wire.Outcome, error) {
	o := new(wire.Outcome)
	err := p.out.Encode(c)
	if err == nil {
		err = p.in.Decode(o)
	}
	if p.broken = err != nil || o.Err != ""; err != nil {
		p.stop()
		return nil, fmt.Errorf("the simulation has ended: %w\n%s", err, text.Shorten(p.output.String(), 2000))
	} else if o.Err != "" {
		const lastLines = 3
		return nil, errors.New(strings.Join(append([]string{o.Err}, o.Output[max(0, len(o.Output)-lastLines):]...), "\n"))
	}
	return o, nil
}

// A World is one simulation of the service.
type World struct {
	service *Service
	process *process
}

// NewWorld boots the service. The caller must call [World.Close].
func (s *Service) NewWorld() (*World, error) {
	p, err := s.take()
	if err != nil {
		return nil, err
	}
	w := &World{s, p}
	if _, err := p.call(wire.Command{Setup: &s.setup}); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// Close ends the world.
func (w *World) Close() { w.service.give(w.process) }

const pause = wire.Pause

func (w *World) run(t wire.Trial) (*wire.Outcome, error) {
	if t.Action == "" {
		t.Action = wire.Clean
	}
	t.Pause += pause
	return w.process.call(wire.Command{Trial: &t})
}

// Try sends a request, whose rows and cookies are then restored.
func (w *World) Try(r wire.Request) (resp wire.Response, changesRows bool, err error) {
	return w.send(wire.Trial{Request: &r})
}

// Keep sends a request, whose effects stay.
func (w *World) Keep(r wire.Request) (resp wire.Response, changesRows bool, err error) {
	return w.send(wire.Trial{Request: &r, Keep: true})
}

func (w *World) send(t wire.Trial) (wire.Response, bool, error) {
	o, err := w.run(t)
	if err != nil {
		return wire.Response{}, false, err
	}
	return o.Replies[0].Last, judge.ChangesRows(o), nil
}
