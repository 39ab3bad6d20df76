package panics

import (
	"runtime/debug"
	"testing"

	"github.com/dstkit/dst/internal/base/linked"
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

func TestPanicOfDependency(t *testing.T) {
	var (
		user      = frame{event.Frame{Function: "app.handle", File: "/app/app_test.go"}, false}
		abort     = frame{event.Frame{Function: "example.com/web.(*Context).Abort", File: "/mod/web@v1.0.0/context.go"}, false}
		other     = frame{event.Frame{Function: "example.com/other.Serve", File: "/mod/other@v1.0.0/serve.go"}, false}
		framework = frame{event.Frame{Function: "example.com/web.(*Router).ServeHTTP", File: "/mod/web@v1.0.0/router.go"}, true}
	)
	for name, c := range map[string]struct {
		frames   []frame
		value    Value
		intended bool
	}{
		"the framework's error":            {[]frame{abort, user, framework}, Value{}, true},
		"the framework's assertion":        {[]frame{abort, user, framework}, Value{IsMessage: true}, false},
		"the user raises its type":         {[]frame{user, framework}, Value{Package: "example.com/web"}, true},
		"the user's error":                 {[]frame{user, framework}, Value{}, false},
		"a library that the user calls":    {[]frame{other, user, framework}, Value{}, false},
		"the handler of a library":         {[]frame{other, framework}, Value{}, true},
		"an assertion in the same handler": {[]frame{other, framework}, Value{IsMessage: true}, false},
	} {
		s := Stack{frames: c.frames, guard: len(c.frames) - 1}
		if got := s.Intended(c.value, false); got != c.intended {
			t.Errorf("%s: Intended = %v, want %v", name, got, c.intended)
		}
	}
}

// etcd closes a connection with panic(err), whether the test embeds it or runs it as a program.
func TestPanicOfDownloadedProgram(t *testing.T) {
	programs := linked.Programs
	t.Cleanup(func() { linked.Programs = programs })
	linked.Programs = []*linked.Program{{Build: &debug.BuildInfo{Main: debug.Module{Path: "example.com/db"}}}}
	server := frame{event.Frame{Function: "net/http.(*conn).serve", File: "/go/src/net/http/server.go"}, true}
	for file, intended := range map[string]bool{"/mod/db@v1.0.0/api/peer.go": true, "/home/db/api/peer.go": false} {
		handler := frame{event.Frame{Function: "example.com/db/api.serve", File: file}, false}
		s := Stack{frames: []frame{handler, server}, guard: 1}
		if got := s.Intended(Value{}, false); got != intended {
			t.Errorf("%s: Intended = %v, want %v", file, got, intended)
		}
	}
}
