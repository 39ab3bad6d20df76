//go:build dst

package clusters

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

func TestSizesVary(t *testing.T) {
	size := func(w *dst.World, sizes ...int) int {
		return len(cluster.New(w, cluster.Spec[string]{Main: idle, Sizes: sizes}).Nodes())
	}
	happens(t, func(w *dst.World) bool { return size(w) == 3 })
	happens(t, func(w *dst.World) bool { return size(w) == 5 })
	happens(t, func(w *dst.World) bool { return size(w, 1, 25) == 25 })
	never(t, func(w *dst.World) bool { return size(w, 2, 4)%2 == 1 })
}

// arguments returns those of each node's process, without its name.
func arguments(w *dst.World, template string) (lines []string) {
	spec := idleSpec(3)
	spec.Args = template
	for _, n := range cluster.New(w, spec).Nodes() {
		n.Do(func() { lines = append(lines, strings.Join(os.Args[1:], "|")) })
	}
	return lines
}

func TestArgs(t *testing.T) {
	passes(t, func(w *dst.World) {
		got := arguments(w, "-id {{add .Index 1}}\n\t-name={{.Name}}  {{peers \"%s=%s:80\"}} {{len .Peers}} {{.Joining}}")[1]
		if want := "-id|2|-name=b|a=a:80,b=b:80,c=c:80|3|false"; got != want {
			w.Failf("got %q, want %q", got, want)
		}
	})
}

func TestArgsFollowThoseOfMain(t *testing.T) {
	passes(t, func(w *dst.World) {
		spec := idleSpec(1)
		spec.Main = dst.Main("../../../testdata/mains/first", "-config")
		spec.Args = `"{{.Name}} 1.yml"`
		node := cluster.New(w, spec).Nodes()[0]
		time.Sleep(time.Second)
		if got, want := node.Output()[0].Text, "[first -config a 1.yml] a 1.yml"; got != want {
			w.Failf("got %q, want %q", got, want)
		}
	})
}

func TestPick(t *testing.T) {
	picks := func(template, want string) func(*dst.World) bool {
		return func(w *dst.World) bool { return arguments(w, template)[0] == want }
	}
	t.Run("varies", func(t *testing.T) {
		happens(t, picks(`{{pick 5 "x"}}`, "5"))
		happens(t, picks(`{{pick 5 "x"}}`, "x"))
	})
	t.Run("is the same on all nodes", func(t *testing.T) {
		never(t, func(w *dst.World) bool {
			lines := arguments(w, "{{pick 1 2 3}} {{pick 1 2 3}}")
			return lines[0] != lines[1] || lines[0] != lines[2]
		})
	})
	t.Run("is independent of an equal one", func(t *testing.T) {
		happens(t, picks("{{pick true false}} {{pick true false}}", "true|false"))
	})
}

func TestFilesAndPreparePrecedeTheBoot(t *testing.T) {
	passes(t, func(w *dst.World) {
		c := cluster.New(w, cluster.Spec[string]{
			Files:   map[string]string{"/etc/app/node.conf": "name: {{.Name}}\n"},
			Prepare: func(n *cluster.Node) { n.Env(fmt.Sprint("INDEX=", n.Index)) },
			Open: func(*cluster.Node) (string, error) {
				config, err := os.ReadFile("/etc/app/node.conf")
				return string(config) + os.Getenv("INDEX"), err
			},
		})
		err := c.Do(c.Nodes()[2], func(_ context.Context, got string) error {
			if want := "name: c\n2"; got != want {
				return fmt.Errorf("got %q, want %q", got, want)
			}
			return nil
		})
		if err != nil {
			w.Failf("%v", err)
		}
	})
}

func TestWhereCallsRun(t *testing.T) {
	check := func(w *dst.World, spec cluster.Spec[string], want string) {
		c := cluster.New(w, spec)
		err := c.Do(c.Nodes()[1], func(_ context.Context, opened string) error {
			return fmt.Errorf("opened on %s, called on %s", opened, hostname())
		})
		if fmt.Sprint(err) != want {
			w.Failf("got %q, want %q", err, want)
		}
	}
	open := func(*cluster.Node) (string, error) { return hostname(), nil }
	passes(t, func(w *dst.World) {
		check(w, cluster.Spec[string]{Main: idle, Open: open}, "node b: opened on client, called on client")
	})
	passes(t, func(w *dst.World) { check(w, cluster.Spec[string]{Open: open}, "node b: opened on b, called on b") })
}

