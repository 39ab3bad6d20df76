//go:build dstsim

package inhost

import (
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// A service is ready once it listens and has opened no further socket for a while, since its first
// one may be for metrics. One that never listens has settled after a longer time.
const (
	servicePoll    = 50 * time.Millisecond
	serviceSteady  = 2 * time.Second
	serviceSettled = 30 * time.Second
)

// maxServiceOutput bounds the output that is kept for a finding, in bytes.
const maxServiceOutput = 64 << 10

// startServices starts the programs of the flag -with on the test's host, each when the previous one
// is ready. It reports whether all are running.
func (s *seedState) startServices(h *dst.Host) bool {
	for _, service := range request.With.Services {
		disk := h.Disk()
		sched.Enter()
		tests := kernel.Of(firstProcess(h))
		before := tests.Listeners()
		file := "/usr/local/bin/" + linked.Command(service.LinkedName())
		for n := 2; exists(disk, file); n++ { // two packages may have the same name
			file = fmt.Sprintf("/usr/local/bin/%d/%s", n, linked.Command(service.LinkedName()))
		}
		disk.Executable(file, func() []byte { return programFile(service.LinkedName(), nil) })
		var output []byte
		tests.StartFile(append([]string{file}, service.Args...), request.Module, func(line []byte) {
			if output = append(output, line...); len(output) > 2*maxServiceOutput {
				output = append(output[:0], output[len(output)-maxServiceOutput:]...)
			}
		}, func(code int, sig syscall.Signal) {
			s.service = new(serviceFailure(service.Package, &dst.ExitError{Code: code, Signal: sig}, string(output)))
			tests.End(1)
		})
		sched.Leave()
		for last, wait := before, serviceSettled; wait > 0; wait -= servicePoll {
			time.Sleep(servicePoll)
			sched.Enter()
			ended, now := s.service != nil, tests.Listeners()
			sched.Leave()
			if ended {
				return false
			} else if now > last {
				last, wait = now, serviceSteady
			}
		}
	}
	return true
}

// serviceFailure describes the end of a service.
func serviceFailure(pkg string, exit *dst.ExitError, output string) event.Failure {
	subject := "the service " + pkg
	if at := panicked.FindAllStringIndex(output, -1); at != nil && exit.Code == 2 {
		last := at[len(at)-1] // the service may have logged earlier panics that it recovered from
		return panicFailure(subject+" ended with a "+output[last[0]:last[1]], output[last[1]:], event.Frame{})
	}
	f := exited(subject + " ended with " + exit.Error())
	if last := quote(errlog.Reason(strings.Split(output, "\n"))); last != "" {
		f = expand(f, f.Message+"; last output: "+last)
	}
	return f
}
