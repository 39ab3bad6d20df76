package launcher

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// attend starts the container and serves it until its command has ended. If this process is killed,
// the container's input ends, and so does the container.
//
//dst:ignore escape a command, outside of worlds
func (l *launch) attend(start *wire.Start, args []string) error {
	var messages strings.Builder
	cmd := l.engine.command(args...)
	cmd.Stderr, cmd.SysProcAttr = &messages, ownGroup() // the terminal's signals are for the command
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := cmp.Or(inErr, outErr); err != nil {
		return err
	}
	signals, stop := gocmd.CatchSignals()
	defer stop()
	if err := cmd.Start(); err != nil {
		return l.startProblem(err.Error())
	}

	s := &session{launch: l, start: start, sender: wire.NewSender[wire.Input](in)}
	go s.sender.Send(wire.Input{Start: start})
	go func() {
		for sig := range signals {
			if number := sig.(syscall.Signal); s.started.Load() {
				go s.sender.Send(wire.Input{Signal: number})
			} else { // the engine may hang
				s.interrupted.Store(int32(number))
				_, _, _ = in.Close(), out.Close(), cmd.Process.Signal(syscall.SIGTERM)
			}
		}
	}()
	ended, err := s.serve(out)
	_ = in.Close() // nothing more is sent
	_, _ = io.Copy(io.Discard, out)
	status := cmd.Wait()
	switch {
	case ended:
		return err
	case s.interrupted.Load() != 0:
		return gocmd.ExitCode(128 + s.interrupted.Load())
	case !s.started.Load():
		return l.startProblem(cmp.Or(strings.TrimSpace(messages.String()), fmt.Sprint(cmp.Or(status, err))))
	}
	return &wire.Problem{Subject: "engine", Found: strings.TrimSpace(fmt.Sprintf("the container ended before its command (%v) %s", cmp.Or(status, err), text.LastLines(messages.String(), 3))),
		Remedy: "unless it was stopped, give the engine more memory"}
}

// A session is the conversation with a container.
type session struct {
	*launch
	start       *wire.Start
	sender      *wire.Sender[wire.Input]
	started     atomic.Bool
	interrupted atomic.Int32 // by this signal, before the start
	asideDir    string       // holds the files that were not copied back, or ""
}

// serve handles the container's messages. Ended reports whether the error is the command's result.
func (s *session) serve(out io.Reader) (ended bool, _ error) {
	var problems []error
	for next := wire.Receive[wire.Output](out); ; {
		m, err := next()
		switch {
		case err != nil:
			return false, err
		case m.Started != nil:
			s.Memory = m.Started.Memory
			s.started.Store(true)
		case m.Stdout != nil:
			_, err = s.stdout.Write(m.Stdout)
		case m.Stderr != nil:
			_, err = s.stderr.Write(m.Stderr)
		case m.Module != nil:
			go s.download(*m.Module)
		case m.File != nil:
			problems = append(problems, s.copyBack(m.File))
		case m.Problem != nil:
			problems = append(problems, m.Problem)
		case m.Exit != nil && m.Exit.Status != 0:
			return true, cmp.Or[error](errors.Join(problems...), gocmd.ExitCode(m.Exit.Status))
		case m.Exit != nil:
			return true, errors.Join(problems...)
		}
		if err != nil {
			return true, err
		}
	}
}

func (s *session) download(r wire.Request) {
	data, err := s.modules.serve(r.Path)
	d := &wire.Download{ID: r.ID, Data: data}
	if err != nil {
		d.Data, d.Error = nil, err.Error()
	}
	s.sender.Send(wire.Input{Module: d})
}
