package oracle_test

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/dstkit/dst/oracle"
)

var errTimeout = errors.New("timeout")

func TestEffects(t *testing.T) {
	const all = oracle.ExactlyOnce | oracle.InOrder
	for _, c := range []struct {
		promise oracle.Promise
		found   []int
		want    string
	}{
		{all, []int{1, 2}, ""},
		{all, []int{1, 2, 3, 5, 6}, ""},
		{all, []int{1, 2, 6, 5, 3}, ""}, // a request without a response may take effect at any later time
		{all, []int{2}, "missing effect: 1 was acknowledged"},
		{all, nil, "missing effect: 1 was acknowledged, but is not present (2 are missing in all)"},
		{all, []int{1, 2, 4}, "refused effect: 4"},
		{all, []int{1, 2, 9}, "invented effect: 9"},
		{all, []int{1, 2, 3, 3}, "repeated effect: 3 is present 2 times"},
		{all, []int{1, 2, 6}, "partial effect: 6 is present, but 5"},
		{all, []int{2, 1}, "reordered effect: 2 precedes 1"},
		{all, []int{1, 3, 2}, "reordered effect: 3 precedes 2"},
		{oracle.ExactlyOnce, []int{2, 1}, ""},
		{oracle.AtLeastOnce, []int{1, 2, 2}, ""},
		{oracle.AtLeastOnce | oracle.InOrder, []int{1, 2, 1, 2}, ""},
		{oracle.AtMostOnce, nil, ""},
		{oracle.AtMostOnce, []int{4}, "refused effect"},
	} {
		e := oracle.NewEffects[int](c.promise)
		for id, err := range []error{1: nil, 2: nil, 3: errTimeout, 4: oracle.NotDone(errTimeout)} {
			if id > 0 && !errors.Is(e.Request(id, func() error { return err }), err) {
				t.Fatalf("Request %d did not return %v", id, err)
			}
		}
		_ = e.Batch([]int{5, 6}, func() error { return errTimeout })
		for _, id := range c.found {
			e.Observe(id)
		}
		for _, err := range []error{e.Compare(c.found), e.Check()} {
			if (err == nil) != (c.want == "") || err != nil && (!strings.HasPrefix(err.Error(), c.want) || !errors.As(err, new(*oracle.Violation))) {
				t.Errorf("promise %d, effects %v: got %v, want %q", c.promise, c.found, err, c.want)
			}
		}
	}
}

func TestEffectsOfRetries(t *testing.T) {
	e := oracle.NewEffects[string](oracle.ExactlyOnce)
	_ = e.Request("a", func() error { return oracle.NotDone(errTimeout) })
	_ = e.Request("a", func() error { return nil })
	if err := e.Compare([]string{"a"}); err != nil {
		t.Errorf("a refusal and then a success: %v", err)
	}
	if e.Compare([]string{"a", "a"}) == nil || e.Compare(nil) == nil {
		t.Error("a retried request must have exactly one effect")
	}
}

// A correct service, which applies some requests late and refuses others, never gets a violation.
func TestEffectsAcceptCorrectServices(t *testing.T) {
	for seed := range uint64(300) {
		r, e := rand.New(rand.NewPCG(seed, 0)), oracle.NewEffects[int](oracle.ExactlyOnce|oracle.InOrder)
		var applied, delayed []int
		for id := 0; id < 40; id += 2 {
			ids := []int{id, id + 1}[:1+r.IntN(2)]
			_ = e.Batch(ids, func() error {
				switch r.IntN(5) {
				case 0:
					return oracle.NotDone(errTimeout)
				case 1:
					return errTimeout
				case 2:
					delayed = append(delayed, ids...)
					return errTimeout
				}
				applied = append(applied, ids...)
				return nil
			})
			if r.IntN(4) == 0 {
				applied, delayed = append(applied, delayed...), nil
			}
		}
		if err := e.Compare(applied); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
