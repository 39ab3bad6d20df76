//go:build dstsim

package docker

import (
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/server/entrypoint"
)

// An execConfig is the request that creates an execution.
type execConfig struct {
	AttachStdin, AttachStdout, AttachStderr, Tty bool
	Cmd, Env                                     []string
	User, WorkingDir                             string
}

// An execution is a further command in a container.
type execution struct {
	execConfig
	id        string
	container *container
	started   bool
	code      *int // nil until it has ended
	output    []entry
	kill      func() // nil unless it has a process
}

func (e *engine) createExec(r *call, c *container) error {
	x := &execution{id: e.newID(), container: c}
	if err := decode(r, &x.execConfig); err != nil {
		return err
	} else if len(x.Cmd) == 0 {
		return fail(http.StatusBadRequest, "No exec command specified")
	} else if err := c.mustBe(running); err != nil {
		return err
	}
	e.execs = append(e.execs, x)
	return r.reply(http.StatusCreated, struct {
		ID string `json:"Id"`
	}{x.id})
}

func (e *engine) execution(id string) (*execution, error) {
	if i := slices.IndexFunc(e.execs, func(x *execution) bool { return x.id == id }); i >= 0 {
		return e.execs[i], nil
	}
	return nil, fail(http.StatusNotFound, "No such exec instance: %s", id)
}

func (e *engine) inspectExec(r *call, x *execution) error {
	return r.reply(http.StatusOK, struct {
		ID, ContainerID string
		Running         bool
		ExitCode        *int
	}{x.id, x.container.id, x.started && x.code == nil, x.code})
}

func (e *engine) startExec(r *call, x *execution) error {
	var options struct{ Detach, Tty bool }
	if err := decode(r, &options); err != nil {
		return err
	} else if x.started {
		return fail(http.StatusConflict, "exec command %s has already been started", x.id)
	} else if err := x.container.mustBe(running); err != nil {
		return err
	}
	x.started = true
	w := x.container.workload
	if options.Detach {
		spawn(func() { e.execute(x, w, nil) })
		return r.done(http.StatusOK)
	}
	s := stream{tty: x.Tty && options.Tty, stdout: x.AttachStdout, stderr: x.AttachStderr}
	_ = s.begin(r) // the command runs even if the client is gone
	var input []byte
	if x.AttachStdin { // the command gets all of it at once, so a pause counts as its end
		r.limitReads(time.Second)
		input, _ = io.ReadAll(io.LimitReader(r.in, largestBody))
	}
	e.execute(x, w, input)
	return e.follow(r, s, &x.output, 0, func() bool { return x.code != nil })
}

// execTime is how long Docker takes to start a command. Some clients repeat one without a pause.
const execTime = 30 * time.Millisecond

// portCheck matches the script with which testcontainers-go looks for a listening port.
var portCheck = regexp.MustCompile(`(?s)/proc/net/tcp.*nc -vz -w 1 localhost (\d+)`)

// execute starts the command, as soon as the workload is far enough.
func (e *engine) execute(x *execution, w workload, input []byte) {
	const killed = 137
	c := x.container
	end := func(code int) {
		x.code, x.kill = &code, nil
		e.changed()
	}
	over := func() bool { return !c.runs(w) || x.code != nil }
	e.await(execTime, over)
	if m := portCheck.FindStringSubmatch(strings.Join(x.Cmd, " ")); m != nil {
		e.await(time.Second/2, func() bool { return over() || w.Phase() == entrypoint.Open })
		if n := parsePort(m[1]); c.listens(n) || c.feigns(n) != "" {
			end(0)
		} else {
			end(1)
		}
		return
	}
	command := entrypoint.Exec{Args: x.Cmd, Env: x.Env, Dir: x.WorkingDir, User: x.User, Input: input, Ended: end}
	command.Output = func(fd int, line []byte) {
		x.output = append(x.output, entry{fd: fd, text: slices.Clone(line)})
		e.changed()
	}
	if command.User == "" {
		command.User = c.config.User
	}
	phase := w.Needs(command)
	if e.await(forever, func() bool { return over() || w.Phase() >= phase }); over() {
		end(killed)
		return
	}
	x.kill = w.Exec(command)
}
