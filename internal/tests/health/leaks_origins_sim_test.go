//go:build dst

package health

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/tests/child"
)

// A leaky is the state of a server, with the bugs that its requests may have.
type leaky struct {
	mu   sync.Mutex
	kept []io.Closer // so that only growth shows their leak
	lock sync.Mutex
	pool atomic.Int32 // its size
}

func (s *leaky) keep(c io.Closer, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.kept = append(s.kept, c)
	}
}

// The connections have no keep-alives, which would make the check's day of idleness slow.
func dialQuietly() (net.Conn, error) { return (&net.Dialer{KeepAlive: -1}).Dial("tcp", "backend:7") }
func dialBackend() (net.Conn, error) { return dialQuietly() }

func quietBackend() error {
	l, err := (&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp", ":7")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go func() {
				_, _ = io.Copy(io.Discard, c)
				_ = c.Close()
			}()
		}
	}
	return err
}

func (s *leaky) dropConnection() { _, _ = dialBackend() }
func (s *leaky) dropAnother()    { _, _ = dialBackend() }
func (s *leaky) dropForOne()     { s.dropConnection() }
func (s *leaky) dropForTwo()     { s.dropConnection() }
func (s *leaky) keepConnection() { s.keep(dialBackend()) }
func (s *leaky) keepAnother()    { s.keep(dialBackend()) }
func (s *leaky) keepFile()       { s.keep(openTable(0)) }
func (s *leaky) keepOtherFile()  { s.keep(openTable(1)) }
func (s *leaky) keepBeating()    { go heartbeat(nil) }

func (s *leaky) closeConnection() {
	if c, err := dialBackend(); err == nil {
		_ = c.Close()
	}
}

func (s *leaky) fillPool() {
	if s.pool.Add(1) <= 20 {
		s.keep(dialBackend())
	}
}

func (s *leaky) dropFile() { _, _ = openTable(0) }

func (s *leaky) loseSender() {
	results := make(chan int)
	for range 2 {
		go func() { results <- 1 }()
	}
	<-results
}

// keepSession leaks a connection with its two loops.
func (s *leaky) keepSession() {
	c, err := dialBackend()
	if err != nil {
		return
	}
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		_, _ = io.Copy(io.Discard, c)
	}()
	go heartbeat(closed)
}

func (s *leaky) keepBody() { _ = fetchAndForget() }

func (s *leaky) stickWithFile() {
	go func() {
		f, _ := openTable(0)
		defer func() { _ = f.Close() }()
		done := make(chan struct{})
		defer close(done)
		go heartbeat(done)
		neverDone()
	}()
}

func (s *leaky) awaitGroup() {
	go func() {
		var workers sync.WaitGroup
		workers.Go(neverDone)
		workers.Wait()
	}()
}

func (s *leaky) awaitResult() {
	go func() {
		done := make(chan struct{})
		go func() {
			defer close(done)
			neverDone()
		}()
		<-done
	}()
}

func (s *leaky) awaitLock() {
	go func() {
		s.lock.Lock()
		defer s.lock.Unlock()
		time.Sleep(1000 * time.Hour)
	}()
}

func (s *leaky) holdLock() {
	if s.pool.Add(1) == 3 {
		go func() {
			s.lock.Lock()
			defer s.lock.Unlock()
			neverDone()
		}()
	}
}

func (s *leaky) passLock() {
	go func() {
		s.lock.Lock()
		defer s.lock.Unlock()
		time.Sleep(time.Millisecond)
	}()
}

// leakyServers returns a test with two servers, which call some functions for each request.
func leakyServers(calls []func(*leaky)) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("backend", quietBackend).WaitTCP(7)
		w.Host("stock", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) }).WaitTCP(80)
		hosts := []string{"api1", "api2"}
		for _, name := range hosts {
			w.Host(name, func() error {
				s := new(leaky)
				return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
					for _, call := range calls {
						call(s)
					}
				}))
			}).WaitTCP(80)
		}
		get := dst.Op{Name: "get", Do: func(ctx context.Context, c dst.Call) error {
			req, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+hosts[c.ID%2], nil)
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				return err
			}
			return resp.Body.Close()
		}}
		w.Host("client").Clients(dst.Workload{Clients: 1, Until: 2 * time.Second, Checks: dst.NoLeaks}, get).Wait()
	}
}

type bugs = []func(*leaky)

