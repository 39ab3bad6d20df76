//go:build dst

package diagnosis

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/oracle"
)

// The scenarios of this file are explained by one run.

func call(ctx context.Context, url, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, "POST", url, strings.NewReader(body))))
	if err != nil {
		return "", err
	}
	reply, err := io.ReadAll(response.Body)
	return string(reply), errors.Join(err, response.Body.Close())
}

func send(url, body string) error {
	_, err := call(context.Background(), url, body)
	return err
}

func handler(handle func(r *http.Request, body string) string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		must(io.WriteString(w, handle(r, string(must(io.ReadAll(r.Body))))))
	}
}

func server(handle func(r *http.Request, body string) string) func() error {
	return func() error { return http.ListenAndServe(":80", handler(handle)) }
}

func untilItResponds(w *dst.World) {
	w.Host("client").Do(func() {
		w.Eventually("api responds", 10*time.Second, func() error { return send("http://api/", "") })
	})
}

// leakSender leaves a goroutine that has nothing to do with any failure.
func leakSender() { make(chan int) <- 1 } // @bystander

// heldBehindChannel has a sweeper that needs a lock whose holder sends to it. Earlier senders need it too.
func heldBehindChannel(w *dst.World) {
	var mu sync.Mutex
	sweep := make(chan int)
	notify := func() {
		mu.Lock() // @takesLock
		defer mu.Unlock()
		sweep <- 1 // @signalsSweeper
	}
	w.Host("api", func() error {
		go leakSender()
		go func() {
			for range sweep {
				time.Sleep(time.Second)
				mu.Lock() // @sweeperLocks
				fmt.Println("swept")
				mu.Unlock()
			}
		}()
		go func() {
			notify()
			time.Sleep(time.Second / 2)
			notify()
		}()
		go func() {
			time.Sleep(time.Second / 4)
			notify()
		}()
		return server(func(*http.Request, string) string { notify(); return "" })()
	}).WaitTCP(80)
	time.Sleep(5 * time.Second)
	untilItResponds(w)
}

// stuckLoop has handlers that give up with their clients, so that none is left at the failure.
func stuckLoop(w *dst.World) {
	w.Host("api", func() error {
		requests := make(chan chan string, 100)
		go func() {
			for range requests {
				new(sync.Cond{L: locked()}).Wait() // @neverReplies
			}
		}()
		return server(func(r *http.Request, _ string) string {
			reply := make(chan string)
			requests <- reply
			select {
			case s := <-reply:
				return s
			case <-r.Context().Done():
				return ""
			}
		})()
	}).WaitTCP(80)
	untilItResponds(w)
}

func locked() *sync.Mutex {
	mu := new(sync.Mutex)
	mu.Lock()
	return mu
}

// relayed passes an ID for each of ten requests from shop to billing, over TLS and behind some padding. The
// queue passes the fourth one on so many times.
func relayed(times int, spell func(id int) string) func(*dst.World) {
	return func(w *dst.World) {
		effects := oracle.NewEffects[int](oracle.ExactlyOnce)
		ids := map[string]int{}
		w.Host("billing", server(func(_ *http.Request, body string) string {
			effects.Observe(ids[body])
			return ""
		})).WaitTCP(80)
		w.HTTPS("queue", handler(func(_ *http.Request, body string) string {
			body = strings.TrimLeft(body, "x")
			n := 1
			if ids[body] == 4 {
				n = times
			}
			for range n {
				check(send("http://billing/charge", body))
			}
			return ""
		})).WaitTCP(443)
		w.Host("shop").Do(func() {
			for id := 1; id <= 10; id++ {
				body := spell(id)
				ids[body] = id
				padding := strings.Repeat("x", 10_000*(len(body)/20))
				check(effects.Request(id, func() error { return send("https://queue/enqueue", padding+body) }))
			}
		})
		if err := effects.Check(); err != nil {
			for body, id := range ids {
				if id == 4 && len(body) > 20 {
					w.Fatalf("%s is not billed", strings.TrimPrefix(body, "&id="))
				}
			}
			w.Failf("%v", err)
		}
	}
}

