//go:build dstsim && amd64

package sched_test

import (
	"context"
	"reflect"
	"sync"
	"testing"

	"github.com/dstkit/dst/sched"
)

// The linker moves the functions that most seeds call next to package runtime, and so before the
// packages that import it. It leaves those of package sync in place.
func TestHotFunctionsAreGrouped(t *testing.T) {
	address := func(f any) uintptr { return reflect.ValueOf(f).Pointer() }
	pool := address((*sync.Pool).Get)
	if address(sched.BeginCall) > pool || address(context.WithDeadlineCause) > pool {
		t.Error("a hot function is among the others; run benchmarks/speed/hot.sh")
	}
	if address(context.WithoutCancel) < pool {
		t.Error("a cold function was moved")
	}
}
