package oracle

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// A Bank has accounts, between which clients transfer money. The total never changes.
type Bank[A cmp.Ordered] struct {
	r        *recorder
	client   string
	accounts []A
	first    []int // what they held at first
	debt     *bool // accounts may be overdrawn
}

// NewBank returns the record of a bank whose accounts hold that much at first.
func NewBank[A cmp.Ordered](holds map[A]int) *Bank[A] {
	b := &Bank[A]{accounts: slices.Sorted(maps.Keys(holds)), debt: new(bool)}
	b.r = newRecorder(b.ask)
	for _, a := range b.accounts {
		b.first = append(b.first, holds[a])
	}
	return b
}

// AllowDebt lets accounts be overdrawn. By default, a transfer cannot succeed if the account
// does not have enough.
func (b *Bank[A]) AllowDebt() *Bank[A] {
	*b.debt = true
	return b
}

// As returns the bank as the client of that name uses it.
func (b *Bank[A]) As(client string) *Bank[A] {
	other := *b
	other.client = client
	return &other
}

// An order is a transfer.
type order struct{ from, to, amount int }

// Transfer records that a client transfers an amount, which do carries out: see [NotDone]
// for what its error means. It panics if there is no such account.
func (b *Bank[A]) Transfer(from, to A, amount int, do func() error) error {
	o := order{amount: amount}
	for _, end := range []struct {
		account A
		n       *int
	}{{from, &o.from}, {to, &o.to}} {
		n, ok := slices.BinarySearch(b.accounts, end.account)
		if !ok {
			panic(fmt.Sprintf("oracle: Transfer from %v to %v: the bank was made without the account %v", from, to, end.account))
		}
		*end.n = n
	}
	return b.r.do(op{client: b.client, kind: transfer, value: o}, func() (any, error) { return nil, do() })
}

// Read records that a client reads all accounts at once, which do returns.
func (b *Bank[A]) Read(do func() (map[A]int, error)) (all map[A]int, err error) {
	err = b.r.do(op{client: b.client, kind: readAll}, func() (any, error) {
		all, err = do()
		return maps.Clone(all), err
	})
	return all, err
}

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (b *Bank[A]) Count() (ok, unknown int) { return b.r.count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return. Otherwise the error is a [*Violation], or [*Undecided].
func (b *Bank[A]) Check() error { return b.r.check(b.ask) }

func (b *Bank[A]) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		for i := range ops {
			if o := &ops[i]; o.kind == readAll {
				for _, a := range b.accounts {
					o.items = append(o.items, o.value.(map[A]int)[a])
				}
				if !yield(question{ops[i : i+1], b.judgeSum, withoutReads, b.text, b.saySum}) {
					return
				}
			}
		}
		// Between two moments at which no operation was under way, the operations can be judged by
		// themselves: at such a moment the balances are known. That keeps the search short.
		holds := slices.Clone(b.first)
		for len(ops) > 0 {
			n, ended := 1, ops[0].ret
			for n < len(ops) && ops[n].call < ended {
				ended = max(ended, ops[n].ret)
				n++
			}
			some := ops[:n]
			if !yield(question{some, b.judge(holds), withoutReads, b.text, func(err error) error { return b.say(err, some, holds) }}) {
				return
			}
			for _, o := range some {
				if o.kind == transfer {
					o.value.(order).apply(holds)
				}
			}
			ops = ops[n:]
		}
	}
}

// judgeSum judges a single read: the total must be right.
func (b *Bank[A]) judgeSum(ops []op, _ *budget) (verdict, []op) {
	if got := ops[0].value.(map[A]int); sum(maps.Values(got)) != sum(slices.Values(b.first)) || len(got) > len(b.accounts) {
		return wrong, nil
	}
	return right, nil
}

func sum(numbers iter.Seq[int]) (total int) {
	for n := range numbers {
		total += n
	}
	return total
}

func (b *Bank[A]) saySum(err error) error {
	v := err.(*Violation)
	v.Why = fmt.Sprintf("the accounts held %d together at first, and hold %d now", sum(slices.Values(b.first)), sum(maps.Values(v.core[0].value.(map[A]int))))
	return v
}

// say looks for the simplest explanation of what is wrong.
func (b *Bank[A]) say(err error, ops []op, first []int) error {
	if v := b.oneRead(ops, first); v != nil {
		return v
	}
	if v := b.fewReads(ops, first); v != nil {
		return v
	}
	if v, ok := err.(*Violation); ok {
		v.Why = "before, the accounts held " + b.balances(first)
	}
	return err
}

func (b *Bank[A]) balances(holds []int) string {
	var list []string
	for i, n := range holds {
		list = append(list, fmt.Sprintf("%v: %d", b.accounts[i], n))
	}
	return strings.Join(list, ", ")
}

func (b *Bank[A]) text(o *op) string {
	if t, ok := o.value.(order); ok {
		return fmt.Sprintf("transfer %d from %v to %v", t.amount, b.accounts[t.from], b.accounts[t.to])
	}
	return "read: " + b.balances(o.items)
}

