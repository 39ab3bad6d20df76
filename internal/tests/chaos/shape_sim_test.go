//go:build dst

package chaos

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/tests/child"
)

// seedsWhere returns in how many of some seeds a run has returned true.
func seedsWhere(t *testing.T, seeds int, run func(*dst.World) bool) (n int) {
	dst.Run(t, func(w *dst.World) {
		if run(w) {
			n++
		}
	}, dst.Seeds(seeds))
	return n
}

// slowStarter runs a server that needs some time after each start, and returns its clients. Their
// operations fail during that time, and before firstSuccess.
func slowStarter(w *dst.World, startup, firstSuccess time.Duration) *dst.Clients {
	var ready, restarted atomic.Bool
	server := w.Host("server", func() error {
		if restarted.Load() {
			time.Sleep(startup)
		}
		ready.Store(true)
		select {}
	})
	server.OnDown(func() {
		ready.Store(false)
		restarted.Store(true)
	})
	time.Sleep(time.Second)
	return w.Host("client").Clients(dst.Workload{}, dst.Op{Name: "put", Do: func(context.Context, dst.Call) error {
		if !ready.Load() || w.Elapsed() < firstSuccess {
			return errors.New("not ready")
		}
		return nil
	}})
}

func TestFaultsWaitForProgress(t *testing.T) {
	starved := seedsWhere(t, 100, func(w *dst.World) bool {
		clients := slowStarter(w, 2*time.Second, 0)
		w.Chaos(dst.Chaos{Kinds: dst.Crashes})
		clients.Wait()
		return clients.Succeeded("put") < 90
	})
	if starved > 25 {
		t.Errorf("in %d of 100 seeds, under a quarter of the operations succeeded", starved)
	}
}

func TestWorkloadWithoutSuccessesGetsFaults(t *testing.T) {
	testbin.ExpectNotice(t, "failed for over three quarters of the time")
	crashes := func(firstSuccess time.Duration) (n int) {
		dst.Run(t, func(w *dst.World) {
			clients := slowStarter(w, 0, firstSuccess)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 25 * time.Second})
			faults.Wait()
			clients.Wait()
			n += faults.Count(dst.Crashes)
		}, dst.Seeds(40))
		return n
	}
	if failing, working := crashes(26*time.Second), crashes(0); 2*failing < working {
		t.Errorf("a workload without successes got %d crashes, and another %d", failing, working)
	}
}

func init() {
	child.Tests["slow start"] = func(t *testing.T) {
		startup, _ := time.ParseDuration(os.Getenv("STARTUP"))
		dst.Run(t, func(w *dst.World) {
			clients := slowStarter(w, startup, 0)
			time.Sleep(4 * time.Second)
			w.Host("server").Restart()
			w.Chaos(dst.Chaos{Kinds: dst.Crashes})
			clients.Wait()
		}, dst.Seeds(20))
	}
}

func TestNoticeOfStarvation(t *testing.T) {
	const notice = "failed for over three quarters of the time"
	child.RunEnv(t, "slow start", []string{"STARTUP=1m"}).Says(t, notice)
	child.RunEnv(t, "slow start", []string{"STARTUP=100ms"}).Passes(t).HasNot(t, notice)
}

func TestManySeedsCrashWithoutPowerLosses(t *testing.T) {
	onlyCrashes := seedsWhere(t, 200, func(w *dst.World) bool {
		w.Host("a", appendForever)
		faults := w.Chaos(dst.Chaos{Until: 5 * time.Second})
		faults.Wait()
		return faults.Count(dst.Crashes) > 0 && faults.Count(dst.PowerLosses) == 0
	})
	if onlyCrashes < 30 {
		t.Errorf("only %d of 200 seeds had crashes and no power loss", onlyCrashes)
	}
}

var record = bytes.Repeat([]byte("x"), 64)

func appendForever() error {
	log, err := os.OpenFile("/log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	for ; err == nil; time.Sleep(250 * time.Millisecond) {
		_, _ = log.Write(record)
		_ = log.Sync()
	}
	return err
}