func TestOpenIsRetried(t *testing.T) {
	passes(t, func(w *dst.World) {
		spec := idleSpec(3)
		spec.Open = func(n *cluster.Node) (string, error) {
			if w.Elapsed() < 5*time.Second {
				return "", errDown
			}
			return n.Name(), nil
		}
		cluster.New(w, spec)
	})
}

type closer struct{ closed *atomic.Bool }

func (c closer) Close() error {
	c.closed.Store(true)
	return nil
}

func TestStoppedLibrary(t *testing.T) {
	passes(t, func(w *dst.World) {
		var closed atomic.Bool
		c := cluster.New(w, cluster.Spec[closer]{Open: func(*cluster.Node) (closer, error) { return closer{&closed}, nil }})
		n := c.Nodes()[0]
		n.Stop()
		if !closed.Load() {
			w.Failf("the library was not closed")
		}
		err := c.Do(n, func(context.Context, closer) error { return nil })
		if !oracle.IsNotDone(err) {
			w.Failf("a call that never began returns %v, want a result of NotDone", err)
		}
	})
}

func TestCallThatCrashesMayHaveTakenPlace(t *testing.T) {
	passes(t, func(w *dst.World) {
		c := cluster.New(w, cluster.Spec[*cluster.Node]{Open: func(n *cluster.Node) (*cluster.Node, error) { return n, nil }})
		err := c.Do(c.Nodes()[0], func(_ context.Context, n *cluster.Node) error {
			n.Crash()
			return nil
		})
		if err == nil || oracle.IsNotDone(err) {
			w.Failf("got %v, want an unknown outcome", err)
		}
	})
}

func TestDoEnds(t *testing.T) {
	passes(t, func(w *dst.World) {
		c := cluster.New(w, idleSpec(1))
		err := c.Do(c.Nodes()[0], func(ctx context.Context, _ string) error {
			<-ctx.Done()
			return ctx.Err()
		})
		if !errors.Is(err, context.DeadlineExceeded) {
			w.Failf("a call that waits for its context returns %v", err)
		}
		err = c.Do(c.Nodes()[0], func(context.Context, string) error { return idle() })
		if !strings.Contains(fmt.Sprint(err), "still running") {
			w.Failf("a call that ignores its context returns %v", err)
		}
	})
}

