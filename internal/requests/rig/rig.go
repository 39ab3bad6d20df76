package rig

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server/rows"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/simnet"
)

// serviceHost has the name under which the service was observed.
const serviceHost = "server"

const (
	latency  = 200 * time.Microsecond
	bootTime = 10 * time.Minute // that the service or its migration may take
	maxLines = 40               // of the service's output that are kept
)

// A rig is one world with the service. Its hooks run in kernel context, and the rest in the test's
// body. Only one goroutine of a world runs at a time.
type rig struct {
	watcher
	setup   *wire.Setup
	w       *dst.World
	service *dst.Host

	databases []*rows.Database
	caches    []*rows.Redis
	saved     bool // they hold the saved state
	cookies   jar  // of the saved state

	output []string
	crash  *event.Failure // since the current trial began
}

func newRig(setup *wire.Setup) rig { return rig{setup: setup, watcher: newWatcher(setup)} }

// start starts the servers and the service.
func (r *rig) start(w *dst.World, programs launch.Programs, main service.Program) error {
	r.w, r.net = w, w.Net()
	r.net.SetDefault(simnet.Link{Latency: simnet.Constant(latency)})
	for _, s := range r.setup.Servers {
		if err := r.open(s, launch.Server(w, s, programs, r.setup.Env)); err != nil {
			return fmt.Errorf("%s on %s: %w", s.Kind.Title(), s.Host, err)
		}
	}
	r.service = w.Host(serviceHost).RestartPolicy(dst.RestartNever)
	launch.Prepare(w, r.service, r.setup.Description)
	launch.Outside(w, r.service, r.setup.Description, r.received)
	r.resolveAll()
	if m := r.setup.Migration; m.Package != "" {
		var err error
		if r.service.Do(func() { err = programs(m)() }); err != nil {
			return fmt.Errorf("the migration has failed: %w", err)
		}
	}
	w.Host(serviceHost, programs(main))
	return r.awaitService()
}

// open connects to the server on h.
func (r *rig) open(s service.Server, h *dst.Host) error {
	switch s.Kind {
	case customary.Postgres:
		list, err := rows.Postgres(h, s.Port, s.Main().User)
		r.databases = append(r.databases, list...)
		return err
	case customary.MySQL:
		d, err := rows.MySQL(h)
		r.databases = append(r.databases, d)
		return err
	}
	r.caches = append(r.caches, &rows.Redis{Host: h, Port: s.Port, Password: s.Settings["requirepass"]})
	return nil
}

// resolveAll leads all unknown names to the outside host. A wildcard covers only the names below its own parent.
func (r *rig) resolveAll() {
	names := append(r.setup.OutsideNames(), r.setup.Aliases...)
	for _, s := range r.setup.Servers {
		names = append(names, s.Host)
	}
	for _, name := range append(names, simnet.Domain) {
		for more := strings.Contains(name, "."); more; _, name, more = strings.Cut(name, ".") {
			r.net.DNS().Add(fmt.Sprint("*.", name, ". A ", route.PublicAddr()))
		}
	}
	r.net.DNS().Add(fmt.Sprint("*. A ", route.PublicAddr()))
}

// awaitService waits until the service listens, and has finished the work of its start.
func (r *rig) awaitService() error {
	listens := func(p wire.Port) bool {
		return slices.ContainsFunc(r.service.Listeners(), func(l dst.Listener) bool { return l.Network == "tcp" && l.Addr.Port() == p.Number })
	}
	deadline := r.w.Elapsed() + bootTime
	for _, p := range r.setup.Ports {
		for !listens(p) {
			if err := r.service.Err(); !r.service.Running() || r.w.Elapsed() > deadline {
				return errors.Join(fmt.Errorf("the service has not opened port %d", p.Number), err)
			}
			sleep(100 * time.Millisecond)
		}
	}
	r.settle()
	return nil
}

func sleep(d time.Duration) { time.Sleep(d) } //dst:ignore wallclock virtual: it runs in a world

func (r *rig) wrote(host string, line []byte) {
	if host == serviceHost {
		r.output = append(r.output[max(0, len(r.output)+1-maxLines):], text.Shorten(text.WithoutColors(string(line)), 300))
	}
}

func (r *rig) panicked(f event.Failure) {
	if r.crash == nil && f.Host == serviceHost {
		f.Stack, f.Detail = ownFrames(f.Stack), ""
		r.crash = &f
	}
}

func (r *rig) exiting(host string, code int) {
	r.panicked(event.Failure{Kind: event.EarlyExit, Host: host, Message: fmt.Sprint("exit status ", code), Stack: event.Callers()})
}

// ownFrames returns the frames of the service's own module, or all if there are none.
func ownFrames(stack []event.Frame) []event.Frame {
	if !slices.ContainsFunc(stack, event.Frame.InMainModule) {
		return stack
	}
	return slices.DeleteFunc(stack, func(f event.Frame) bool { return !f.InMainModule() })
}