// splitBrain models three replicas, of which any connected majority decides once a second. It reports
// whether a majority has decided without a replica that knew the latest decision.
func splitBrain(w *dst.World, syncs bool) (split bool) {
	var hosts []*dst.Host
	known := map[*dst.Host]*atomic.Int32{}
	for _, name := range []string{"a", "b", "c"} {
		h := w.Host(name, func() error { select {} })
		decision := new(atomic.Int32)
		known[h] = decision
		h.OnDown(func() {
			if !syncs {
				decision.Store(0)
			}
		})
		hosts = append(hosts, h)
	}
	connected := func(a, b *dst.Host) bool {
		return a.Running() && b.Running() && w.Net().Reaches(a.Name(), b.Name()) && w.Net().Reaches(b.Name(), a.Name())
	}
	faults := w.Chaos(dst.Chaos{Kinds: dst.Partitions | dst.PowerLosses, Down: 1})
	for latest := int32(0); w.Elapsed() < 30*time.Second; time.Sleep(time.Second) {
		var majority []*dst.Host
		var newest int32
		for _, h := range hosts {
			if slices.ContainsFunc(hosts, func(other *dst.Host) bool { return other != h && connected(h, other) }) {
				majority = append(majority, h)
				newest = max(newest, known[h].Load())
			}
		}
		if len(majority) > 0 {
			survives := slices.ContainsFunc(hosts, func(h *dst.Host) bool { return known[h].Load() == latest })
			split = split || newest < latest && survives
			latest++
		}
		for _, h := range majority {
			known[h].Store(latest)
		}
	}
	faults.Wait()
	return split
}

func TestMajorityShifts(t *testing.T) {
	forgetful := seedsWhere(t, 100, func(w *dst.World) bool { return splitBrain(w, false) })
	durable := seedsWhere(t, 100, func(w *dst.World) bool { return splitBrain(w, true) })
	if forgetful < 20 || durable > 0 {
		t.Errorf("%d of 100 seeds split replicas that do not sync, and %d those that do", forgetful, durable)
	}
}

func init() {
	child.Tests["split brain"] = func(t *testing.T) {
		syncs := os.Getenv("FIXED") != ""
		dst.Run(t, func(w *dst.World) {
			if splitBrain(w, syncs) {
				w.Failf("the replicas have split")
			}
		}, dst.Seeds(20))
	}
	child.Tests["backlog"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if backlog(w, dst.Partitions|dst.Resets) {
				w.Failf("a replica has missed a backlog")
			}
		}, dst.Seeds(40))
	}
}

// checkReplay saves a child's first failure, and checks that it still fails.
func checkReplay(t *testing.T, name, failure string) {
	dir := t.TempDir()
	child.RunIn(t, dir, name, []string{"DST_SHRINK=1m"}, "-test.failfast").Has(t, failure)
	child.RunIn(t, dir, name, nil, "-dst.seeds=kept", "-dst.check").Has(t, failure).HasNot(t, "no longer applies", "differ")
}

func TestSequenceIsSaved(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	checkReplay(t, "split brain", "the replicas have split")
	child.RunEnv(t, "split brain", []string{"FIXED=1"}, "-dst.check").Passes(t)
}

// backlog has one of three replicas send a counter to another, and reports whether that has missed
// the values of a whole second.
func backlog(w *dst.World, kinds dst.Kinds) (missed bool) {
	w.Host("c", func() error { select {} })
	w.Host("b", func() error {
		listener, err := net.Listen("tcp", ":7")
		for latest := 0; err == nil; {
			var c net.Conn
			c, err = listener.Accept()
			for n := 0; err == nil; latest = n {
				_, err = fmt.Fscan(c, &n)
				missed = missed || n-latest > 10
				n = max(n, latest)
			}
			err = c.Close()
		}
		return err
	}).WaitTCP(7)
	w.Host("a", func() error {
		for n := 0; ; time.Sleep(100 * time.Millisecond) {
			c, err := net.Dial("tcp", "b:7")
			for ; err == nil; n++ {
				time.Sleep(100 * time.Millisecond)
				_, err = fmt.Fprintln(c, n)
			}
		}
	})
	w.Chaos(dst.Chaos{Kinds: kinds}).Wait()
	return missed
}

