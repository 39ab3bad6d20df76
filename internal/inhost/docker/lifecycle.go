//go:build dstsim

package docker

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/entrypoint"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// A workload is what runs in a container from one start to its exit: see [entrypoint.Container].
type workload interface {
	Run() int
	Phase() entrypoint.Phase
	Signal(syscall.Signal)
	Needs(entrypoint.Exec) entrypoint.Phase
	Exec(entrypoint.Exec) (kill func())
}

func (e *engine) start(r *call, c *container) error {
	if c.status == paused {
		return c.mustBe(exited)
	} else if c.alive() {
		return r.done(http.StatusNotModified)
	} else if err := e.launch(c); err != nil {
		return err
	}
	return r.done(http.StatusNoContent)
}

// launch starts a container. Under some seeds it returns before the server accepts connections.
func (e *engine) launch(c *container) error {
	output := func(fd int, line []byte) { e.record(c, fd, line) }
	var delay time.Duration
	var w workload = &reaper{host: c.host, output: output}
	if !c.image.reaper() {
		entry := &entrypoint.Container{
			Host: c.host, Image: c.image.Image, Server: c.server, Entrypoint: c.config.Entrypoint, Command: c.config.Cmd,
			Env: c.config.Env, Dir: c.config.WorkingDir, Output: output, Advanced: e.changed,
		}
		if err := e.mount(c, entry.DataDir()); err != nil {
			return err
		} else if feature := entry.Unsupported(); feature != "" {
			return e.lacks(feature)
		}
		e.stage.Substitute(c.config.Image, c.image.Describe(c.server))
		if asked, ran, ok := entry.Initdb().Approximation(); ok {
			e.stage.Substitute(asked, ran)
		}
		delay = drawDelay(c.host.Name(), entry.Startup())
		entry.Delay, w = delay, entry
	}
	if err := e.publish(c); err != nil {
		return err
	}
	c.workload, c.status, c.started, c.stopping = w, running, e.now(), false
	server.Start(c.host, world.Child{Func: w.Run, Ended: func(code int, _ syscall.Signal) { e.exited(c, code) }})
	e.watchHealth(c)
	if e.changed(); delay == 0 {
		const patience = 30 * time.Second // for an init script that takes its time
		e.await(patience, func() bool { return !c.runs(w) || w.Phase() == entrypoint.Open })
	}
	return nil
}

// runs reports whether a workload has not ended.
func (c *container) runs(w workload) bool { return c.alive() && c.workload == w }

// drawDelay returns how long a server takes to start after Docker has responded: nothing in half of
// the starts, and otherwise a time of any magnitude up to longest. A diagnosis can omit it.
func drawDelay(host string, longest time.Duration) time.Duration {
	const magnitudes = 6
	world := sched.Current()
	s := world.HostStream("container", host)
	if longest == 0 || !s.Chance(0.5) {
		return 0
	}
	half := longest >> (1 + s.N(magnitudes))
	delay := (half + time.Duration(s.Int64N(int64(half)))).Round(100 * time.Microsecond)
	if !world.Injects(sched.ClassPause, func() string { return fmt.Sprintf("the container %s took %v to start", host, delay) }) {
		return 0
	}
	return delay
}

// exited is called when the container's first process has ended.
func (e *engine) exited(c *container, code int) {
	const notFound = 127
	c.status, c.exitCode, c.finished = exited, code, e.now()
	c.exits++
	server.KillChildren(c.host)
	c.host.Resume()
	e.unpublish(c)
	if c.health != nil {
		c.health.Status = unhealthy
	}
	if code == notFound {
		_ = e.lacks(fmt.Sprintf("the command %q, which needs, or has an init script that needs, a program that is not installed", strings.Join(c.config.Cmd, " ")))
	} else if code != 0 && code < 128 { // not by a signal
		e.showFailure(c)
	}
	if policy := c.hostConfig.RestartPolicy.Name; !c.stopping && policy != "" && policy != "no" && (policy != "on-failure" || code != 0) {
		_ = e.lacks(fmt.Sprintf("the restart policy %q, which applies to a container that has exited", policy))
	}
	if c.hostConfig.AutoRemove && !c.restarting {
		e.forget(c)
	}
	e.changed()
}

// forget removes a container that does not run.
func (e *engine) forget(c *container) {
	if !c.removed && !e.holdsVolume(c) {
		c.host.Disk().Destroy()
	}
	c.removed = true
	e.containers = slices.DeleteFunc(e.containers, func(other *container) bool { return other == c })
	e.changed()
}

var signalNames = strings.Fields("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP " +
	"TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")

