//go:build dst

package sweeps

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A release wrote the files in testdata/v6-checks from these tests, so their runs must not be changed.
// Each has a planted bug on an error path, unless FIXED is set.
func init() {
	child.Tests["released-checks"] = func(t *testing.T) {
		fixed := os.Getenv("FIXED") != ""
		run := func(name string, ops func(fixed bool) []dst.Op) {
			t.Run(name, func(t *testing.T) {
				dst.Run(t, func(w *dst.World) {
					w.Host("echo", echoLines).WaitTCP(7)
					load := dst.Workload{Clients: 2, Until: 5 * time.Second, Checks: dst.AllChecks}
					clients := w.Host("app").Clients(load, ops(fixed)...)
					w.Chaos(dst.Chaos{Clients: []string{"app"}, Until: load.Until})
					clients.Wait()
				}, dst.Seeds(1))
			})
		}
		run("connection", leakConnection)
		run("goroutine", leakGoroutine)
		run("recovers", neverRedial)
		run("operations", stayFrozen)
	}
}

// echoLines returns each line to its sender.
func echoLines() error {
	l, err := net.Listen("tcp", ":7")
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer func() { _ = c.Close() }()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				fmt.Fprintln(c, lines.Text())
			}
		}()
	}
}

func dialEcho() (net.Conn, error) { return net.DialTimeout("tcp", "echo:7", time.Second) }

func echoOn(c net.Conn, word string) error {
	if err := c.SetDeadline(time.Now().Add(time.Second)); err != nil {
		return err
	}
	n, err := fmt.Fprintln(c, word)
	if err != nil {
		return err
	}
	_, err = io.ReadFull(c, make([]byte, n))
	return err
}

func echoOnce(word string) error {
	c, err := dialEcho()
	if err != nil {
		return err
	}
	return errors.Join(echoOn(c, word), c.Close())
}

// leakConnection does not close the connection of a failed request.
func leakConnection(fixed bool) []dst.Op {
	return []dst.Op{{Name: "get", Do: func(context.Context, dst.Call) error {
		c, err := dialEcho()
		if err != nil {
			return err
		}
		if err = echoOn(c, "GET"); err != nil && !fixed {
			return err
		}
		return errors.Join(err, c.Close())
	}}}
}

// leakGoroutine does not stop the heartbeat of a failed request.
func leakGoroutine(fixed bool) []dst.Op {
	return []dst.Op{{Name: "get", Do: func(context.Context, dst.Call) error {
		done := make(chan struct{})
		go heartbeat(done)
		err := echoOnce("GET")
		if err == nil || fixed {
			close(done)
		}
		return err
	}}}
}

func heartbeat(done <-chan struct{}) {
	for {
		select {
		case <-done:
			return
		case <-time.After(10 * time.Second):
		}
	}
}

// neverRedial keeps using a client's connection after it has broken.
func neverRedial(fixed bool) []dst.Op {
	idle := [2]chan net.Conn{make(chan net.Conn, 1), make(chan net.Conn, 1)}
	idle[0] <- nil
	idle[1] <- nil
	return []dst.Op{{Name: "get", Do: func(_ context.Context, call dst.Call) (err error) {
		c := <-idle[call.Client]
		defer func() { idle[call.Client] <- c }()
		if c == nil {
			if c, err = dialEcho(); err != nil {
				return err
			}
		}
		if err = echoOn(c, "GET"); err != nil && fixed {
			err, c = errors.Join(err, c.Close()), nil
		}
		return err
	}}}
}

// stayFrozen has three operations, and refuses writes for good after a backup has failed.
func stayFrozen(fixed bool) []dst.Op {
	var backups atomic.Int32
	return []dst.Op{
		{Name: "get", Weight: 3, Do: func(context.Context, dst.Call) error { return echoOnce("GET") }},
		{Name: "put", Weight: 2, Do: func(context.Context, dst.Call) error {
			if backups.Load() > 0 {
				return errors.New("frozen for a backup")
			}
			return echoOnce("PUT")
		}},
		{Name: "backup", Do: func(context.Context, dst.Call) error {
			backups.Add(1)
			err := echoOnce("BACKUP")
			if err == nil || fixed {
				backups.Add(-1)
			}
			return err
		}},
	}
}
