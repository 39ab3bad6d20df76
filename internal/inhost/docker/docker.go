//go:build dstsim

// Package docker is a stand-in for the Docker Engine API, which turns containers into hosts. Package
// entrypoint imitates their images.
//
// The API is served by a process on the host "docker", which is declared when the tests first
// connect. That process initializes no packages. Its goroutines stay in kernel context except while
// they block, so the engine needs no locks, and the caches that the standard library fills on first
// use cannot affect a run.
package docker

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// What the engine's host listens on.
const (
	apiPort    = 2375
	apiSocket  = "/run/docker.sock"
	hangUpPort = 2377 // closes each connection: see [engine.route]
)

// An engine belongs to one run, and to kernel context.
type engine struct {
	stage *stage.Stage
	host  *dst.Host      // nil until it listens
	clock *sched.Machine // of that host
	early []func()       // retry the connections that wait for it

	waiters    []*sched.Waiter
	serial     int // of the last object
	images     []string
	containers []*container // oldest first
	execs      []*execution
	networks   []*network
	volumes    []*volume
	allocated  int // host ports so far
}

func init() { stage.Register(prepare) }

func prepare(s *stage.Stage) {
	e := &engine{stage: s}
	// Ryuk would remove the containers after the tests, as the end of the run does.
	s.Setenv(fmt.Sprint("DOCKER_HOST=tcp://localhost:", apiPort), "TESTCONTAINERS_RYUK_DISABLED=true")
	s.Publish(route.Endpoint{Port: apiPort}, e.reach(route.Endpoint{Port: apiPort}))
	e.addCommands()
	for _, path := range []string{apiSocket, "/var" + apiSocket} {
		s.Publish(route.Endpoint{Path: path}, e.reach(route.Endpoint{Path: apiSocket}))
	}
}

// reach returns the route to the API. The first connection starts the engine.
func (e *engine) reach(to route.Endpoint) stage.Route {
	return func(retry func()) route.Route {
		if e.host != nil {
			return route.Route{Host: e.host.Name(), To: to}
		}
		if e.early = append(e.early, retry); len(e.early) == 1 {
			e.stage.Go(func() {
				h := e.stage.World.Host("docker")
				server.Start(h, world.Child{Func: func() int { e.main(h); return 0 }})
			})
		}
		return route.Route{Wait: true}
	}
}

func (e *engine) main(h *dst.Host) {
	sched.Enter()
	defer sched.Leave()
	e.clock = sched.CurrentProcess().Machine()
	for _, name := range []string{"bridge", "host", "none"} {
		e.addNetwork(networkConfig{Name: name, Driver: name}).builtin = true
	}
	listen(&syscall.SockaddrInet6{Port: apiPort}, e.serve)
	listen(&syscall.SockaddrUnix{Name: apiSocket}, e.serve)
	listen(&syscall.SockaddrInet6{Port: hangUpPort}, func(conn) {})
	e.host = h
	for _, retry := range e.early {
		retry()
	}
	server.Blocking(func() { new(sched.Waiter).Wait("the end of the run") })
}

// spawn calls f in kernel context, on a new goroutine of the calling process.
func spawn(f func()) {
	sched.CurrentProcess().Go(func() {
		sched.Enter()
		defer sched.Leave()
		f()
	})
}

// changed makes the calls of await look again.
func (e *engine) changed() {
	for _, w := range e.waiters {
		w.Wake()
	}
}

// forever is a timeout.
const forever time.Duration = -1

type alarm struct {
	sched.Waiter
	rang bool
}

func (a *alarm) Fire() {
	a.rang = true
	a.Wake()
}

// await blocks until reached returns true, and reports whether it did in time.
func (e *engine) await(timeout time.Duration, reached func() bool) bool {
	world, a, due := sched.Current(), new(alarm), new(sched.Event)
	if timeout >= 0 {
		world.Schedule(due, world.Now()+int64(timeout), a)
	}
	e.waiters = append(e.waiters, &a.Waiter)
	for !reached() && !a.rang {
		server.Blocking(func() { a.Wait("a container") })
	}
	world.Cancel(due)
	e.waiters = slices.DeleteFunc(e.waiters, func(w *sched.Waiter) bool { return w == &a.Waiter })
	return reached()
}

func (e *engine) now() time.Time { return time.Unix(0, e.clock.Wall()).UTC() }

func digest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

func (e *engine) newID() string {
	e.serial++
	return digest(fmt.Sprint("object ", e.serial))
}

// refuse makes the hunt incomplete, and returns the error for the client.
func (e *engine) refuse(format string, args ...any) error {
	sentence := fmt.Sprintf(format, args...)
	e.stage.Unsupported(sentence)
	return &apiError{400, sentence} // clients repeat a request after most other statuses
}

// lacks is refuse for a feature that the stand-in does not have.
func (e *engine) lacks(feature string) error {
	return e.refuse("dst's stand-in for Docker does not support %s", feature)
}