// staleCache has a replica that stores each value, and returns the first one. With lags, it gets only that.
func staleCache(lags bool) func(*dst.World) {
	return func(w *dst.World) {
		first := ""
		w.Host("replica", server(func(_ *http.Request, body string) string {
			if first == "" {
				first = body
			}
			if body != "" {
				return ""
			}
			return first
		})).WaitTCP(80)
		w.Host("primary", server(func(_ *http.Request, body string) string {
			if first == "" || !lags {
				check(send("http://replica/copy", body))
			}
			return ""
		})).WaitTCP(80)
		model := oracle.NewRegister("")
		w.Host("client").Do(func() {
			for _, value := range []string{"value-1", "value-2"} {
				check(model.Write(value, func() error { return send("http://primary/put", value) }))
			}
			must(model.Read(func() (string, error) { return call(context.Background(), "http://replica/get", "") }))
		})
		if err := model.Check(); err != nil {
			w.Failf("%v", err)
		}
	}
}

// tornFile has a server that cannot start after a power loss has damaged a file. Its error may name another one.
func tornFile(blamed string) func(*dst.World) {
	return func(w *dst.World) {
		boots := 0
		api := w.Host("api", func() error {
			if boots++; boots == 1 {
				check(os.WriteFile("/state", []byte("1"), 0o600)) // @writesState
				return server(func(*http.Request, string) string { return "" })()
			}
			state, _ := os.ReadFile("/state")
			if string(state) == "1" {
				select {}
			}
			return errors.New("cannot load " + blamed)
		}).WaitTCP(80)
		api.PowerLoss()
		api.Restart()
		time.Sleep(time.Second)
	}
}

// deadConnection has a client whose reader waits on a black-holed connection.
func deadConnection(keepsSending bool) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("api", server(func(*http.Request, string) string { return "" })).WaitTCP(80)
		w.Host("client", func() error {
			conn := must(net.Dial("tcp", "api:80"))
			go func() { _, _ = io.Copy(io.Discard, conn) }() // @readsReplies
			for i := 0; ; i++ {
				if i < 3 || keepsSending {
					must(fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: api\r\n\r\n"))
				}
				time.Sleep(time.Second)
			}
		})
		w.At(w.Host("api").AfterResponse("GET /").Nth(3)).BlackHole()
		w.Eventually("the client recovers", 10*time.Second, func() error { return errors.New("no response") })
	}
}

