//go:build dst

package diagnosis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// reportOf runs seed 1 of a child without diagnosis, and returns its text report as the output.
func reportOf(t *testing.T, name string) child.Result {
	t.Helper()
	r := child.Run(t, name, "-dst.seed=1").Has(t, "report: ")
	r.Out = child.ReadFile(t, regexp.MustCompile(`report: (.*)`).FindStringSubmatch(r.Out)[1])
	return r
}

func addChild(name string, body func(*dst.World)) {
	child.Tests[name] = func(t *testing.T) { dst.Run(t, body) }
}

func chatty(w *dst.World) {
	w.Host("a", func() error {
		for i := 0; ; i++ {
			time.Sleep(2 * time.Millisecond)
			fmt.Println("catching up failed: there is no leader; resetting the state, attempt", i)
		}
	})
	w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 2 * time.Second}).Wait()
	w.Logf("the last line before the failure")
	w.Failf("the replica has not caught up")
	time.Sleep(time.Minute)
}

func handOver() error {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	if os.Getenv("LEADER") != "" {
		return errors.New("cannot hand over")
	}
	return nil
}

// oneFailsToStop has two replicas and a host with another main, one of which fails to stop.
func oneFailsToStop(w *dst.World) {
	proxy := func() error { return errors.Join(handOver()) }
	replica := func(name string) func() error {
		return func() error { return errors.Join(os.Setenv("NAME", name), handOver()) }
	}
	hosts := []*dst.Host{w.Host("alpha", replica("alpha")), w.Host("beta", replica("beta")), w.Host("proxy", proxy)}
	hosts[w.Rand().IntN(len(hosts))].Env("LEADER=1")
	idle := dst.Op{Name: "idle", Do: func(context.Context, dst.Call) error { return nil }}
	w.Host("client").Clients(dst.Workload{Until: time.Second, Checks: dst.Stops}, idle).Wait()
}

func pings(w *dst.World) {
	for _, pair := range [][2]string{{"a", "b:7"}, {"b", "a:7"}} {
		w.Host(pair[0], func() error {
			for c := must(net.Dial("udp", pair[1])); ; time.Sleep(20 * time.Millisecond) {
				_, _ = c.Write([]byte("ping")) // nothing listens
			}
		})
	}
	w.Chaos(dst.Chaos{Kinds: dst.SlowLinks | dst.Loss, Until: 3 * time.Second}).Wait()
}

func init() {
	addChild("chatty", chatty)
	addChild("one-fails-to-stop", oneFailsToStop)
	addChild("pings", pings)
}

func TestChattyHostKeepsFaultsInReport(t *testing.T) {
	r := reportOf(t, "chatty").Says(t, "fault 1: a crashed", "attempt 0\n", "lines omitted", "the last line before the failure")
	if n := strings.Count(r.Out, "catching up"); n > 1000 {
		t.Errorf("the report repeats a line %d times, want it folded", n)
	}
}

func TestExcerptEndsAtFailure(t *testing.T) {
	child.Run(t, "chatty", "-dst.seed=1").Has(t, "the last line before the failure\n        Chaos profile: ")
}

func TestReplicasShareRow(t *testing.T) {
	r := child.Run(t, "one-fails-to-stop", "-dst.seeds=30").Has(t, "seeds  minimized")
	_, table, _ := strings.Cut(r.Out, "seeds  minimized")
	if strings.Count(table, "cannot hand over") != 2 || !strings.Contains(table, "host proxy") {
		t.Errorf("want one row for the replicas and one for the proxy, got%s", table)
	}
}

func TestRuleHasNumberOfItsFault(t *testing.T) {
	rules := 0
	for seed := 1; seed <= 5; seed++ {
		log := child.Run(t, "pings", fmt.Sprint("-dst.seed=", seed), "-dst.v=2").Passes(t).Out
		for _, m := range regexp.MustCompile(`rule "chaos: (fault \d+)`).FindAllStringSubmatch(log, -1) {
			rules++
			if !regexp.MustCompile(m[1] + `: .*packets (?s:.*)` + m[0] + `\b`).MatchString(log) {
				t.Errorf("seed %d: %s has not made a rule:\n%s", seed, m[1], log)
			}
		}
	}
	if rules == 0 {
		t.Error("no rule has matched a packet")
	}
}
