//go:build dst

package supervision

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"sort"
	"sync"
	"testing"
	"text/template"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

type item struct{ names []string }

func (i *item) String() string { return i.names[0] }

func dereference() { _, _ = io.WriteString(io.Discard, (*item)(nil).String()) }
func overrun()     { _, _ = io.WriteString(io.Discard, new(item).String()) }
func swallow()     { _ = recover() }

func try(f func()) {
	defer swallow()
	f()
}

func handler(f func()) http.Handler {
	return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { f() })
}

func middleware(next http.Handler, deferred func()) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer deferred()
		next.ServeHTTP(w, r)
	})
}

func request(h http.Handler) {
	if resp, err := http.Get(httptest.NewServer(h).URL); err == nil {
		_ = resp.Body.Close()
	}
}

func runJob() {
	defer swallow()
	dereference()
}

var fields = []func([]byte, binary.ByteOrder) int{
	func(b []byte, order binary.ByteOrder) int { return int(order.Uint32(b)) },
	func(b []byte, _ binary.ByteOrder) int { return sort.Search(9, func(i int) bool { return b[i] > 0 }) },
}

func parse(b []byte) int {
	defer swallow()
	return parseField(b)
}

func parseField(b []byte) int { return fields[b[0]](b[1:], binary.BigEndian) }

func closeTwice() {
	defer swallow()
	c := make(chan int)
	close(c)
	close(c)
}

func hashable(v any) bool {
	defer swallow()
	return map[any]bool{v: true}[v]
}

// descend recovers only in its outermost call.
func descend(depth int) {
	if depth == 0 {
		defer swallow()
	}
	if depth == 100 {
		fmt.Println(*(*int)(nil))
		return
	}
	descend(depth + 1)
}

func assert() { panic("bad state") }

func mustOpen() {
	if _, err := os.Stat("/missing"); err != nil {
		panic(fmt.Errorf("open /missing: %w", errors.Unwrap(err)))
	}
}

func logged() {
	defer func() { log.Print("the job has panicked: ", recover()) }()
	assert()
}

func silent() {
	defer swallow()
	assert()
}

// A status is a value with which a handler tells its middleware to respond.
type status int

func onHost(f func()) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("app", func() error { f(); select {} })
		time.Sleep(time.Minute)
	}
}

func TestCatchAllsHideNoPanic(t *testing.T) {
	testbin.ExpectNotice(t, "followed the expected one: host app panicked")
	abort := func() { _ = recover(); panic(http.ErrAbortHandler) }
	for _, c := range []struct {
		name, want string
		run        func()
	}{
		{"server", "recovered by http.", func() { request(handler(dereference)) }},
		{"middleware", "middleware", func() { request(middleware(handler(overrun), swallow)) }},
		{"replaced value", "index out of range", func() { request(middleware(handler(overrun), abort)) }},
		{"other goroutine", "timeoutHandler", func() { request(http.TimeoutHandler(handler(overrun), time.Hour, "")) }},
		{"pool", "recovered by supervision.try", func() { new(sync.WaitGroup).Go(func() { try(overrun) }) }},
		{"literal", "recovered by supervision.try", func() { try(func() { overrun() }) }},
		{"nil in a literal", "recovered by supervision.try", func() { try(func() { fmt.Println(*(*int)(nil)) }) }},
		{"worker", "recovered by supervision.runJob", func() { runJob() }},
		{"recursion", "recovered by supervision.descend", func() { descend(0) }},
		{"goroutine", "index out of range", func() { go func() { defer swallow(); overrun() }() }},
		{"a library's panic", "invalid argument to IntN", func() { request(handler(func() { rand.IntN(0) })) }},
		{"an assertion", "bad state .recovered by .*middleware", func() { request(middleware(handler(assert), swallow)) }},
		{"an error", "open /missing: no such file", func() { request(middleware(handler(mustOpen), swallow)) }},
		{"the server's own assertion", "invalid WriteHeader code", func() {
			request(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(0) }))
		}},
		{"a worker that logs", "bad state .recovered by supervision.logged", func() { logged() }},
		{"exit", "a deferred function then exited", func() { defer os.Exit(0); overrun() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, onHost(c.run), dst.Seeds(1), dst.ExpectFailure(c.want))
			dst.Run(t, onHost(c.run), dst.Seeds(1), dst.AllowPanics())
		})
	}
}

func TestRecoveryByDesignPasses(t *testing.T) {
	for name, run := range map[string]func(){
		"fmt":      func() { fmt.Println((*item)(nil)) },
		"slog":     func() { slog.New(slog.NewJSONHandler(io.Discard, nil)).Info("", "err", (*os.PathError)(nil)) },
		"template": func() { _ = template.Must(template.New("").Parse("{{.String}}")).Execute(io.Discard, new(item)) },
		"parser":   func() { parse(nil); parse([]byte{0}); parse([]byte{1}) },
		"channel":  func() { closeTwice(); go closeTwice() },
		"hashable": func() { hashable([]int{}) },
		"probe":    func() { try(func() { fmt.Println(new(item).names[0]) }) },
		"json":     func() { _, _ = json.Marshal(math.NaN()) },
		"syntax":   func() { silent() },
		"status":   func() { panic(status(http.StatusNotFound)) },
		"abort":    func() { panic(http.ErrAbortHandler) },
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, onHost(func() { request(middleware(handler(run), swallow)) }), dst.Seeds(1), dst.Twice())
		})
	}
}

// The test sees what it has recovered itself, and the result of a middleware that it calls.
func TestRecoveryOutsideOfHosts(t *testing.T) {
	inBody := func(f func()) func(*dst.World) { return func(*dst.World) { f() } }
	serve := inBody(func() { // the handler has a goroutine of its own
		h := middleware(http.TimeoutHandler(handler(dereference), time.Hour, ""), swallow)
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil))
	})
	dst.Run(t, serve, dst.Seeds(1), dst.ExpectFailure("^the test itself panicked: .*nil pointer.*recovered by http."))
	dst.Run(t, serve, dst.Seeds(1), dst.AllowPanics())
	dst.Run(t, inBody(func() {
		runJob()
		middleware(handler(overrun), swallow).ServeHTTP(nil, nil)
		_, _ = fmt.Fprint(io.Discard, (*item)(nil))
	}), dst.Seeds(1))
}

func TestProgramRecovers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app", dst.Main("../../../testdata/mains/recovers"))
		time.Sleep(time.Minute)
	}, dst.Seeds(1), dst.ExpectFailure("recovered by main.run"))
}
