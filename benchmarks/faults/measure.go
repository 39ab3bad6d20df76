package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// The sides alternate in batches, since a machine's speed drifts.
const (
	firstBatch = 40 // seeds
	batchCPU   = 1500 * time.Millisecond
)

// A count is the result of consecutive seeds of one case with one checkout.
type count struct {
	Seeds uint64
	Hits  int
	First uint64 // the first seed with a hit, or 0
	CPU   time.Duration
}

// perHit divides a total by the hits. No hit counts as half a hit.
func (c count) perHit(total float64) float64 { return total / max(float64(c.Hits), 0.5) }

func (c count) expectedSeeds() float64 { return c.perHit(float64(c.Seeds)) }
func (c count) expectedCPU() float64   { return c.perHit(c.CPU.Seconds()) }

// An experiment holds the settings for all cases.
type experiment struct {
	this, base *lab.Workspace // base may be nil
	reuse      bool
	buildOnly  bool
	first      uint64
	hits       int
	cpu        time.Duration
}

// A side runs a case with one checkout.
type side struct {
	*count
	test *lab.Copy
	file string // stores the count
}

func (e experiment) countFile(w *lab.Workspace, b bug) string {
	return filepath.Join(w.Dir, "counts", fmt.Sprintf("%s-%d.json", b.name, e.first))
}

// measure runs the same seeds on each side, and stores their counts.
func (e experiment) measure(ctx context.Context, b bug) (row, error) {
	r := row{bug: b}
	var sides []side
	add := func(w *lab.Workspace, c *count) error {
		test, err := w.Copy(b.Subject, filepath.Join("faults", b.name))
		if err != nil {
			return err
		}
		sides = append(sides, side{c, test, e.countFile(w, b)})
		return test.Build(ctx, false)
	}
	if e.reuse {
		if err := lab.ReadJSON(e.countFile(e.base, b), &r.base); err != nil {
			return r, fmt.Errorf("%w; run once without -reuse", err)
		}
	} else if e.base != nil {
		if err := add(e.base, &r.base); err != nil {
			return r, err
		}
	}
	if err := add(e.this, &r.this); err != nil || e.buildOnly {
		return r, err
	}
	needsHits := func(s side) bool { return s.Hits < e.hits }
	spent := func(s side) bool { return s.CPU >= e.cpu }
	for n := uint64(firstBatch); slices.ContainsFunc(sides, needsHits) && !slices.ContainsFunc(sides, spent); {
		end := r.this.Seeds + n
		for _, s := range sides {
			if err := s.sweep(ctx, e.first, end); err != nil {
				return r, err
			}
		}
		n = min(2*end, 1+uint64(batchCPU)*end/uint64(r.this.CPU+1))
		slices.Reverse(sides)
	}
	for _, s := range sides {
		if err := errors.Join(os.MkdirAll(filepath.Dir(s.file), 0o777), lab.WriteJSON(s.file, s.count)); err != nil {
			return r, err
		}
	}
	return r, nil
}

// sweep continues until n seeds from first have run. A test process can stop early, as it does after
// a seed has exceeded a resource limit.
func (s side) sweep(ctx context.Context, first, n uint64) error {
	for s.Seeds < n {
		runs, cpu, err := s.test.Sweep(ctx, time.Minute, first+s.Seeds, first+n-1, "SLOW=1")
		if err != nil {
			return err
		}
		s.CPU += cpu
		for _, run := range runs {
			s.Seeds++
			if s.test.Shows(run) {
				if s.Hits++; s.First == 0 {
					s.First = run.Seed
				}
			}
		}
	}
	return nil
}