// oneRead looks for a read that is wrong by itself: whichever of the concurrent transfers, and of
// those with an unknown outcome, took place, the balances are different. That is easier to
// find and to understand than a history. Often one account is enough to show it.
func (b *Bank[A]) oneRead(ops []op, first []int) error {
	effort := budget{steps: searchEffort + 4*weight(ops)}
	holds := slices.Clone(first)
	var running []op // the transfers that were called before the read, and are not in holds
	for at, r := range ops {
		if r.kind != readAll {
			running = append(running, r)
			continue
		}
		running = slices.DeleteFunc(running, func(t op) bool {
			if t.ret < r.call {
				t.value.(order).apply(holds)
			}
			return t.ret < r.call
		})
		open := slices.Clone(running)
		for ; at < len(ops) && ops[at].call < r.ret; at++ {
			if effort.steps--; ops[at].kind == transfer {
				open = append(open, ops[at])
			}
		}
		if effort.steps -= len(open) * len(holds); effort.steps < 0 {
			return nil
		}
		for i, a := range b.accounts {
			touch := slices.DeleteFunc(slices.Clone(open), func(t op) bool { return t.value.(order).from != i && t.value.(order).to != i })
			if !reachable(holds[i:i+1], r.items[i:i+1], i, touch, &effort) {
				return violation(append(touch, r), len(ops), b.text, fmt.Sprintf("before, %v held %d", a, holds[i]))
			}
		}
		if !reachable(holds, r.items, 0, open, &effort) {
			return violation(append(open, r), len(ops), b.text, "before, the accounts held "+b.balances(holds))
		}
	}
	return nil
}

// fewReads looks for a few reads that contradict each other. Of everything that had ended before
// the first of them, only the resulting balances matter, and nothing after the last one.
func (b *Bank[A]) fewReads(ops []op, first []int) error {
	debt := true
	free := *b
	free.debt = &debt
	judge := func(ops []op, effort *budget) (verdict, []op) {
		holds, between := around(ops, first)
		return free.judge(holds)(between, effort)
	}
	v, ok := question{ops, judge, withoutReads, b.text, nil}.answer().(*Violation)
	if !ok {
		return nil
	}
	holds, between := around(v.core, first)
	return violation(between, len(ops), b.text, "before, the accounts held "+b.balances(holds))
}

// around returns the balances before the first read, and the operations from then until the
// last one had ended.
func around(ops []op, first []int) (holds []int, between []op) {
	from, to := int64(never), int64(0)
	for _, o := range ops {
		if o.kind == readAll {
			from, to = min(from, o.call), max(to, o.ret)
		}
	}
	holds = slices.Clone(first)
	for _, o := range ops {
		if o.ret < from {
			o.value.(order).apply(holds)
		} else if o.call < to {
			between = append(between, o)
		}
	}
	return holds, between
}

// reachable reports whether some subset of the transfers changes the balances from holds to want. It
// also returns true if that would take too long to find out. It looks at the accounts from number
// from on.
func reachable(holds, want []int, from int, transfers []op, effort *budget) bool {
	states, seen := [][]int{holds}, map[string]bool{balancesKey(holds): true}
	goal := balancesKey(want)
	for _, t := range transfers {
		if seen[goal] {
			return true
		}
		for _, s := range states {
			if effort.steps -= 4 + len(s); effort.steps < 0 {
				return true
			}
			o := t.value.(order)
			s = slices.Clone(s)
			if i := o.from - from; i >= 0 && i < len(s) {
				s[i] -= o.amount
			}
			if i := o.to - from; i >= 0 && i < len(s) {
				s[i] += o.amount
			}
			if key := balancesKey(s); !seen[key] {
				seen[key] = true
				states = append(states, s)
			}
		}
	}
	return seen[goal]
}

func (o order) apply(holds []int) {
	holds[o.from] -= o.amount
	holds[o.to] += o.amount
}

// balancesKey writes balances as a state of a search: eight bytes for each.
func balancesKey(holds []int) string {
	var t []byte
	for _, n := range holds {
		t = binary.LittleEndian.AppendUint64(t, uint64(n))
	}
	return string(t)
}

// judge judges a bank whose accounts hold that much at first.
func (b *Bank[A]) judge(first []int) judge {
	return func(ops []op, effort *budget) (verdict, []op) {
		// Only accounts that take part get a cell, which holds the change of the balance.
		cells := map[int]int{}
		cell := func(account int) int {
			if _, ok := cells[account]; !ok {
				cells[account] = len(cells)
			}
			return cells[account]
		}
		saw := map[int]hash{} // by operation
		for _, o := range ops {
			if t, ok := o.value.(order); ok {
				cell(t.from)
				cell(t.to)
				continue
			}
			var h hash
			for account, balance := range o.items {
				if balance != first[account] {
					h.toggle(cell(account), balance-first[account])
				}
			}
			saw[o.id] = h
		}
		return search(ops, effort, model{len(cells), func(s *state, o *op) bool {
			if o.kind == readAll {
				return s.hash == saw[o.id]
			}
			t := o.value.(order)
			enough := first[t.from]+s.get(cells[t.from]) >= t.amount
			s.add(cells[t.from], -t.amount)
			s.add(cells[t.to], t.amount)
			return enough || *b.debt
		}}), nil
	}
}

// withoutReads leaves out reads, and the transfers that came after everything that is left. Other
// transfers have to stay, since what was read depends on them.
func withoutReads(ops []op, gone func(*op) bool) []op {
	ended := int64(0) // when the last read that stays had ended
	goes := func(o *op) bool { return gone(o) && (o.kind.reads() || o.call > ended) }
	for more := true; more; {
		more = false
		for i := range ops {
			if o := &ops[i]; o.outcome == done && o.ret > ended && !goes(o) {
				ended, more = o.ret, true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(ops), func(o op) bool { return goes(&o) })
}