func TestBadInput(t *testing.T) {
	newWith := func(change func(*cluster.Spec[string])) func(*dst.World) {
		return func(w *dst.World) {
			spec := idleSpec(1)
			change(&spec)
			cluster.New(w, spec)
		}
	}
	args := func(template string) func(*dst.World) {
		return newWith(func(s *cluster.Spec[string]) { s.Args = template })
	}
	run := func(workloads ...cluster.Workload[string]) func(*dst.World) {
		return func(w *dst.World) { cluster.New(w, idleSpec(1)).Run(workloads...) }
	}
	for _, c := range []struct {
		want string
		use  func(*dst.World)
	}{
		{"New: expected a Main, or an Open", newWith(func(s *cluster.Spec[string]) { s.Main = nil })},
		{"expected Sizes from 1 to 25, found [3 0]", newWith(func(s *cluster.Spec[string]) { s.Sizes = []int{3, 0} })},
		{"found [26]", newWith(func(s *cluster.Spec[string]) { s.Sizes = []int{26} })},
		{"expected an Open function that returns a *clusters.store", func(w *dst.World) {
			cluster.New(w, cluster.Spec[*store]{Main: idle})
		}},
		{"expected an Open function that returns a clusters.caller", func(w *dst.World) {
			cluster.New(w, cluster.Spec[caller]{Main: idle})
		}},
		{"an embedded library cannot be upgraded", func(w *dst.World) {
			spec := design{}.library()
			spec.Upgrade = idle
			cluster.New(w, spec)
		}},

		{"Args:1: unclosed action", args("{{.Name")},
		{"can't evaluate field Port", args("{{.Port}}")},
		{`such as "%s:7000", found ":7000"`, args(`{{peers ":7000"}}`)},
		{"no other verb", args(`{{peers "%d=%s"}}`)},
		{"expected values to choose from", args("{{pick}}")},
		{`conf:1: function "peer" not defined`, newWith(func(s *cluster.Spec[string]) { s.Files = map[string]string{"/conf": "{{peer}}"} })},

		{"Run: expected a workload with operations", run()},
		{"Run: expected a workload with operations", run(cluster.Membership[string](accept, accept))},
		{"Run: expected workloads such as", run(cluster.Workload[string]{})},
		{`two workloads have an operation "ping"`, run(ping(works), ping(works))},
		{"after RottingDisks; use them in separate tests", func(w *dst.World) {
			spec := idleSpec(3)
			spec.Chaos.Kinds = dst.RottingDisks
			cluster.New(w, spec).Run(ping(works), cluster.Membership[string](accept, accept))
		}},
		{"Membership needs all nodes", func(w *dst.World) {
			spec := idleSpec(3)
			spec.Chaos.Degraded = true
			cluster.New(w, spec).Run(ping(works), cluster.Membership[string](accept, accept))
		}},
		{"Run was called twice", func(w *dst.World) {
			c := cluster.New(w, idleSpec(1))
			c.Run(ping(works))
			c.Run(ping(works))
		}},
		{"Do: expected one of the cluster's Nodes", func(w *dst.World) { _ = cluster.New(w, idleSpec(1)).Do(nil, nil) }},

		{"Map: expected a function for put", func(*dst.World) { cluster.Map(nil, get, swap) }},
		{"Map: expected a function for get", func(*dst.World) { cluster.Map(put, nil, swap) }},
		{"Feed: expected a function for watch", func(*dst.World) { cluster.Feed(write, list, nil, nil) }},
		{"Log: expected a function for read", func(*dst.World) { cluster.Log(add, nil) }},
		{"Machine: expected the result of oracle.NewMachine", func(*dst.World) { cluster.Machine(nil, add) }},
		{"Gossip: expected a function for view", func(*dst.World) { cluster.Gossip(announce, nil) }},
		{"Membership: expected a function for leave", func(*dst.World) { cluster.Membership[string](accept, nil) }},
		{"Op: expected a function for do", func(*dst.World) { cluster.Op[string]("ping", 1, nil) }},
	} {
		t.Run(c.want, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				defer func() {
					if got := fmt.Sprint(recover()); !strings.Contains(got, c.want) {
						w.Failf("got the panic %q, want %q", got, c.want)
					}
				}()
				c.use(w)
			}, dst.Seeds(1), dst.AllowMissed())
		})
	}
}

// nextLine returns the pattern of a failure at the line after the call.
func nextLine() string {
	_, _, line, _ := runtime.Caller(1)
	return fmt.Sprintf(`spec_sim_test\.go:%d: `, line+1)
}

func TestFailureIsAtTheTestsLine(t *testing.T) {
	t.Run("violation", func(t *testing.T) {
		spec := design{bug: sortsEntries}.library()
		place := nextLine()
		body := func(w *dst.World) { cluster.New(w, spec).Run(cluster.Log(add, entries)) }
		fails(t, "^"+place+"log order violated", body)
	})
	t.Run("wait", func(t *testing.T) {
		load := ping(func(string) error { return errDown })
		place := nextLine()
		body := func(w *dst.World) { cluster.New(w, idleSpec(1)).Run(load) }
		fails(t, "^"+place+".*the cluster forms", body)
	})
	t.Run("helper", func(t *testing.T) {
		run := func(w *dst.World) {
			t.Helper()
			cluster.New(w, idleSpec(1)).Run(ping(func(string) error { return errDown }))
		}
		place := nextLine()
		body := func(w *dst.World) { run(w) }
		fails(t, "^"+place+".*the cluster forms", body)
	})
	t.Run("check of the clients", func(t *testing.T) {
		spec := idleSpec(1)
		spec.Load.Checks = dst.Recovers
		broken := cluster.Op("broken", 1, func(context.Context, string) error { return errDown })
		place := nextLine()
		body := func(w *dst.World) { cluster.New(w, spec).Run(ping(works), broken) }
		fails(t, "^"+place+".*broken", body)
	})
}
