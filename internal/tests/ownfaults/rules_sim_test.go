//go:build dst

package ownfaults

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/sims3"
)

// highest returns the highest result of a body in some seeds.
func highest(t *testing.T, body func(*dst.World) int) (most int) {
	t.Helper()
	dst.Run(t, func(w *dst.World) { most = max(most, body(w)) }, dst.Seeds(32))
	return most
}

// peak injects faults, and returns the highest value that it has sampled.
func peak(w *dst.World, c dst.Chaos, sample func() int) (most int) {
	c.Until = until
	faults := w.Chaos(c)
	for ; w.Elapsed() < until; time.Sleep(20 * time.Millisecond) {
		most = max(most, sample())
	}
	faults.Wait()
	return most
}

func count[T any](list []T, holds func(T) bool) int {
	return len(list) - len(slices.DeleteFunc(slices.Clone(list), holds))
}

func isDown(h *dst.Host) bool { return !h.Running() }

func TestCustomFaultKeepsToDown(t *testing.T) {
	for down, want := range map[bool]int{true: 1, false: 2} {
		got := highest(t, func(w *dst.World) int {
			hosts := []*dst.Host{w.Host("a", idle), w.Host("b", idle), w.Host("c", idle)}
			var drained atomic.Pointer[dst.Host]
			inject := func(h *dst.Host) {
				if drained.Swap(h) != nil {
					w.Failf("two episodes overlap")
				}
				time.Sleep(time.Second)
			}
			heal := func(*dst.Host) {
				time.Sleep(2 * time.Second)
				drained.Store(nil)
			}
			w.AddFault(dst.Fault{Name: "drain", Inject: inject, Heal: heal, Down: down})
			most := peak(w, dst.Chaos{Kinds: dst.Crashes}, func() int {
				return count(hosts, func(h *dst.Host) bool { return isDown(h) || drained.Load() == h })
			})
			if drained.Load() != nil {
				w.Failf("Wait has returned before Heal")
			}
			return most
		})
		if got != want {
			t.Errorf("with Down %v, %d hosts were out of service, want %d", down, got, want)
		}
	}
}

func TestInjectThatHangs(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a", idle)
		w.AddFault(dst.Fault{Name: "stuck", Inject: func(*dst.Host) { select {} }})
		w.Chaos(dst.Chaos{}).Wait()
	}, dst.ExpectFailure(`Inject of the fault stuck" has not returned`))
}

func TestScriptedRequests(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		api := w.Host("api")
		w.AddFault(dst.Fault{Name: "one"})
		w.AddFault(dst.Fault{Name: "other"})
		w.At(api.InRequest("get *").Nth(2)).Inject("one").For(1500 * time.Millisecond)
		var got []bool
		api.Do(func() {
			for _, key := range []string{"a", "b", "c", "d"} {
				if w.FaultApplies("other", "get "+key) || w.FaultApplies("one", "put "+key) {
					w.Failf("another fault or request was hit")
				}
				got = append(got, w.FaultApplies("one", "get "+key))
				time.Sleep(time.Second)
			}
		})
		if !slices.Equal(got, []bool{false, true, true, false}) {
			w.Failf("the answers are %v", got)
		}
	})
}

func TestLoseDiskKeepsGivenFiles(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		write := func(name, text string) error { return os.WriteFile(name, []byte(text), 0o600) }
		h := w.Host("a")
		h.Do(func() { _ = write("/prepared", "given") })
		h.Boot(func() error {
			return errors.Join(write("/early", "changed"), write("/tmp/own", "own"), os.Remove("/prepared"), idle())
		})
		_ = h.Disk().WriteFile("/early", []byte("given"))
		for range 2 {
			time.Sleep(time.Minute)
			if _, err := h.Disk().Stat("/etc/late"); err != nil {
				_ = h.Disk().WriteFile("/etc/late", []byte("given"))
			}
			h.LoseDisk()
			for name, want := range map[string]string{"/prepared": "given", "/early": "given", "/etc/late": "given", "/tmp/own": "", "/etc/hostname": "a\n"} {
				if got, _ := h.Disk().ReadFile(name); string(got) != want {
					w.Failf("%s has %q, want %q", name, got, want)
				}
			}
			h.Restart()
		}
	})
}

