//go:build dstsim

package supervision

import (
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A scene is a database, and a service that has one connection to it.
type scene struct {
	*dst.World
	db, api *dst.Host
}

// newScene starts a service that passes its connection to run, and exits when run returns. It stays
// up after a restart. The scene has Chaos, so that the service is supervised like a program.
func newScene(w *dst.World, run func(net.Conn)) scene {
	w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
	db := w.Host("db", database(0)).WaitTCP(5432)
	api := w.Host("api", func() error { select {} })
	w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: time.Second}).Wait()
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

// Each of these faults lasts for about the given time.
var outages = map[string]func(scene, time.Duration){
	"partition": func(s scene, d time.Duration) {
		s.Net().Partition([]string{"api"}, []string{"db"})
		time.Sleep(d)
		s.Net().Heal()
	},
	"crash": func(s scene, d time.Duration) {
		s.db.Crash()
		time.Sleep(d)
		s.db.Restart()
	},
	"pause": func(s scene, d time.Duration) {
		s.db.Pause()
		time.Sleep(d)
		s.db.Resume()
	},
	"disk": func(s scene, d time.Duration) {
		s.db.Disk().SetFaults(simfs.Faults{NoSpace: 1})
		time.Sleep(d)
		s.db.Disk().Heal()
	},
}

// hasOutage reports whether one of the outages is in effect.
func hasOutage(w *dst.World) bool {
	db := w.Host("db")
	if !db.Running() || db.Paused() || !w.Net().Reaches("api", "db") {
		return true
	}
	var err error
	db.Do(func() { err = os.WriteFile("/probe", []byte("data"), 0o600) })
	return err != nil
}

func TestExcusesExpire(t *testing.T) {
	testbin.ExpectNotice(t, "and was restarted")
	const exitAt = 5 * time.Hour
	test := func(fault func(scene)) func(*dst.World) {
		return func(w *dst.World) {
			fault(newScene(w, func(c net.Conn) {
				_ = c.Close()
				time.Sleep(exitAt)
			}))
			time.Sleep(exitAt)
		}
	}
	one, fails := dst.Seeds(1), dst.ExpectFailure("giving up")
	for name, outage := range outages {
		t.Run(name, func(t *testing.T) {
			lasting := func(d time.Duration) func(*dst.World) {
				return func(w *dst.World) {
					outage(newScene(w, func(c net.Conn) {
						_ = c.Close()
						due := time.After(exitAt)
						time.Sleep(2 * time.Minute)
						for !hasOutage(w) { // an exit without a fault would fail in any case
							time.Sleep(exitAt)
						}
						<-due
					}), d)
					time.Sleep(exitAt)
				}
			}
			dst.Run(t, lasting(exitAt-time.Hour), one, fails)
			dst.Run(t, lasting(exitAt-20*time.Minute), one)
			dst.Run(t, lasting(exitAt+time.Hour), one)
		})
	}
	t.Run("chaos", func(t *testing.T) {
		chaos := func(s scene) { s.Chaos(dst.Chaos{Kinds: dst.Partitions | dst.Stalls}).Wait() }
		dst.Run(t, test(chaos), one, fails)
	})
	t.Run("settings", func(t *testing.T) {
		change := func(s scene) {
			s.api.Clock().Step(time.Second)
			s.api.Disk().SetSize(1<<30, 0)
		}
		dst.Run(t, test(change), one, fails)
	})
	t.Run("lost packet", func(t *testing.T) {
		lose := func(s scene) {
			s.Net().SetDefault(simnet.Link{Loss: 1})
			s.Host("client").Do(func() { _, _ = net.DialTimeout("tcp", "db:5432", time.Second) })
		}
		dst.Run(t, test(lose), one, fails)
	})
}

// A process may learn of a fault only hours later, from a connection that the fault has broken.
func TestDeadConnectionExcusesALateExit(t *testing.T) {
	testbin.ExpectNotice(t, "and was restarted")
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
	testbin.ExpectNotice(t, "and was restarted")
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

// A connection that the fault never touched excuses nothing when its peer closes it.
func TestLaterConnectionsExcuseNothing(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("web", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) })
		s := newScene(w, func(c net.Conn) {
			_ = c.Close()
			time.Sleep(90 * time.Second)
			if _, err := net.DialTimeout("tcp", "db:5432", time.Second); err == nil {
				select {} // without the fault, it never exits
			}
			for range 20 {
				time.Sleep(10 * time.Minute)
				if web, err := net.Dial("tcp", "web:80"); err == nil {
					_, _ = io.WriteString(web, "GET / HTTP/1.0\r\n\r\n")
					_, _ = io.ReadAll(web)
					_ = web.Close()
				}
			}
		})
		outages["partition"](s, time.Minute)
		time.Sleep(4 * time.Hour)
	}, dst.Seeds(1), dst.ExpectFailure("giving up"))
}

// Without Chaos, a function may exit to script its own crash, and the test then restarts it.
func TestFunctionOutlivesAScenario(t *testing.T) {
	testbin.ExpectNotice(t, "and stayed down")
	test := func(delay time.Duration, then func(*dst.Host)) func(*dst.World) {
		return func(w *dst.World) {
			app := w.Host("app", func() error {
				_ = os.WriteFile("/tmp/state", []byte("x"), 0o600)
				time.Sleep(delay)
				log.Fatal("giving up")
				return nil
			})
			w.At(app.BeforeFile(dst.FileWrite, "state")).Fail(syscall.EIO)
			time.Sleep(delay + time.Second)
			then(app)
			time.Sleep(time.Second)
		}
	}
	ignore := func(*dst.Host) {}
	dst.Run(t, test(time.Minute, ignore), dst.Seeds(1))
	dst.Run(t, test(time.Hour, (*dst.Host).Restart), dst.Seeds(1))
	dst.Run(t, test(time.Hour, ignore), dst.Seeds(1), dst.ExpectFailure("giving up"))
}

// Under Chaos hosts start in any order, but a worker that never listens is not starting forever.
func TestStartOrderExpires(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("idle", func() error { select {} })
		w.Host("worker", service("-startup=1h", "-needs=idle:1"))
		w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: 90 * time.Minute})
		time.Sleep(80 * time.Minute)
	}, dst.Seeds(1), dst.MaxStall(0), dst.ExpectFailure("connection refused"))
}
