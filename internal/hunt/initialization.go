package hunt

import (
	"context"
	"errors"
	"slices"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

const uninitialized = "the test binary does not get past initialization"

// initialize checks a package that has no tests, whose initialization would otherwise never run.
func (p *pkg) initialize(ctx context.Context) error {
	seeds, err := p.run(ctx, wire.Request{Pattern: "^$"}, 1, 1)
	if err == nil && seeds[0].InitExit != "" {
		err = errors.New(uninitialized + ": " + seeds[0].InitExit)
	}
	return err
}

// reportInitExits records each package that has exited during initialization under all seeds,
// unless the baseline accepts the failures of its tests.
func (r *Result) reportInitExits() {
	for _, p := range r.packages {
		ran := slices.DeleteFunc(slices.Clone(r.tests), func(t *Test) bool { return t.pkg != p || t.ran == 0 })
		if slices.ContainsFunc(ran, func(t *Test) bool { return t.initExit == "" }) {
			continue
		}
		if ran = slices.DeleteFunc(ran, r.accepted); len(ran) > 0 {
			r.omit(ci.Omission{Reason: ci.NotBuilt, Package: p.ImportPath, Message: uninitialized + ": " + ran[0].initExit})
		}
	}
}
