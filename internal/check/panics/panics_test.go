package panics

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// Package supervision tests real stacks. These have frames of dependencies.
func TestGuardInDependency(t *testing.T) {
	var (
		user   = event.Frame{Function: "app.work", File: "/app/app_test.go"}
		guard  = event.Frame{Function: "example.com/lib/safe.Try", File: "/mod/lib@v1.0.0/safe/try.go"}
		worker = event.Frame{Function: "example.com/app.run.Go.func1", File: "/mod/lib@v1.0.0/pool.go"}
		other  = event.Frame{Function: "example.com/other.Log", File: "/mod/other@v1.0.0/log.go"}
	)
	for name, c := range map[string]struct {
		callers  []frame
		intended bool
	}{
		"called by the user":          {[]frame{{user, false}}, true},
		"called through an interface": {[]frame{{worker, false}, {user, true}}, true},
		"called by another library":   {[]frame{{other, false}}, true},
		"a middleware":                {[]frame{{worker, true}, {user, false}}, false},
		"a pool":                      {[]frame{{worker, false}}, false},
		"a pool in a group":           {[]frame{{worker, false}, {other, true}}, false},
	} {
		s := Stack{frames: append([]frame{{user, false}, {guard, true}}, c.callers...), guard: 1}
		if got := s.Intended(Value{Class: BadValue}, false); got != c.intended {
			t.Errorf("%s: Intended = %v, want %v", name, got, c.intended)
		}
	}
}