func TestLostDisksLeaveCopies(t *testing.T) {
	for name, c := range map[string]struct {
		chaos dst.Chaos
		want  int
	}{
		"default":     {dst.Chaos{}, 0},
		"no Ready":    {dst.Chaos{LostDisks: true}, 1},
		"never ready": {dst.Chaos{LostDisks: true, Ready: func() error { return os.ErrNotExist }}, 1},
		"ready":       {dst.Chaos{LostDisks: true, Ready: func() error { return nil }}, 3},
	} {
		c.chaos.Down = 3
		c.chaos.Kinds = dst.Crashes
		got := highest(t, func(w *dst.World) int {
			hosts := []*dst.Host{w.Host("a", idle), w.Host("b", idle), w.Host("c", idle)}
			time.Sleep(time.Second)
			for _, h := range hosts {
				h.Do(func() { _ = os.Mkdir("/data", 0o700) })
			}
			w.Chaos(c.chaos).Wait()
			return count(hosts, func(h *dst.Host) bool {
				_, err := h.Disk().Stat("/data")
				return err != nil
			})
		})
		if got != c.want {
			t.Errorf("%s: %d hosts have lost their disks, want %d", name, got, c.want)
		}
	}
}

func TestDownCountsZones(t *testing.T) {
	got := highest(t, func(w *dst.World) int {
		zones := declareZones(w, idle)
		return peak(w, dst.Chaos{CountZones: true}, func() int {
			if count(zones[:], func(zone []*dst.Host) bool { return slices.ContainsFunc(zone, isDown) }) > 1 {
				w.Fatalf("hosts of two zones are down")
			}
			return count(zones[0], func(h *dst.Host) bool {
				return !w.Net().Reaches(h.Name(), "west0") && w.Net().Reaches("north0", "west0")
			})
		})
	})
	if got != 4 {
		t.Errorf("at most %d hosts of a zone were cut off, want 4", got)
	}
}

func TestZoneLinks(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		zones := declareZones(w, echo)
		late := w.Host("late").Zone("east")
		w.Chaos(dst.Chaos{Kinds: dst.ClockDrift}).Wait()
		late.Do(func() {
			for i, least := range []time.Duration{200 * time.Microsecond, 60 * time.Millisecond} {
				start := w.Elapsed()
				anyResponds(zones[i]...)
				if took := w.Elapsed() - start; took < least || took > least+5*time.Millisecond {
					w.Failf("a round trip to zone %d took %v", i, took)
				}
			}
		})
	})
}

func TestClientOfStoreGetsFaults(t *testing.T) {
	for _, hasTarget := range []bool{false, true} {
		broken := highest(t, func(w *dst.World) (broken int) {
			store := sims3.Start(w, "s3", sims3.Options{Buckets: []string{"data"}, Reliable: true})
			if hasTarget {
				w.Host("other", idle)
			}
			app := w.Host("app")
			store.OnDown(func() { broken = -1000 })
			faults := w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: dst.Hangups | dst.Crashes, Until: until})
			for ; w.Elapsed() < until; time.Sleep(time.Second) {
				app.Do(func() {
					if send("PUT", "http://s3/data/key", "value").status != http.StatusOK {
						broken++
					}
				})
			}
			if faults.Wait(); broken < 0 {
				w.Failf("the store went down")
			}
			return broken
		})
		if broken == 0 {
			t.Errorf("with a target: %v: no request has failed", hasTarget)
		}
	}
}

func TestStoreErrors(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		store := sims3.Start(w, "s3", sims3.Options{Buckets: []string{"data"}, TLS: true})
		app := w.Host("app")
		w.At(store.InRequest("PutObject /data/before")).Inject("s3 error")
		w.At(store.InRequest("PutObject /data/after")).Inject("s3 error after a write")
		w.At(app.BeforeRequest("PutObject /data/outage")).Inject("s3 outage").For(time.Second)
		app.Do(func() {
			for key, want := range map[string]int{"before": http.StatusNotFound, "after": http.StatusOK, "outage": http.StatusNotFound} {
				put := send("PUT", "https://data.s3/"+key, "value")
				time.Sleep(2 * time.Second)
				if get := send("GET", "https://s3/data/"+key, ""); put.status < 500 || get.status != want {
					w.Failf("%s: got %v, and then %v", key, put, get)
				}
			}
		})
	})
}

func init() {
	child.Tests["deleted"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			startStore(w)
			w.At(w.Host("app").BeforeRequest("GetObject")) // so that points are counted
			w.Host("janitor").Do(func() {
				for _, key := range []string{"read", "listed", "other"} {
					send("PUT", "http://s3/data/"+key, "")
					send("DELETE", "http://s3/data/"+key, "")
				}
			})
			w.Host("app").Do(func() {
				send("GET", "http://s3/data/read", "")
				send("GET", "http://s3/data?prefix=level/01/", "")
				send("GET", "http://s3/data?policy", "")
			})
			w.Fatalf("there is no key listed")
		}, dst.Seeds(1))
	}
}