func init() {
	seen := func(name string, s scenario) {
		s.budget = "0"
		add(name, s)
	}
	seen("held-behind-channel", scenario{body: heldBehindChannel, want: []string{
		"…(@signalsSweeper) on api and …(@sweeperLocks) on api wait for each other",
		`no response to "POST /" has come from api`, "took that lock at @takesLock", "possibly unrelated: api …@bystander",
	}})
	seen("stuck-loop", scenario{body: stuckLoop, want: []string{"\n        api has been blocked on sync.Cond.Wait …@neverReplies"}})
	seen("bystander", scenario{
		body: func(w *dst.World) {
			w.Host("api", func() error {
				go leakSender()
				return server(func(*http.Request, string) string { return "" })()
			})
			w.Eventually("the sum is right", time.Minute, func() error { return errors.New("it is 3") })
		},
		want: []string{"it is 3\n        possibly unrelated: api …@bystander"},
	})
	seen("closed-port", scenario{
		body: func(w *dst.World) {
			w.Host("api", func() error {
				check(must(net.Listen("tcp", ":80")).Close())
				<-make(chan int) // @neverServes
				return nil
			})
			time.Sleep(time.Second)
			untilItResponds(w)
		},
		want: []string{"\n        api has run since …, but does not listen on port 80", "@neverServes"},
	})
	seen("left-down", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(func(*http.Request, string) string { return "" })).WaitTCP(80).Crash()
			w.Host("spare", server(func(*http.Request, string) string { return "" })).WaitTCP(80).Crash()
			untilItResponds(w)
		},
		want: []string{"\n        api is not running: its last process ended at … (crashed)", "possibly unrelated: spare is not running"},
	})
	numbered := func(id int) string { return fmt.Sprint("order-", id) }
	const missedBilling = `In 9 of 9 cases, another value then went from queue to billing in "POST /charge"; this one was not seen to.`
	seen("lost-number", scenario{body: relayed(0, numbered), want: []string{`order-4 went from shop to queue in "POST /enqueue"`, missedBilling}})
	seen("lost-random-id", scenario{body: relayed(0, func(int) string { return "&id=" + rand.Text() }), want: []string{missedBilling}})
	seen("repeated-id", scenario{
		body: relayed(2, numbered),
		want: []string{`order-4 went from queue to billing in "POST /charge" twice; 9 of 9 other values did so once`},
	})
	seen("encoded-id", scenario{
		body: relayed(0, func(id int) string { return strings.Repeat("o", id) }),
		want: []string{"4 could not be followed"}, not: []string{"went from"},
	})
	seen("recovering-function", scenario{
		body: func(w *dst.World) {
			w.Host("api", func() error {
				go func() {
					defer func() { log.Print(recover()) }()
					panic("no such order")
				}()
				select {}
			})
			time.Sleep(time.Second)
		},
		want: []string{"recovered by"}, not: []string{"could not be followed"},
	})
	seen("value-in-flight", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(nil)).WaitTCP(80)
			w.Host("client").Do(func() {
				conn := must(net.Dial("tcp", "api:80"))
				w.Net().Cut("client", "api")
				must(fmt.Fprint(conn, "GET /order-7 HTTP/1.1\r\nHost: api\r\n\r\n"))
				w.Fatalf("api lacks order-7")
			})
		},
		want: []string{"; that was not delivered. It was not seen to reach api."}, not: []string{"respond"},
	})
	seen("phrase-of-oracle", scenario{
		body: func(w *dst.World) {
			w.Host("a").Do(func() { check(os.WriteFile("/log", []byte("command-1 command-2"), 0o600)) })
			m := oracle.NewMachine()
			m.As("a").Apply(1, "command-1")
			m.As("b").Apply(1, "command-2")
		},
		want: []string{"command-1 was written to /log on a"}, not: []string{"could not be followed"},
	})
	seen("never-succeeds", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(func(*http.Request, string) string { return <-make(chan string) })).WaitTCP(80) // @noSlot
			op := dst.Op{Name: "get", Do: func(context.Context, dst.Call) error { return send("http://api/", "") }}
			w.Host("client").Clients(dst.Workload{Until: 5 * time.Second}, op).Wait()
		},
		want: []string{"no operation succeeded…\n        api has been blocked on chan receive …@noSlot"},
	})
	seen("hung-stop", scenario{
		body: func(w *dst.World) {
			w.Host("api", func() error {
				var mu sync.Mutex
				var flushes sync.WaitGroup
				stop := make(chan os.Signal, 1)
				signal.Notify(stop, syscall.SIGTERM)
				<-stop
				mu.Lock()
				flushes.Go(func() { mu.Lock() }) // @flushLocks
				flushes.Wait()
				return nil
			})
			idle := dst.Op{Name: "idle", Do: func(context.Context, dst.Call) error { return nil }}
			w.Host("client").Clients(dst.Workload{Until: time.Second, Checks: dst.Stops}, idle).Wait()
		},
		want: []string{"\n        api is stuck in …@flushLocks): it needs the lock"},
	})
	seen("odd-one-in-list", scenario{
		body: func(w *dst.World) {
			var stored []string
			w.Host("store", server(func(_ *http.Request, body string) string { stored = append(stored, body); return "" })).WaitTCP(80)
			w.Host("api", server(func(_ *http.Request, body string) string {
				if body != "todo-3" {
					check(send("http://store/put", body))
				}
				return ""
			})).WaitTCP(80)
			w.Host("client").Do(func() {
				for i := range 30 {
					check(send("http://api/add", fmt.Sprint("todo-", i)))
				}
			})
			w.Failf("\n\tError Trace:\t/go1.26.0-0123456789abcdef/x.go:1\n\tError:      \t%q does not contain todo-3", stored)
		},
		want: []string{"\n        todo-3 went from client to api"}, not: []string{"could not be followed"},
	})
	seen("quoted-value", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(func(*http.Request, string) string { return "" })).WaitTCP(80)
			w.Host("client").Do(func() {
				for _, note := range []string{"buy milk", "buy tea", "buy tea"} {
					check(send("http://api/add", note))
				}
			})
			w.Fatalf("%q is listed twice", "buy tea")
		},
		want: []string{`buy tea went from client to api in "POST /add" twice`},
	})
	seen("dead-connection", scenario{body: deadConnection(true), want: []string{
		"client has been blocked reading from api …@readsReplies…was black-holed; …has not reached api",
	}})
	seen("unused-connection", scenario{body: deadConnection(false), not: []string{"has not reached"}})
	seen("retried-and-lost", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(func(*http.Request, string) string { return "" })).WaitTCP(80)
			effects := oracle.NewEffects[string](oracle.AtLeastOnce)
			w.Host("client").Do(func() {
				check(effects.Request("order-1", func() error {
					return errors.Join(send("http://api/add", "order-1"), send("http://api/add", "order-1"))
				}))
			})
			w.Fatalf("%v", effects.Compare(nil))
		},
		want: []string{"order-1 went from client to api"}, not: []string{"twice"},
	})
	seen("files-of-one-name", scenario{
		body: func(w *dst.World) {
			w.Host("api").Do(func() {
				for _, dir := range []string{"/raft/msgs", "/stream/msgs", "/raft/msgs"} {
					check(os.MkdirAll(dir, 0o700))
					check(os.WriteFile(dir+"/first.blk", []byte("order-1"), 0o600))
				}
			})
			w.Fatalf("order-1 is wrong")
		},
		want: []string{"to raft/msgs/first.blk", "to stream/msgs/first.blk"}, not: []string{"twice"},
	})
	seen("finished-wait", scenario{
		body: func(w *dst.World) {
			w.Host("api", server(func(*http.Request, string) string { time.Sleep(2 * time.Second); return "" })).WaitTCP(80)
			w.Host("client").Do(func() {
				var calls sync.WaitGroup
				calls.Go(func() { check(must(http.Get("http://api/")).Body.Close()) })
				calls.Wait()
				w.Fatalf("short reply: %v", io.EOF)
			})
		},
		not: []string{"blocked"},
	})
	seen("stale-cache", scenario{body: staleCache(false), want: []string{"value-1 went from replica to client", "replica already had the newer value-2"}})
	seen("stale-replica", scenario{body: staleCache(true), want: []string{"the newer value-2 was not seen to reach replica"}})
	seen("fatal-file", scenario{body: tornFile("/state"), want: []string{"\n        At …, api was …state…; earlier, a power loss …@writesState"}})
	seen("file-by-word", scenario{body: tornFile("the state file"), want: []string{"\n        At …, api was …state…; earlier, a power loss"}})
	seen("harmless-file", scenario{body: tornFile("/orders/state"), want: []string{"possibly unrelated: At …, api was …state…; earlier, a power loss"}})

	child.Tests["worth"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			effects := oracle.NewEffects[int](oracle.ExactlyOnce)
			op := dst.Op{Name: "add", Do: func(_ context.Context, c dst.Call) error {
				if c.ID == 1 {
					return errors.New("busy")
				}
				return effects.Request(c.ID, func() error { effects.Observe(c.ID); return nil })
			}}
			w.Host("spare", server(nil)).WaitTCP(80).Crash()
			w.Host("client").Clients(dst.Workload{Clients: 1, Interval: time.Second, Until: 4 * time.Second}, op).Wait()
			check(effects.Check())
		}, dst.Seeds(3))
	}
}

func TestPassSaysItsWorth(t *testing.T) {
	const want = "3 seeds passed: 3 faults took effect, 9 of 12 operations succeeded, oracles compared 9 operations\n"
	for _, flag := range []string{"-dst.workers=0", "-dst.workers=2", "-test.v"} {
		if out := child.Run(t, "worth", flag).Passes(t).Out; strings.Count(out, "passed") != 1 || !strings.Contains(out, want) {
			t.Errorf("with %s, got\n%s\nwant one line with %s", flag, out, want)
		}
	}
}

func TestFailureIsPrintedOnce(t *testing.T) {
	out := child.RunIn(t, t.TempDir(), "repeated-id", nil, "-dst.seeds=5", "-dst.shrink=1m").Has(t).Out
	if n := strings.Count(out, ": 4 is present 2 times\n"); n != 1 {
		t.Errorf("the failure is printed %d times:\n%s", n, out)
	}
}
