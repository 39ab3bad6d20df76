package firsttest

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

// A Running is a service that stays up in the simulator and serves a port.
type Running struct {
	service.Description
	programs.Location
	Ports   []observer.Port
	Guesses []string // the flags that stand for what was guessed

	// Trials returns a command that runs package rig on the service.
	Trials func() *exec.Cmd
}

// Start is like [Test.Observe], for a tool that goes on to run the service itself.
func (t *Test) Start(progress io.Writer, goTest GoTest) (*Running, error) {
	fmt.Fprintf(progress, "starting %s\n", text.OneLine(t.options.Package))
	if err := t.observeBest(t.announced(progress, goTest)); err != nil {
		return nil, err
	}
	if missing := t.seen.MissingServers(); len(missing) > 0 {
		return nil, errors.New(strings.Join(missing, "; "))
	} else if len(t.checks) == 0 {
		what, flags, args := t.nextFlags()
		return nil, &NotServing{t.problem(), what, flags, args}
	}
	t.last.keepRuns()
	trials := func() *exec.Cmd { return t.last.command(t.ctx, "-test.run=TestTrials", "-test.timeout=0") }
	return &Running{t.seen.Plan.Description, t.target.location(), t.seen.Ports, t.guesses(), trials}, nil
}

// NotServing is the error for a service that does not stay up, or has no port.
type NotServing struct {
	problem string

	// Purpose introduces a command with the flags and arguments that are most likely to help.
	Purpose     string
	Flags, Args []string
}

func (e *NotServing) Error() string { return e.problem }
