// Package rig runs the trials of dst hunt -requests. It is linked into a test binary with the
// service, and does what the command tells it. It observes, but judges nothing.
//
// Many trials share a world. Before each, the rig restores the rows, but not the service's memory
// or files.
package rig

import (
	"encoding/gob"
	"errors"
	"io"
	"os"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/internal/world/bench"
)

// A link is the connection to the command. In a world, it is used in kernel context.
type link struct {
	in  *gob.Decoder
	out *gob.Encoder
	err error
}

// exchange responds to the last command, unless o is nil, and returns the next one. That is zero after
// an error.
func (l *link) exchange(o *wire.Outcome) (c wire.Command) {
	if l.err == nil && o != nil {
		l.err = l.out.Encode(o)
	}
	if l.err == nil {
		l.err = l.in.Decode(&c)
	}
	return c
}

// Serve runs worlds with the service in a package, until the command has no more.
func Serve(pkg string, programs launch.Programs) error {
	l := &link{in: gob.NewDecoder(os.NewFile(wire.CommandFD, "commands")), out: gob.NewEncoder(os.NewFile(wire.OutcomeFD, "outcomes"))}
	for c := l.exchange(nil); c.Setup != nil; {
		main := service.Program{Package: pkg, Args: c.Setup.Args}
		if c.Plan != nil {
			c = l.exchange(runPlan(l, c, programs, main))
		} else {
			c = runWorld(l, c.Setup, programs, main)
		}
	}
	if errors.Is(l.err, io.EOF) {
		return nil
	}
	return l.err
}

// evenInput is that of each world. Only its trials disturb it.
var evenInput = trial.Input{Mode: trial.Mode{Schedule: "uniform", Stalls: trial.StallsUpTo(0)}, Once: true}

// runWorld returns the first command that is no trial in this world.
func runWorld(l *link, setup *wire.Setup, programs launch.Programs, main service.Program) (next wire.Command) {
	r := new(rig)
	how := trial.Request{Input: evenInput, Record: trial.Record{Statements: true}}
	how.Hooks = trial.Hooks{
		Starting: func(trial.Running) { *r = newRig(setup) }, // a world starts again after filling a cache
		Visited:  r.visited, Wrote: r.wrote, Panicked: r.panicked, Recovered: r.panicked, Exiting: r.exiting,
	}
	var err error
	responded := false
	end := bench.Simulate(func(w *dst.World) {
		o := new(wire.Outcome)
		for err = r.start(w, programs, main); err == nil; o, err = r.run(next.Trial) {
			o.Fingerprint = w.Fingerprint()
			if server.Atomically(func() { next = l.exchange(o) }); next.Trial == nil {
				responded = true
				return
			}
		}
	}, how)
	if responded {
		return next
	}
	o := &wire.Outcome{Err: "the simulation has ended"}
	if err != nil {
		o.Err, o.Output = err.Error(), r.output
	} else if n := len(end.Failures); n > 0 {
		o.Err = end.Failures[n-1].Message
	}
	return l.exchange(o)
}
