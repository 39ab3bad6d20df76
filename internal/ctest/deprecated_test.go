//go:build dst && cgo

//nolint:staticcheck // this test is about deprecated names
package ctest_test

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/ctest"
	"github.com/dstkit/dst/sched"
)

func TestDeprecatedAllowC(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		sched.Current().AllowC()
		w.Host("a").Do(func() {
			if sum := ctest.Add(1, 2); sum != 3 {
				w.Failf("1 + 2 = %d", sum)
			}
		})
	}, dst.Seeds(1))
}