func parseSignal(name string, otherwise syscall.Signal) (syscall.Signal, error) {
	const last = 64
	n, err := strconv.Atoi(name)
	if name == "" {
		return otherwise, nil
	} else if err != nil {
		n = 1 + slices.Index(signalNames, strings.TrimPrefix(strings.ToUpper(name), "SIG"))
	}
	if n < 1 || n > last {
		return 0, fmt.Errorf("invalid signal: %s", name)
	}
	return syscall.Signal(n), nil
}

// signal sends a signal to a container that is alive.
func (c *container) signal(sig syscall.Signal) {
	if c.stopping = true; sig == syscall.SIGKILL {
		server.KillChildren(c.host)
	} else {
		c.workload.Signal(sig)
	}
}

// halt sends the stop signal, and kills the container if it outlasts the timeout. The Expire method of
// dockertest is such a stop, with a signal that servers ignore.
func (e *engine) halt(r *call, c *container) error {
	sig, seconds := syscall.SIGTERM, 10
	if !c.image.reaper() {
		sig = c.image.StopSignal
	}
	if c.config.StopTimeout != nil {
		seconds = *c.config.StopTimeout
	}
	sig, _ = parseSignal(c.config.StopSignal, sig) // create has checked it
	sig, err := parseSignal(r.query.Get("signal"), sig)
	if text := r.query.Get("t"); text != "" && err == nil {
		seconds, err = strconv.Atoi(text)
	}
	if err != nil || !c.alive() {
		return err
	}
	w := c.workload
	c.resume()
	c.signal(sig)
	const longest = 1 << 30
	if !e.await(time.Duration(min(max(seconds, -1), longest))*time.Second, func() bool { return !c.runs(w) }) {
		c.signal(syscall.SIGKILL)
	}
	return nil
}

func (e *engine) stop(r *call, c *container) error {
	if !c.alive() {
		return r.done(http.StatusNotModified)
	} else if err := e.halt(r, c); err != nil {
		return err
	}
	return r.done(http.StatusNoContent)
}

func (e *engine) restart(r *call, c *container) error {
	c.restarting = true
	err := e.halt(r, c)
	if c.restarting = false; err == nil && c.removed {
		err = fail(http.StatusNotFound, "No such container: %s", r.name)
	} else if err == nil && !c.alive() {
		err = e.launch(c)
	}
	if err != nil {
		return err
	}
	return r.done(http.StatusNoContent)
}

// mustBe returns the error for a request that needs a container in another state.
func (c *container) mustBe(want status) error {
	switch c.status {
	case want:
		return nil
	case paused:
		return fail(http.StatusConflict, "container %s is paused", c.id)
	}
	return fail(http.StatusConflict, "container %s is not %s", c.id, want)
}

func (e *engine) kill(r *call, c *container) error {
	sig, err := parseSignal(r.query.Get("signal"), syscall.SIGKILL)
	if err != nil {
		return err
	} else if !c.alive() {
		return c.mustBe(running)
	}
	c.signal(sig)
	return r.done(http.StatusNoContent)
}

func (e *engine) pause(r *call, c *container) error {
	if err := c.mustBe(running); err != nil {
		return err
	}
	c.status = paused
	if server.Blocking(c.host.Pause); c.status != paused { // another request has come between
		c.host.Resume()
	}
	return r.done(http.StatusNoContent)
}

func (e *engine) unpause(r *call, c *container) error {
	if err := c.mustBe(paused); err != nil {
		return err
	}
	c.resume()
	e.changed()
	return r.done(http.StatusNoContent)
}

func (c *container) resume() {
	c.host.Resume()
	c.status = running
}

// wait sends the head of its response at once, so that the client knows that it will see the exit.
func (e *engine) wait(r *call, c *container) error {
	exits := c.exits
	var over func() bool
	switch condition := r.query.Get("condition"); condition {
	case "", "not-running":
		alive := c.alive()
		over = func() bool { return !alive || c.exits > exits }
	case "next-exit":
		over = func() bool { return c.exits > exits || c.removed }
	case "removed":
		over = func() bool { return c.removed }
	default:
		return fmt.Errorf("invalid condition: %q", condition)
	}
	if err := r.begin(http.StatusOK, jsonType, nil); err != nil {
		return err
	}
	e.await(forever, over)
	return json.NewEncoder(r).Encode(struct{ StatusCode int }{c.exitCode})
}

func (e *engine) remove(r *call, c *container) error {
	if r.flag("link") {
		return e.lacks("removing a link")
	} else if c.alive() && !r.flag("force") {
		return fail(http.StatusConflict, "cannot remove container %q: container is running: stop the container before removing or force remove", "/"+c.name)
	} else if c.alive() {
		c.signal(syscall.SIGKILL)
	}
	e.forget(c)
	return r.done(http.StatusNoContent)
}
