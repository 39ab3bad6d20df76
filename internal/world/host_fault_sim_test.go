//go:build dst

package world_test

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/simmysql"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

// timeouts returns those of a host, in whole seconds.
func timeouts(h *dst.Host) (seconds []int) {
	server.Atomically(func() {
		for _, d := range world.TimeoutsOf((*world.Host)(h)) {
			seconds = append(seconds, int(d.Round(time.Second).Seconds()))
		}
	})
	return seconds
}

// silent is a main that lets clients connect, and never responds.
func silent() error {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	_ = l.(*net.TCPListener).SetDeadline(time.Now().Add(time.Minute)) // no request waits under it
	time.Sleep(time.Hour)
	return l.Close()
}

func TestTimeouts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		other := w.Host("other", silent).WaitTCP(80)
		h := w.Host("client", func() error {
			for _, d := range []time.Duration{21 * time.Second, 31 * time.Second, 11 * time.Second} {
				c, err := net.Dial("tcp", "other:80")
				if err != nil {
					return err
				}
				defer c.Close() //nolint:errcheck // the test is over
				_ = c.SetDeadline(time.Now().Add(d))
			}
			ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second)
			defer cancel()
			time.AfterFunc(9*time.Second, func() {}).Stop()
			time.AfterFunc(2*time.Second, func() {}).Reset(13 * time.Second)
			go time.Sleep(7 * time.Second)
			select {
			case <-ctx.Done():
			case <-time.After(4 * time.Second):
			case <-time.Tick(5 * time.Second):
			}
			return nil
		})
		time.Sleep(time.Second)
		if got, want := timeouts(h), []int{10, 30, 20, 3, 7, 12}; !slices.Equal(got, want) {
			w.Failf("the client has the timeouts %v, want %v", got, want)
		}
		h.Crash()
		if got := append(timeouts(h), timeouts(other)...); len(got) > 0 {
			w.Failf("a crashed host and a listener have the timeouts %v, want none", got)
		}
		for i := range 40 {
			other.Do(func() { time.AfterFunc(time.Duration(40-i)*time.Second, func() {}) })
		}
		if got := timeouts(other); len(got) != 16 || got[0] != 1 {
			w.Failf("of 40 timers, got %v, want the first 16", got)
		}
	}, dst.Seeds(3), dst.MaxStall(0))
}

// program returns the path of a client that is installed with one of the servers, or skips the test.
func program(t *testing.T, relative string, servers ...string) string {
	t.Helper()
	path, err := installed.Find(servers...)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err == nil {
		path, err = installed.Find(filepath.Join(path, relative))
	}
	if err == nil {
		err = stub.Check()
	}
	if err != nil {
		t.Skip(err)
	}
	return path
}

func TestTimeoutsOfProgram(t *testing.T) {
	psql := program(t, "../psql", "postgres")
	dst.Run(t, func(w *dst.World) {
		w.Host("other", silent).WaitTCP(80)
		h := w.Host("client", dst.Command(psql, "host=other port=80 connect_timeout=20"))
		time.Sleep(5 * time.Second)
		if got := timeouts(h); len(got) != 1 || got[0] < 14 || got[0] > 16 { // old versions count whole seconds
			w.Failf("psql has the timeouts %v, want [15]", got)
		}
	}, dst.Seeds(1))
}

// checkEndSession runs a slow request on two hosts, and ends the session of one. That client must
// print want at once, and the other one must not notice.
func checkEndSession(w *dst.World, db *dst.Host, want, client string, args ...string) {
	start := func(name string) (*dst.Host, *simnet.Connection) {
		h := w.Host(name)
		h.Go(func() { _ = dst.Command(client, args...)() }) // it prints the error
		time.Sleep(time.Second)
		return h, w.Net().Connections(name, db.Name())[0]
	}
	end := func(c *simnet.Connection) {
		server.Atomically(func() { world.EndSession((*world.Host)(db), c) })
	}
	victim, first := start("victim")
	bystander, second := start("bystander")
	server.Atomically(func() {
		if !world.EndsSessions((*world.Host)(db)) || world.EndsSessions((*world.Host)(victim)) {
			w.Failf("expected only the server to end sessions")
		}
	})
	db.Pause()
	end(second)
	db.Resume()
	at := w.Elapsed()
	end(first)
	time.Sleep(100 * time.Millisecond)
	end(first) // it has gone
	time.Sleep(time.Second)
	if out := victim.Output(); !strings.Contains(fmt.Sprint(out), want) || out[0].At > at+50*time.Millisecond {
		w.Failf("after the end of its session at %v, the client printed %v, want %q", at, out, want)
	}
	if out := bystander.Output(); len(out) > 0 || !second.Open() {
		w.Failf("the other client was disturbed: %v", out)
	}
	end(second)
	db.Crash()
	end(second)
}

func TestEndSessionPostgres(t *testing.T) {
	psql := program(t, "../psql", "postgres")
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{})
		checkEndSession(w, db.Host, "FATAL:  57P01", psql, db.URL(), "-v", "VERBOSITY=verbose", "-c", "SELECT pg_sleep(60)")
	}, dst.Seeds(1))
}

func TestEndSessionRedis(t *testing.T) {
	cli := program(t, "../redis-cli", "redis-server")
	dst.Run(t, func(w *dst.World) {
		db := simredis.Start(w, "db", simredis.Options{Settings: map[string]string{"requirepass": "secret"}})
		checkEndSession(w, db.Host, "Server closed the connection", cli, "-h", "db", "--no-auth-warning", "-a", "secret", "BLPOP", "list", "60")
	}, dst.Seeds(1))
}

func TestEndSessionMySQL(t *testing.T) {
	if testing.Short() {
		t.Skip("creates a data directory")
	}
	client := program(t, "../../bin/mysql", "mysqld", "mariadbd")
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{})
		checkEndSession(w, db.Host, "Lost connection", client, "--no-defaults", "--host=db", "--user=root", "--execute=DO SLEEP(60)")
	}, dst.Seeds(1))
}