func TestPartitionLosesBacklog(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	// With more kinds, a seed rarely selects both partitions and independent resets.
	const kinds = dst.Partitions | dst.InterfaceOutages | dst.Clogging | dst.Loss | dst.SlowLinks | dst.ClockSteps | dst.ClockDrift
	with := seedsWhere(t, 200, func(w *dst.World) bool { return backlog(w, kinds|dst.Resets) })
	without := seedsWhere(t, 40, func(w *dst.World) bool { return backlog(w, kinds) })
	if with < 20 || without > 0 {
		t.Errorf("a replica missed a backlog in %d of 200 seeds with Resets, and in %d without", with, without)
	}
	checkReplay(t, "backlog", "a replica has missed a backlog")
}

// snapshots runs three replicas that have written a snapshot long ago. One that finds it damaged calls
// onDamage, and exits with the result unless that is nil.
func snapshots(w *dst.World, kinds dst.Kinds, onDamage func(host string) error) {
	for _, name := range []string{"a", "b", "c"} {
		h := w.Host(name, func() error {
			if data, err := os.ReadFile("/snapshot"); err == nil && !bytes.Equal(data, record) {
				if err := onDamage(name); err != nil {
					return err
				}
			}
			return appendForever()
		})
		if err := h.Disk().WriteFile("/snapshot", record); err != nil {
			w.Fatalf("%v", err)
		}
	}
	w.Chaos(dst.Chaos{Kinds: kinds, Down: 3}).Wait()
}

func TestRotDamagesOldFilesOfAMinority(t *testing.T) {
	damagedSeeds := func(kinds dst.Kinds) int {
		return seedsWhere(t, 60, func(w *dst.World) bool {
			damaged := map[string]bool{}
			snapshots(w, kinds, func(host string) error { damaged[host] = true; return nil })
			if len(damaged) > 1 {
				w.Failf("the snapshots of %d replicas are damaged", len(damaged))
			}
			return len(damaged) > 0
		})
	}
	if with, without := damagedSeeds(dst.DefaultKinds|dst.RottingDisks), damagedSeeds(dst.DefaultKinds); with < 12 || without > 0 {
		t.Errorf("%d of 60 seeds damaged a snapshot with RottingDisks, and %d without", with, without)
	}
}

func init() {
	child.Tests["snapshots"] = func(t *testing.T) {
		fixed := os.Getenv("FIXED") != ""
		dst.Run(t, func(w *dst.World) {
			snapshots(w, dst.RottingDisks|dst.Crashes, func(string) error {
				if fixed {
					return errors.New("bad checksum")
				}
				w.Failf("a replica has loaded damaged data")
				return nil
			})
		}, dst.Seeds(20))
	}
}

func TestDamageIsSaved(t *testing.T) {
	dir := t.TempDir()
	child.RunIn(t, dir, "snapshots", []string{"DST_SHRINK=1m"}, "-test.failfast").Has(t, "snapshot: corrupted by the disk", "RottingDisks has damaged a file of ")
	files, _ := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if len(files) != 1 {
		t.Fatalf("want one saved failure, found %q", files)
	}
	if saved := child.ReadFile(t, files[0]); !strings.Contains(saved, ` file "/snapshot" `) {
		t.Errorf("the file has no step that damages the snapshot:\n%s", saved)
	}
	child.RunIn(t, dir, "snapshots", nil, "-dst.seeds=kept").Has(t, "a replica has loaded damaged data")
}

func TestReplicaMayRefuseDamagedFile(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	child.RunEnv(t, "snapshots", []string{"FIXED=1"}, "-dst.check").Passes(t)
}