func TestStoreReports(t *testing.T) {
	results := filepath.Join(t.TempDir(), "results")
	child.RunIn(t, t.TempDir(), "deleted", nil, "-dst.points", "-dst.json="+results).Has(t,
		`app's "GetObject /data/read" got NoSuchKey: janitor had deleted the key at 0.01`,
		`janitor deleted the key "data/listed"`, "store-unsupported", "GET /data?policy: this operation is not implemented",
	).HasNot(t, `"data/other"`)
	if got := child.ReadFile(t, results); !strings.Contains(got, `"ListObjects /data/level/01/","peer":"s3"`) {
		t.Errorf("the listing has no point of its own:\n%s", got)
	}
}

func TestMisuse(t *testing.T) {
	for want, call := range map[string]func(*dst.World){
		"expected a Name":             func(w *dst.World) { w.AddFault(dst.Fault{Name: "a;\nb"}) },
		"has this name":               func(w *dst.World) { w.AddFault(dst.Fault{Name: "crashes"}) },
		"expected an Inject function": func(w *dst.World) { w.AddFault(dst.Fault{Name: "x", Down: true}) },
		`there is no host "b"`:        func(w *dst.World) { w.AddFault(dst.Fault{Name: "x", Hosts: []string{"b"}}) },
		"a point of InRequest":        func(w *dst.World) { w.At(w.Host("a").BeforeRequest("*")).Inject("s3 error") },
		"takes only a fault without":  func(w *dst.World) { w.At(w.Host("a").InRequest("*")).Crash() },
		"is already in zone":          func(w *dst.World) { w.Host("a").Zone("x").Zone("y") },
		"no host is in zone":          func(w *dst.World) { w.SetZoneLink("x", "y", simnet.Link{}) },
		"no target is in a zone":      func(w *dst.World) { w.Chaos(dst.Chaos{CountZones: true}) },
		"with LostDisks":              func(w *dst.World) { w.Chaos(dst.Chaos{LostDisks: true, Down: -1}) },
		"managed service":             func(w *dst.World) { w.Chaos(dst.Chaos{Hosts: []string{"s3"}}) },
	} {
		dst.Run(t, func(w *dst.World) {
			startStore(w)
			w.Host("a", idle)
			defer func() {
				if got := fmt.Sprint(recover()); strings.Contains(got, want) {
					w.Fatalf("refused")
				}
			}()
			call(w)
		}, dst.Seeds(1), dst.ExpectFailure("refused"))
	}
}

func TestWrongQuestionInHandler(t *testing.T) {
	for name, want := range map[string]string{"typo": `there is no fault "typo"`, "s3 outage": "expected a fault without Inject"} {
		dst.Run(t, func(w *dst.World) {
			startStore(w)
			serve(w, "api", func(http.ResponseWriter, *http.Request) { w.FaultApplies(name, "") })
			w.Host("client").Do(func() { send("GET", "http://api", "") })
		}, dst.Seeds(1), dst.ExpectFailure(want))
	}
}

func TestAmazonEndpoints(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		sims3.Start(w, "s3.amazonaws.com", sims3.Options{Buckets: []string{"data"}, TLS: true})
		w.Host("app").Do(func() {
			send("PUT", "https://data.s3.amazonaws.com/key", "value")
			for _, url := range []string{"data.s3.dualstack.us-east-1.amazonaws.com/key", "s3.us-east-1.amazonaws.com/data/key"} {
				if r := send("GET", "https://"+url, ""); r.body != "value" {
					w.Failf("%s: got %v", url, r)
				}
			}
		})
	}, dst.Seeds(1))
}

func TestChecksSpareStore(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		store := startStore(w)
		put := dst.Op{Name: "put", Do: func(_ context.Context, c dst.Call) error {
			if r := send("PUT", fmt.Sprint("http://s3/data/", c.ID), ""); r.status != http.StatusOK {
				return fmt.Errorf("status %d", r.status)
			}
			return nil
		}}
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks, Until: until}, put)
		w.Chaos(dst.Chaos{Clients: []string{"app"}, Until: until}).Wait()
		clients.Wait()
		if !store.Running() {
			w.Failf("the store is down")
		}
	})
}

func TestDegradedBreaksEmptyHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		hosts := []*dst.Host{w.Host("a", idle), w.Host("b", idle), w.Host("c", idle)}
		time.Sleep(time.Second)
		for _, h := range hosts {
			h.Do(func() { _ = os.Mkdir("/data", 0o700) })
		}
		never := func() error { return os.ErrNotExist }
		faults := w.Chaos(dst.Chaos{LostDisks: true, Degraded: true, Kinds: dst.Pauses, Ready: never, Until: until})
		time.Sleep(until - time.Millisecond)
		for _, h := range hosts { // so that all count as down
			h.Crash()
		}
		faults.Wait()
		for _, h := range hosts {
			if _, err := h.Disk().Stat("/data"); err != nil && !slices.Contains(faults.Broken(), h.Name()) {
				w.Failf("%s is empty, but %v is broken", h.Name(), faults.Broken())
			}
		}
	}, dst.Seeds(16))
}
