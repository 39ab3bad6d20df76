package dst

import (
	"fmt"

	"github.com/dstkit/dst/internal/bench"
	"github.com/dstkit/dst/internal/trial"
)

func init() {
	bench.Run = func(body any, seed uint64, schedule string) error {
		s := &simulation{body: body.(func(*World))}
		if o := s.Run(seed, trial.Request{Mode: trial.Mode{Schedule: schedule}}); len(o.Failures) > 0 {
			return fmt.Errorf("seed %d: %+v", seed, o.Failures[0])
		}
		return nil
	}
}
