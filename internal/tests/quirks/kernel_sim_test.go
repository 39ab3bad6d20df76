//go:build dst

package quirks

import (
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// pidFile restarts a daemon. The bug takes the daemon itself for the owner of its stale PID file.
func pidFile(w *dst.World, v variant) {
	start := func() {
		if data, err := os.ReadFile("/pid"); err == nil {
			pid := must(strconv.Atoi(string(data)))
			stale := syscall.Kill(pid, 0) != nil || v == correct && pid == os.Getpid()
			if !stale {
				w.Failf("already running")
			}
		}
		write("/pid", strconv.Itoa(os.Getpid()))
	}
	h := w.Host("a")
	h.Do(start)
	h.Crash()
	h.Boot(nil)
	h.Do(start)
}

// childPID kills a child by its stored ID. The bug keeps only 16 bits.
func childPID(w *dst.World, v variant) {
	w.Program("worker", func() int { select {} })
	w.Host("a").Do(func() {
		cmd := exec.Command("/usr/bin/worker")
		check(cmd.Start())
		pid := cmd.Process.Pid
		if v == buggy {
			pid &= 0xffff
		}
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			w.Failf("kill: %v", err)
		}
	})
}

// message sends one write to host a. The bug expects it in one read.
func message(from, network, address string, size int) func(*dst.World, variant) {
	return func(w *dst.World, v variant) {
		hosts := map[string]*dst.Host{"a": w.Host("a"), "b": w.Host("b")}
		hosts[from].Go(func() {
			time.Sleep(time.Second)
			c := must(net.Dial(network, address))
			time.Sleep(time.Second)
			must(c.Write(make([]byte, size)))
		})
		hosts["a"].Do(func() {
			c := must(must(net.Listen(network, address)).Accept())
			buf := make([]byte, size)
			if v == correct {
				must(io.ReadFull(c, buf))
			} else if must(c.Read(buf)) < size {
				w.Failf("truncated message")
			}
		})
	}
}

func TestSmallWritesArriveWhole(t *testing.T) {
	dst.Run(t, func(w *dst.World) { message("b", "tcp", "a:80", 1400)(w, buggy) }, dst.Seeds(10))
	dst.Run(t, func(w *dst.World) { message("a", "tcp", "127.0.0.1:80", 30_000)(w, buggy) }, dst.Seeds(10))
}

func reachesAutobound(v variant) bool {
	address := must(net.Listen("unix", "")).Addr().String()
	if v == buggy {
		address = "@00001"
	}
	_, err := net.Dial("unix", address)
	return err == nil
}

// drainsBeforeClose sends a last datagram to a blocked reader. The bug closes without waiting for it.
func drainsBeforeClose(v variant) bool {
	c := must(net.ListenPacket("udp", "127.0.0.1:53"))
	received := make(chan bool, 1)
	go func() {
		_, _, err := c.ReadFrom(make([]byte, 1))
		received <- err == nil
	}()
	time.Sleep(time.Second)
	must(c.WriteTo([]byte{1}, c.LocalAddr()))
	if v == buggy {
		check(c.Close())
	}
	return <-received
}

func init() {
	child.Tests["poller"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { onHost(drainsBeforeClose)(w, buggy) }, dst.Seeds(seeds))
	}
}

// This case is not in the table, since NoQuirks does not hide its bug.
func TestCloseOvertakesData(t *testing.T) {
	child.RunIn(t, t.TempDir(), "poller", nil, "-dst.shrink=1m").Has(t, "before Go's poller noticed")
	dst.Run(t, func(w *dst.World) { onHost(drainsBeforeClose)(w, correct) }, dst.Seeds(seeds))
}

// receive has host a read a connection on which b has sent 3000 bytes.
func receive(w *dst.World, read func(net.Conn)) {
	w.Host("b").Go(func() {
		time.Sleep(time.Second)
		must(must(net.Dial("tcp", "a:80")).Write(make([]byte, 3000)))
	})
	w.Host("a").Do(func() { read(must(must(net.Listen("tcp", ":80")).Accept())) })
}

// records reads records that are smaller than a segment. The bug expects each in one read.
func records(w *dst.World, v variant) {
	receive(w, func(c net.Conn) {
		for range 30 {
			readRecord(w, c, 100, v)
		}
	})
}

func TestQueuedDataIsReadWhole(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		receive(w, func(c net.Conn) {
			time.Sleep(time.Second)
			if n := must(c.Read(make([]byte, 4000))); n != 3000 {
				w.Failf("read %d of 3000 bytes", n)
			}
		})
	}, dst.Seeds(seeds))
}

// readRecord reads a record. The bug expects it in one read.
func readRecord(w *dst.World, c net.Conn, size int, v variant) {
	record := make([]byte, size)
	if v == correct {
		must(io.ReadFull(c, record))
	} else if must(c.Read(record)) < size {
		w.Fatalf("truncated record")
	}
}

// converse connects a sender to a receiver on host a. The receiver is waiting when the sender begins.
func converse(w *dst.World, from string, send, receive func(net.Conn)) {
	hosts := map[string]*dst.Host{"a": w.Host("a"), "b": w.Host("b")}
	hosts[from].Go(func() {
		time.Sleep(time.Second)
		c := must(net.Dial("tcp", "a:80"))
		time.Sleep(time.Second)
		send(c)
	})
	hosts["a"].Do(func() { receive(must(must(net.Listen("tcp", ":80")).Accept())) })
}

// streamOfWrites sends each record with a write of its own. TCP packs those into full segments.
func streamOfWrites(w *dst.World, v variant) {
	send := func(c net.Conn) {
		for range 60 {
			must(c.Write(make([]byte, 50)))
			time.Sleep(10 * time.Microsecond)
		}
	}
	converse(w, "b", send, func(c net.Conn) {
		for range 60 {
			readRecord(w, c, 50, v)
		}
	})
}

func bodyAfterHeader(w *dst.World, v variant) {
	converse(w, "a", func(c net.Conn) { must(c.Write(make([]byte, 4+50_000))) }, func(c net.Conn) {
		readRecord(w, c, 4, correct)
		readRecord(w, c, 50_000, v)
	})
}

// Writes that are far apart, or that await a response, have a segment each.
func TestSeparateWritesArriveWhole(t *testing.T) {
	exchange := func(w *dst.World, await, respond func(net.Conn)) {
		send := func(c net.Conn) {
			for range 60 {
				must(c.Write(make([]byte, 50)))
				await(c)
			}
		}
		converse(w, "b", send, func(c net.Conn) {
			for range 60 {
				readRecord(w, c, 50, buggy)
				respond(c)
			}
		})
	}
	dst.Run(t, func(w *dst.World) {
		exchange(w, func(net.Conn) { time.Sleep(5 * time.Millisecond) }, func(net.Conn) {})
	}, dst.Seeds(seeds))
	dst.Run(t, func(w *dst.World) {
		exchange(w, func(c net.Conn) { readRecord(w, c, 1, correct) }, func(c net.Conn) { must(c.Write([]byte{1})) })
	}, dst.Seeds(seeds))
}

// A Unix socket queues each write by itself, so only a large one is cut.
func TestSmallUnixWritesArriveWhole(t *testing.T) {
	const records, size = 200, 1000
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			listener := must(net.Listen("unix", "/run/s"))
			go func() {
				c := must(net.Dial("unix", "/run/s"))
				time.Sleep(time.Second)
				for range records {
					must(c.Write(make([]byte, size)))
				}
			}()
			c := must(listener.Accept())
			for range 2 * records {
				readRecord(w, c, size/2, buggy)
			}
		})
	}, dst.Seeds(seeds))
}