// originCases has the functions that the failures of a seed must name, each once.
var originCases = map[string]struct {
	calls bugs
	want  []string
}{
	"no leak":            {bugs{(*leaky).closeConnection, (*leaky).fillPool, (*leaky).passLock}, nil},
	"helper with a pool": {bugs{(*leaky).fillPool, (*leaky).keepConnection}, []string{"keepConnection"}},
	"proof and pool":     {bugs{(*leaky).fillPool, (*leaky).dropConnection}, []string{"dropConnection"}},
	"lock of another":    {bugs{(*leaky).holdLock, (*leaky).passLock}, []string{"neverDone"}},
	"two proofs":         {bugs{(*leaky).dropConnection, (*leaky).loseSender}, []string{"dropConnection", "loseSender"}},
	"proof and growth":   {bugs{(*leaky).loseSender, (*leaky).keepFile}, []string{"loseSender", "keepFile"}},
	"two growths":        {bugs{(*leaky).keepConnection, (*leaky).keepBeating}, []string{"keepConnection", "heartbeat"}},
	"helper with proofs": {bugs{(*leaky).dropConnection, (*leaky).dropAnother, (*leaky).closeConnection}, []string{"dropConnection", "dropAnother"}},
	"helper with growth": {bugs{(*leaky).keepConnection, (*leaky).keepAnother}, []string{"keepConnection", "keepAnother"}},
	"helper with both":   {bugs{(*leaky).dropConnection, (*leaky).keepAnother}, []string{"dropConnection", "keepAnother"}},
	"helper for files":   {bugs{(*leaky).keepFile, (*leaky).keepOtherFile}, []string{"keepFile", "keepOtherFile"}},
	"two callers":        {bugs{(*leaky).dropForOne, (*leaky).dropForTwo}, []string{"dropConnection"}},
	"loops":              {bugs{(*leaky).keepSession}, []string{"keepSession"}},
	"loops and another":  {bugs{(*leaky).keepSession, (*leaky).keepBeating}, []string{"keepSession", "heartbeat"}},
	"body":               {bugs{(*leaky).keepBody}, []string{"fetchAndForget"}},
	"held file":          {bugs{(*leaky).stickWithFile}, []string{"neverDone"}},
	"group":              {bugs{(*leaky).awaitGroup}, []string{"neverDone"}},
	"result":             {bugs{(*leaky).awaitResult}, []string{"neverDone"}},
	"lock":               {bugs{(*leaky).awaitLock}, []string{"awaitLock"}},
}

func init() {
	for name, c := range originCases {
		child.Tests["origins: "+name] = func(t *testing.T) { dst.Run(t, leakyServers(c.calls)) }
	}
}

// leaksOf returns the failures of a seed of one of originCases.
func leaksOf(t *testing.T, name string, args ...string) (list []event.Failure) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "results.json")
	r := child.RunIn(t, t.TempDir(), "origins: "+name, nil, append(args, "-dst.shrink=0", "-dst.workers=0", "-dst.json="+path)...)
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err, r.Out)
	}
	defer func() { _ = file.Close() }()
	for entry, err := range child.Entries(file) {
		if err != nil {
			t.Fatal(err)
		}
		if entry.Ended != nil {
			list = append(list, entry.Ended.Failures...)
		}
	}
	return list
}

func TestEachLeakIsOneFailure(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for _, name := range slices.Sorted(maps.Keys(originCases)) {
		t.Run(name, func(t *testing.T) {
			got, want := leaksOf(t, name, "-dst.seed=1"), originCases[name].want
			isRight := len(got) == len(want)
			for _, function := range want {
				isRight = isRight && slices.ContainsFunc(got, func(f event.Failure) bool {
					return f.Kind == event.Leak && strings.Contains(f.Place.Function, function) && strings.Contains(f.Message, function)
				})
			}
			if !isRight || slices.ContainsFunc(got, func(f event.Failure) bool { return strings.Contains(f.Message, "(sync.") }) {
				t.Errorf("want one leak in each of %v, and no waiter; got %+v", want, got)
			}
		})
	}
}

func TestLeakKeepsItsIdentity(t *testing.T) {
	const name = "helper with proofs"
	all := leaksOf(t, name, "-dst.seed=1")
	rest := leaksOf(t, name, "-dst.seed=2", "-dst.known=dropConnection")
	if len(all) != 2 || len(rest) != 1 || rest[0].Identity() != all[1].Identity() {
		t.Errorf("got %v, and %v in another seed with the first one known; want the second one again", all, rest)
	}
}

// Only the first run reads the source, which must not change it.
func TestLeaksRepeat(t *testing.T) {
	test := leakyServers(bugs{(*leaky).dropFile, (*leaky).loseSender})
	dst.Run(t, test, dst.Seeds(1), dst.Twice(), dst.KnownFailure("dropFile"), dst.ExpectFailure("loseSender.*nothing can wake"))
}

func (l *segmentLog) forgetScratch() error {
	f, err := openSegment("/scratch")
	l.forgotten = append(l.forgotten, f)
	return err
}

// The segments come from the same helper and grow faster, but the store needs them after a restart.
func TestLeakBesideSegments(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	s := segments{replays: true, kept: unbounded}
	dst.Run(t, alone(func(w *dst.World) func(int) error {
		store := dst.Embed(w.Host("store"), s.open, nil)
		return func(id int) error {
			switch {
			case id%20 == 0:
				return store.Do(func(l *segmentLog) error { return s.rotate(l, fmt.Sprint("/segment", id)) })
			case id%40 == 1:
				return store.Do((*segmentLog).forgetScratch)
			}
			return nil
		}
	}), dst.Seeds(1), dst.ExpectFailure("file leak: .* on behalf of .*forgetScratch"))
}

func TestAllowLeakNamesHelperOrCaller(t *testing.T) {
	for _, function := range []string{"health.openTable", "health.(*leaky).dropFile"} {
		dst.Run(t, leakyServers(bugs{(*leaky).dropFile}), dst.Seeds(1), dst.AllowLeak(function))
	}
}
