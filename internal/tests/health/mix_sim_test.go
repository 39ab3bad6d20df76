//go:build dst

package health

import (
	"errors"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// The wrong result needs a long run of one operation, so it shows only in a narrowed mix.
func TestNarrowedMixHidesNoWrongResult(t *testing.T) {
	run := func(check func(w *dst.World, clients *dst.Clients, longest int)) func(*dst.World) {
		return func(w *dst.World) {
			streak := 0
			longest := 0
			query := op("query", func() error {
				streak++
				longest = max(longest, streak)
				return nil
			})
			other := op("other", func() error {
				streak = 0
				return nil
			})
			clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, query, other)
			clients.Wait()
			check(w, clients, longest)
		}
	}
	judge := func(w *dst.World, _ *dst.Clients, longest int) {
		if longest > 40 {
			w.Failf("wrong result")
		}
	}
	countAndJudge := func(w *dst.World, clients *dst.Clients, longest int) {
		w.Logf("%d others", clients.Succeeded("other"))
		judge(w, clients, longest)
	}
	dst.Run(t, run(judge), dst.Seeds(50), dst.ExpectFailure("wrong result"))
	dst.Run(t, run(countAndJudge), dst.Seeds(50), dst.ExpectFailure("wrong result"))
}

// A waitingTest returns its operations, and the goal that it waits for after them.
type waitingTest func() (ops []dst.Op, goal func(*dst.Clients) bool)

func (test waitingTest) run(w *dst.World) {
	ops, goal := test()
	clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, ops...)
	clients.Wait()
	w.Eventually("the goal", time.Second, func() error {
		return errorUnless(goal(clients), "not reached")
	})
}

func errorUnless(ok bool, message string) error {
	if ok {
		return nil
	}
	return errors.New(message)
}

// drainingQueue waits for an empty queue. Its consumer stops permanently at a backlog of jamsAt.
func drainingQueue(jamsAt int) waitingTest {
	return func() ([]dst.Op, func(*dst.Clients) bool) {
		backlog := 0
		produce := func() error {
			backlog++
			return nil
		}
		consume := op("consume", func() error {
			if backlog < jamsAt {
				backlog = max(0, backlog-15)
			}
			return nil
		})
		return []dst.Op{op("send", produce), op("forward", produce), consume}, func(*dst.Clients) bool { return backlog == 0 }
	}
}

// cacheHits waits for a count of gets, each of which needs a recent put.
func cacheHits() ([]dst.Op, func(*dst.Clients) bool) {
	var expiry time.Time
	put := op("put", func() error {
		expiry = time.Now().Add(3 * time.Second)
		return nil
	})
	get := op("get", func() error { return errorUnless(time.Now().Before(expiry), "miss") })
	return []dst.Op{put, get}, func(c *dst.Clients) bool { return c.Succeeded("get") >= 42 }
}

func TestNarrowedMixHidesNoJam(t *testing.T) {
	dst.Run(t, drainingQueue(40).run, dst.Seeds(30), dst.ExpectFailure(`"the goal" still false`))
}

func TestNarrowedMixLeavesBacklog(t *testing.T) {
	dst.Run(t, drainingQueue(1_000_000).run, dst.Seeds(30))
}

func TestNarrowedMixLowersAwaitedCount(t *testing.T) {
	dst.Run(t, waitingTest(cacheHits).run, dst.Seeds(30))
}
