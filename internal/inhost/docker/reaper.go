//go:build dstsim

package docker

import (
	"bufio"
	"io"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/entrypoint"
	"github.com/dstkit/dst/sched"
)

const reaperPort = 8080

// A reaper stands for Ryuk, for the clients that start it although it is turned off. It acknowledges
// each line of labels, and removes nothing.
type reaper struct {
	host   *dst.Host
	output func(fd int, line []byte)
	phase  entrypoint.Phase
}

func (r *reaper) Run() int {
	sched.Enter()
	listen(&syscall.SockaddrInet6{Port: reaperPort}, func(c conn) {
		for lines := bufio.NewScanner(c); lines.Scan(); {
			_, _ = io.WriteString(c, "ACK\n") // the next read fails too
		}
	})
	r.phase = entrypoint.Open
	r.output(1, []byte("Started!\n"))
	sched.Leave()
	new(sched.Waiter).Wait("the end of the run")
	return 0
}

func (r *reaper) Phase() entrypoint.Phase              { return r.phase }
func (r *reaper) Signal(syscall.Signal)                { server.KillChildren(r.host) }
func (*reaper) Needs(entrypoint.Exec) entrypoint.Phase { return entrypoint.Open }

// Exec fails, since the image has no other programs.
func (*reaper) Exec(x entrypoint.Exec) (kill func()) {
	x.Ended(127)
	return func() {}
}
