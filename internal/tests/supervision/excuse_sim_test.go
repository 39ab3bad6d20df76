//go:build dstsim

package supervision

import (
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A scene is a database, and a service that has one connection to it.
type scene struct {
	*dst.World
	db, api *dst.Host
}

// newScene starts a service that passes its connection to run, and exits when run returns. It stays
// up after a restart.
func newScene(w *dst.World, run func(net.Conn)) scene {
	w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
	db := w.Host("db", database(0)).WaitTCP(5432)
	api := w.Host("api", func() error { select {} })
	api.Boot(func() error {
		if err := os.Mkdir("/started", 0o700); err != nil {
			select {}
		}
		dialer := net.Dialer{KeepAlive: -1}
		c, err := dialer.Dial("tcp", "db:5432")
		if err != nil {
			return err
		}
		run(c)
		log.Fatal("giving up")
		return nil
	})
	time.Sleep(time.Minute)
	return scene{w, db, api}
}

// A process may learn of a fault only hours later, from a connection that the fault has broken.
func TestDeadConnectionExcusesALateExit(t *testing.T) {
	for name, fault := range map[string]func(scene){
		"reset":      func(s scene) { s.Net().Connections("api", "db")[0].Reset() },
		"black hole": func(s scene) { s.Net().Connections("api", "db")[0].BlackHole() },
		"crash":      func(s scene) { s.db.Restart() },
		"power loss": func(s scene) { s.db.PowerLoss(); s.db.Restart() },
	} {
		test := func(service func(net.Conn)) func(*dst.World) {
			return func(w *dst.World) {
				fault(newScene(w, service))
				time.Sleep(10 * time.Hour)
			}
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, test(callHourly), dst.Seeds(1))
			dst.Run(t, test(ignoreErrors), dst.Seeds(1), dst.ExpectFailure("giving up"))
		})
	}
}

// callHourly returns at its first call after its reader has failed, as a client of net/rpc would.
func callHourly(c net.Conn) {
	var broken atomic.Bool
	go func() {
		_, _ = io.Copy(io.Discard, c)
		_ = c.Close()
		broken.Store(true)
	}()
	for !broken.Load() {
		_, _ = c.Write([]byte("ping"))
		time.Sleep(time.Hour)
	}
}

// ignoreErrors returns after five hours, whatever happens to its connection.
func ignoreErrors(c net.Conn) {
	for range 5 * 60 {
		_, _ = c.Write([]byte("ping"))
		time.Sleep(time.Minute)
	}
}

// A black hole lasts for as long as the process waits on its connection.
func TestLongTimeoutInABlackHole(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("web", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(time.Hour) }))
		})
		s := newScene(w, func(net.Conn) {
			dialer := net.Dialer{KeepAlive: -1}
			client := http.Client{Transport: &http.Transport{DialContext: dialer.DialContext}, Timeout: 3 * time.Hour}
			if resp, err := client.Get("http://web/"); err == nil {
				_ = resp.Body.Close()
				select {}
			}
		})
		s.Net().Connections("api", "web")[0].BlackHole()
		time.Sleep(4 * time.Hour)
	}, dst.Seeds(1))
}

// pinger answers on port 80, and returns an error when a line of a client or of its database is overdue.
func pinger(database string) func() error {
	return func() error {
		l, err := net.Listen("tcp", ":80") //nolint:noctx,gosec // a simulated host
		if err != nil {
			return err
		}
		failed := make(chan error)
		go func() {
			for reaches(database) {
				time.Sleep(time.Second)
			}
			failed <- errors.New("lost the database")
		}()
		go func() {
			c, err := l.Accept()
			for err == nil {
				_ = c.SetDeadline(time.Now().Add(3 * time.Second))
				_, err = c.Read(make([]byte, 1))
			}
			failed <- errors.New("lost a client")
		}()
		return <-failed
	}
}

func keepPinging() {
	c, err := net.Dial("tcp", "api:80") //nolint:noctx // a simulated host
	for ; err == nil; time.Sleep(time.Second) {
		_, err = c.Write([]byte("x"))
	}
}

