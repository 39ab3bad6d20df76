package workload

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// A mix is the operations that clients choose from.
type mix []*operation

func (m mix) weight() (sum int) {
	for _, op := range m {
		sum += op.Weight
	}
	return sum
}

// at returns the operation at a position below the mix's weight.
func (m mix) at(position int) (op *operation) {
	for _, op = range m {
		if position -= op.Weight; position < 0 {
			break
		}
	}
	return op
}

func (m mix) String() string {
	var names []string
	for _, op := range m {
		names = append(names, strconv.Quote(op.Name))
	}
	return text.List(names)
}

// drawSubset returns the one or two operations to which a third of the seeds narrow the second half
// of the workload, since one operation can repair what another has broken. It returns nil for the
// other seeds. It is called in kernel context.
func (c *Clients) drawSubset() mix {
	if c.load.Checks&Recovers == 0 || c.load.FixedMix || len(c.ops) < 2 || c.w.terms.FullMix {
		return nil
	}
	s := c.w.sw.Stream("clients").On(sched.ChooseOther, sched.Thing("subset"), c.number)
	if s.N(3) != 0 {
		return nil
	}
	size := 1
	if len(c.ops) > 2 && s.N(3) == 0 {
		size = 2
	}
	subset := slices.Clone(c.ops)
	for len(subset) > size {
		i := s.N(len(subset))
		subset = slices.Delete(subset, i, i+1)
	}
	if !c.keeps("the narrowed mix of workload") {
		return nil
	}
	return subset
}

// keeps makes a decision through which minimization can drop a part of the workload.
func (c *Clients) keeps(part sched.Thing) bool {
	sched.Enter()
	defer sched.Leave()
	return c.w.sw.Stream("clients").On(sched.ChooseOperation, part, c.number).Uint64() != 0
}

// narrow notes the switch to the subset.
func (c *Clients) narrow() {
	sched.Enter()
	defer sched.Leave()
	if !c.narrowed {
		c.narrowed = true
		c.h.Logf("runs only %v from now on", c.subset.String())
	}
}

// rounds returns the length of the workload.
func (c *Clients) rounds() int {
	sched.Enter()
	defer sched.Leave()
	return max(1, int((c.end-c.start+c.load.Interval-1)/c.load.Interval))
}

// runBatch runs further rounds for a check, and returns their attempts when all clients are done.
func (c *Clients) runBatch(m mix, rounds int) []*attempt {
	var running sync.WaitGroup
	attempts := make([][]*attempt, c.load.Clients)
	for client, turns := range c.planBatch(m, rounds) {
		running.Go(func() {
			var busyUntil time.Duration
			for _, t := range turns {
				time.Sleep(t.at - c.w.sw.Elapsed()) //dst:ignore wallclock virtual: it runs in a world
				if t.at >= busyUntil {
					attempts[client] = append(attempts[client], c.performBesideGoal(t))
					busyUntil = c.w.sw.Elapsed()
				}
			}
		})
	}
	running.Wait()
	return slices.Concat(attempts...)
}

// planBatch returns the turns of each client. The operations come in random order, but in the exact
// proportions of their weights: a chance excess of "open" over "close" would look like a leak.
func (c *Clients) planBatch(m mix, rounds int) [][]turn {
	sched.Enter()
	defer sched.Leave()
	sw := c.w.sw
	from := timetable{start: sw.Elapsed(), reserved: c.lastID}
	random := rand.New(sw.NewStream("batch " + strconv.Itoa(from.reserved))) //nolint:gosec // it follows from the seed
	turns := make([][]turn, c.load.Clients)
	for client := range turns {
		offset := random.IntN(m.weight())
		for round, slot := range random.Perm(rounds) {
			t := c.draw(from, m, client, round)
			t.op = m.at((slot*m.weight() + offset) / rounds)
			turns[client] = append(turns[client], t)
		}
	}
	return turns
}

// tryAlone is the whole of a control that finds out whether the subset needs the other operations.
func (c *Clients) tryAlone() {
	w := c.w
	works := c.succeedAll(c.subset, "does not work alone", tour{})
	sched.Enter()
	w.facts.Complete = works && !w.Failed()
	w.Stop()
	sched.Leave()
	runtime.Goexit()
}
