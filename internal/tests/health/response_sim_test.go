//go:build dst

package health

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/tests/child"
)

// poll requests a page from a host every second, until the result is called.
func poll(h *dst.Host, c *webClient) (cancel func()) {
	ctx, cancel := context.WithCancel(context.Background())
	h.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Second):
				c.get()
			}
		}
	})
	return cancel
}

// kickWorker starts a goroutine on a host, and returns a channel on which it receives until it is stopped.
func kickWorker(h *dst.Host) (kicks chan<- struct{}, stop func()) {
	jobs := make(chan struct{})
	done := make(chan struct{})
	h.Go(func() {
		for {
			select {
			case <-jobs:
			case <-done:
				return
			}
		}
	})
	return jobs, func() { close(done) }
}

func createHistory(w *dst.World) (history *os.File) {
	w.Host("app").Do(func() { history, _ = os.Create("/history") })
	return history
}

func TestWrongResponseCountsAfterUnrelatedClose(t *testing.T) {
	for name, test := range map[string]func(*dst.World, *webClient) (use, finish func()){
		"a poller with the same client": func(w *dst.World, c *webClient) (use, finish func()) {
			return c.get, poll(w.Host("app"), c)
		},
		"a poller on another host": func(w *dst.World, c *webClient) (use, finish func()) {
			return func() {}, poll(w.Host("monitor"), c)
		},
		"a file whose errors are ignored": func(w *dst.World, _ *webClient) (use, finish func()) {
			history := createHistory(w)
			return func() { _, _ = history.WriteString("request\n") }, func() { _ = history.Close() }
		},
		"a worker that nothing waits for": func(w *dst.World, _ *webClient) (use, finish func()) {
			kicks, stop := kickWorker(w.Host("app"))
			return func() {
				select {
				case kicks <- struct{}{}:
				default:
				}
			}, stop
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				use, finish := test(w, newWebClient(w))
				repeated{finish: finish, operate: func(late bool, _ error) {
					use()
					if late {
						w.Fatalf("a wrong response")
					}
				}}.run(w)
			}, dst.Seeds(1), dst.Twice(), dst.ExpectFailure("a wrong response"))
		})
	}
}

// The goroutine that fails uses no socket itself: those of the HTTP transport do.
func TestWrongHTTPResponseCountsAfterUnrelatedClose(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := newWebClient(w)
		repeated{finish: poll(w.Host("app"), c), operate: func(late bool, _ error) {
			var request sync.WaitGroup
			request.Go(func() {
				c.get()
				if late {
					w.Failf("a wrong response")
				}
			})
			request.Wait()
		}}.run(w)
	}, dst.Seeds(1), dst.ExpectFailure("a wrong response"))
}

func init() {
	for name, finishes := range map[string]bool{"wrong response after a close": true, "wrong response": false} {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				finish := poll(w.Host("app"), newWebClient(w))
				if !finishes {
					finish = func() {}
				}
				repeated{finish: finish, operate: func(late bool, _ error) {
					if late {
						w.Failf("a wrong response")
					}
				}}.run(w)
			}, dst.Seeds(1))
		}
	}
}

// The operations may depend on what the test has stopped, as on a refresher of tokens.
func TestFailureInRepetitionNamesClose(t *testing.T) {
	const note = "the test had closed or canceled something at "
	child.Run(t, "wrong response after a close").Has(t, "a wrong response", note)
	child.Run(t, "wrong response").Has(t, "a wrong response").HasNot(t, note)
}

func TestErrorOfTestingTAfterClose(t *testing.T) {
	t.Run("a poller", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			repeated{finish: poll(w.Host("app"), newWebClient(w)), operate: func(late bool, _ error) {
				if late {
					t.Error("a wrong response")
				}
			}}.run(w)
		}, dst.Seeds(1), dst.ExpectFailure("a wrong response"))
	})
	t.Run("a file", func(t *testing.T) {
		testbin.ExpectNotice(t, "[leak-or-pool]")
		dst.Run(t, func(w *dst.World) {
			history := createHistory(w)
			repeated{finish: func() { _ = history.Close() }, operate: func(bool, error) {
				if _, err := history.WriteString("request\n"); err != nil {
					t.Error(err)
				}
			}}.run(w)
		}, dst.Seeds(1))
	})
}

// Each operation makes a request that succeeds, and then needs what the test has closed.
func TestCloseExcusesOperationThatRunsIntoIt(t *testing.T) {
	testbin.ExpectNotice(t, "[leak-or-pool]")
	for name, test := range map[string]func(*dst.World) (use func() error, finish func()){
		"a channel": func(*dst.World) (func() error, func()) {
			done := make(chan struct{})
			return func() error {
				select {
				case <-done:
					return errors.New("refused")
				default:
					return nil
				}
			}, func() { close(done) }
		},
		"a worker, until a deadline": func(w *dst.World) (func() error, func()) {
			kicks, stop := kickWorker(w.Host("app"))
			return func() error {
				select {
				case kicks <- struct{}{}:
					return nil
				case <-time.After(time.Second):
					return context.DeadlineExceeded
				}
			}, stop
		},
		"a listener on its own host": func(w *dst.World) (func() error, func()) {
			var l net.Listener
			w.Host("app").Do(func() { l, _ = net.Listen("tcp", "localhost:9") }) //nolint:noctx // a simulated host
			w.Host("app").Go(func() {
				for c, err := l.Accept(); err == nil; c, err = l.Accept() {
					_ = c.Close()
				}
			})
			return func() error {
				c, err := net.Dial("tcp", "localhost:9") //nolint:noctx // a simulated host
				if err != nil {
					return err
				}
				return c.Close()
			}, func() { w.Host("app").Do(func() { _ = l.Close() }) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				use, finish := test(w)
				repeated{finish: finish, operate: func(bool, error) {
					if err := use(); err != nil {
						w.Fatalf("unexpected error: %v", err)
					}
				}}.run(w)
			}, dst.Seeds(1), dst.Twice())
		})
	}
}