// The host api has a client, and depends on db, which depends on store.
func TestWhatExcusesAnEnding(t *testing.T) {
	partition := func(a, b []string) func(*dst.World) { return func(w *dst.World) { w.Net().Partition(a, b) } }
	loseClient := func(fault func(*dst.World)) func(*dst.World) {
		return func(w *dst.World) {
			fault(w)
			w.Host("client").PowerLoss()
		}
	}
	for name, c := range map[string]struct {
		fault   func(*dst.World)
		excused bool
	}{
		"its dependency is down":        {func(w *dst.World) { w.Host("db").Crash() }, true},
		"its dependency is unreachable": {partition([]string{"api", "client"}, []string{"db"}), true},
		"its interface is down":         {func(w *dst.World) { w.Net().Down("api") }, true},
		"its dependency is paused":      {loseClient(func(w *dst.World) { w.Host("db").Pause() }), true},
		"its dependency's disk is full": {loseClient(func(w *dst.World) { w.Host("db").Disk().SetFaults(simfs.Faults{NoSpace: 1}) }), true},
		"its dependency has lost one":   {loseClient(func(w *dst.World) { w.Host("store").Crash() }), true},
		"its clock is stepped":          {loseClient(func(w *dst.World) { w.Host("api").Clock().Step(time.Second) }), true},
		"it is paused":                  {loseClient(func(w *dst.World) { w.Host("api").Pause(); time.Sleep(time.Millisecond); w.HealAll() }), true},

		"its client is down":           {loseClient(func(*dst.World) {}), false},
		"its client is unreachable":    {partition([]string{"api", "db"}, []string{"client"}), false},
		"its client is reset":          {func(w *dst.World) { w.Net().Connections("client", "api")[0].Reset() }, false},
		"its client's clock is wrong":  {loseClient(func(w *dst.World) { w.Host("client").Clock().Step(time.Second) }), false},
		"an unrelated host is crashed": {loseClient(func(w *dst.World) { w.Host("other").Crash() }), false},
	} {
		opts := []dst.Option{dst.Seeds(2)}
		if !c.excused {
			opts = append(opts, dst.ExpectFailure("main of host api returned an error: lost a client"))
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("other", database(0))
				w.Host("store", database(0)).WaitTCP(5432)
				w.Host("db", database(0)).WaitTCP(5432).Do(func() { reaches("store") })
				api := w.Host("api", pinger("db")).WaitTCP(80)
				w.Host("client").Go(keepPinging)
				time.Sleep(1500 * time.Millisecond)
				var ends atomic.Int64
				api.OnDown(func() { ends.Add(1) })
				c.fault(w)
				time.Sleep(10 * time.Second)
				if ends.Load() == 0 {
					w.Failf("the service has not ended")
				}
				w.Host("db").Disk().Heal()
				w.HealAll()
			}, opts...)
		})
	}
}

// A datagram makes a dependency of the host that it goes to, unless it is a response.
func TestDatagramsMakeDependencies(t *testing.T) {
	exchanger := func(peer string) func() error {
		return func() error {
			c, err := net.ListenPacket("udp", ":7") //nolint:noctx // a simulated host
			if err != nil {
				return err
			}
			if peer != "" {
				to, _ := net.ResolveUDPAddr("udp", peer)
				_, _ = c.WriteTo([]byte("ping"), to)
			}
			for {
				_, from, err := c.ReadFrom(make([]byte, 10))
				if err != nil {
					return err
				}
				time.Sleep(time.Second)
				_, _ = c.WriteTo([]byte("pong"), from)
				_ = c.SetDeadline(time.Now().Add(3 * time.Second))
			}
		}
	}
	crash := func(host string) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("server", exchanger("")).WaitUDP(7)
			w.Host("client", exchanger("server:7"))
			time.Sleep(10 * time.Second)
			w.Host(host).Crash()
			time.Sleep(10 * time.Second)
		}
	}
	dst.Run(t, crash("server"), dst.Seeds(1))
	dst.Run(t, crash("client"), dst.Seeds(1), dst.ExpectFailure("main of host server returned an error"))
}

// A process that boots soon after its dependency's trouble may meet the recovery.
func TestTroubleBeforeTheBoot(t *testing.T) {
	bootAfter := func(d time.Duration) func(*dst.World) {
		return func(w *dst.World) {
			db := w.Host("db", database(0)).WaitTCP(5432)
			db.Restart()
			time.Sleep(d)
			w.Host("api", pinger("db")).WaitTCP(80)
			w.Host("client").Go(keepPinging)
			time.Sleep(2 * time.Second)
			w.Host("client").Crash()
			time.Sleep(time.Minute)
		}
	}
	dst.Run(t, bootAfter(time.Second), dst.Seeds(1))
	dst.Run(t, bootAfter(2*time.Minute), dst.Seeds(1), dst.ExpectFailure("lost a client"))
}

// A refusal by a host that is still booting explains no later exit.
func TestStartOrderExcusesOnlyTheStart(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db", database(time.Second))
		w.Host("worker", func() error {
			for !reaches("db") {
				time.Sleep(100 * time.Millisecond)
			}
			if err := os.Mkdir("/started", 0o700); err != nil {
				select {}
			}
			time.Sleep(time.Minute)
			return errors.New("giving up")
		})
		time.Sleep(2 * time.Minute)
	}, dst.Seeds(1), dst.ExpectFailure("giving up"))
}

// A member of a cluster looks for the address to advertise before it contacts any other host.
func TestLookingForAnInterface(t *testing.T) {
	bootsOffline := func(isUp func() bool) func(*dst.World) {
		return func(w *dst.World) {
			node := w.Host("node")
			w.Net().Down("node")
			time.AfterFunc(time.Second, func() { w.Net().Up("node") })
			start := time.Now()
			node.Boot(func() error {
				if time.Since(start) < time.Second && !isUp() {
					return errors.New("no address")
				}
				return database(0)()
			})
			time.Sleep(5 * time.Second)
		}
	}
	looks := func() bool {
		eth0, err := net.InterfaceByName("eth0")
		return err == nil && eth0.Flags&net.FlagUp != 0
	}
	dst.Run(t, bootsOffline(looks), dst.Seeds(1))
	dst.Run(t, bootsOffline(func() bool { return false }), dst.Seeds(1), dst.ExpectFailure("no address"))
}
