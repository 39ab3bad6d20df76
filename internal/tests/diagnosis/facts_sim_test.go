//go:build dst

package diagnosis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/dstkit/dst"
)

func echoServer() error {
	for l := must(net.Listen("tcp", ":7")); ; {
		c := must(l.Accept())
		go func() { _, _ = io.Copy(c, c) }()
	}
}

// These need no rerun, which a budget of one nanosecond shows.
func init() {
	add("still black-holed", scenario{budget: "1ns", seed: 1, want: []string{
		"Before the failure, a connection from api to db:7 was black-holed…it still is…api has been blocked for … reading from db in …(@silent)",
	}, body: func(w *dst.World) {
		w.Host("db", echoServer).WaitTCP(7)
		w.Host("api").Go(func() {
			for c := must(net.Dial("tcp", "db:7")); ; time.Sleep(time.Second) {
				must(c.Write([]byte("x")))
				must(c.Read(make([]byte, 1))) // @silent
			}
		})
		time.Sleep(1500 * time.Millisecond)
		w.Net().Connections("api", "db")[0].BlackHole()
		w.Eventually("progress", time.Minute, func() error { return errors.New("none") })
	}})
	add("quoted error", scenario{budget: "1ns", seed: 1, want: []string{
		"Before the failure, api's read from db failed with ECONNRESET (@reset), because db lost power",
	}, body: func(w *dst.World) {
		db := w.Host("db", echoServer).WaitTCP(7)
		w.Host("api").Do(func() {
			c := must(net.Dial("tcp", "db:7"))
			time.Sleep(time.Second)
			db.PowerLoss()
			db.Restart()
			time.Sleep(time.Second)
			must(c.Write([]byte("x")))
			_, err := c.Read(make([]byte, 1)) // @reset
			w.Fatalf("query: %v", err)
		})
	}})
	add("failed send", scenario{want: []string{"server's send to client failed with ENETUNREACH (@unsent)"}, body: func(w *dst.World) {
		client := w.Host("client")
		w.Host("server").Do(func() {
			c := must(net.ListenPacket("udp", ":7"))
			w.Net().Down("server")
			if _, err := c.WriteTo([]byte("done"), &net.UDPAddr{IP: client.Addr().AsSlice(), Port: 7}); err != nil { // @unsent
				w.Failf("the request is forgotten")
			}
		})
	}})
	add("wrong host", scenario{budget: "1ns", seed: 1, want: []string{
		"api dialed localhost:7 (@wrong), where nothing ever listened; cache listens on port 7, and api never contacted it",
	}, body: func(w *dst.World) {
		w.Host("cache", echoServer).WaitTCP(7)
		w.Host("api").Do(func() {
			if _, err := net.Dial("tcp", "localhost:7"); err != nil { // @wrong
				w.Failf("no cache")
			}
		})
	}})
	add("listens on loopback", scenario{want: []string{"api dialed cache:7", "cache listens only on 127.0.0.1:7"}, body: func(w *dst.World) {
		w.Host("cache").Do(func() { must(net.Listen("tcp", "127.0.0.1:7")) })
		w.Host("api").Do(func() { must(net.Dial("tcp", "cache:7")) })
	}})
	add("dials too early", scenario{not: []string{"nothing ever listened"}, body: func(w *dst.World) {
		w.Host("cache", func() error { time.Sleep(time.Second); return echoServer() })
		w.Host("api").Do(func() { _, _ = net.Dial("tcp", "cache:7") })
		time.Sleep(time.Minute)
		w.Failf("unrelated")
	}})
	add("idle loops", scenario{not: []string{"blocked"}, want: []string{"was duplicated"}, body: func(w *dst.World) {
		received := make(chan int)
		w.Host("server").Go(func() {
			for c := must(net.ListenPacket("udp", ":7")); ; {
				_, _, _ = c.ReadFrom(make([]byte, 10))
				received <- 1
			}
		})
		seen := 0
		w.Host("server").Go(func() {
			for n := range received {
				seen += n
			}
		})
		w.Host("server").WaitUDP(7)
		faults := w.Chaos(dst.Chaos{Hosts: []string{"server"}, Kinds: dst.Duplication})
		w.Host("client").Do(func() {
			for c, i := must(net.Dial("udp", "server:7")), 0; i < 30; i++ {
				must(c.Write([]byte("charge")))
				time.Sleep(time.Second)
			}
		})
		faults.Wait()
		if time.Sleep(time.Minute); seen > 30 {
			w.Failf("charged twice")
		}
	}})
	add("too many operations", scenario{not: []string{"overlapped"}, body: func(w *dst.World) {
		used := 0
		w.Host("app").Clients(dst.Workload{}, dst.Op{Name: "store", Do: func(context.Context, dst.Call) error {
			time.Sleep(time.Millisecond)
			if used++; used > 50 {
				w.Fatalf("full")
			}
			return nil
		}}).Wait()
	}})
	add("next operation is no retry", scenario{want: []string{"GET / → no response"}, not: []string{"response → GET /"}, body: func(w *dst.World) {
		api := w.Host("api", func() error { return http.ListenAndServe(":80", nil) }).WaitTCP(80)
		w.At(api.BeforeResponse("GET /")).Reset()
		var first error
		w.Host("client").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, dst.Op{Name: "get", Do: func(context.Context, dst.Call) error {
			resp, err := http.Get("http://api/")
			if first = cmp.Or(first, err); err != nil {
				return err
			}
			return resp.Body.Close()
		}}).Wait()
		if first != nil {
			w.Failf("a request has failed")
		}
	}})
	add("retry on another host", scenario{want: []string{"client to a: GET / → no response → GET / to b"}, body: func(w *dst.World) {
		serve := func() error { return http.ListenAndServe(":80", nil) }
		w.Host("b", serve).WaitTCP(80)
		w.At(w.Host("a", serve).WaitTCP(80).BeforeResponse("GET /")).Reset()
		w.Host("client").Do(func() {
			resp, err := http.Get("http://a/")
			if err == nil {
				check(resp.Body.Close())
				return
			}
			time.Sleep(time.Second)
			check(must(http.Get("http://b/")).Body.Close())
			w.Failf("two hosts have served the request")
		})
	}})
	add("overlap", scenario{want: []string{`the operations …overlapped`, `"load" was reading value (@emptyRead) just after "store" had been truncating value (@emptying)`}, body: func(w *dst.World) {
		store := func(context.Context, dst.Call) error { return os.WriteFile("/value", []byte("x"), 0o600) } // @emptying
		w.Host("app").Do(func() { check(store(context.Background(), dst.Call{})) })
		w.Host("app").Clients(dst.Workload{}, dst.Op{Name: "store", Do: store}, dst.Op{Name: "load", Do: func(context.Context, dst.Call) error {
			if len(must(os.ReadFile("/value"))) == 0 { // @emptyRead
				w.Fatalf("the value is empty")
			}
			return nil
		}}).Wait()
	}})
}

// The failure needs the very same run, so its list of faults has to reproduce that. What a host sends
// as a client and as a server is at different fault points with the same description.
func init() {
	add("points with one name", scenario{seed: 1, budget: "1ns", not: []string{"ran differently"}, body: func() func(*dst.World) {
		var first uint64
		return func(w *dst.World) {
			for _, hosts := range [][2]string{{"a", "b"}, {"b", "a"}} {
				w.Host(hosts[0], func() error {
					go func() { _ = echoServer() }()
					for ; ; time.Sleep(100 * time.Millisecond) {
						if c, err := net.DialTimeout("tcp4", hosts[1]+":7", time.Second); err == nil {
							_, _ = c.Write([]byte{0, 1, 2})
							_ = c.Close()
						}
					}
				})
			}
			w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
			if first = cmp.Or(first, w.Fingerprint()); w.Fingerprint() == first {
				w.Failf("the same run")
			}
		}
	}()})
}

func get(url string) error {
	resp, err := (&http.Client{Timeout: time.Second}).Get(url)
	if err != nil {
		return err
	} else if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

func serveHTTP(f http.HandlerFunc) func() error {
	return func() error { return http.ListenAndServe(":80", f) }
}

func init() {
	ok := serveHTTP(func(http.ResponseWriter, *http.Request) {})
	add("parallel requests are no retries", scenario{want: []string{"GET / → no response in time"}, not: []string{"→ GET /"}, body: func(w *dst.World) {
		w.Host("b", ok).WaitTCP(80)
		w.At(w.Host("a", ok).WaitTCP(80).BeforeResponse("GET /")).Delay(time.Minute)
		w.Host("client").Do(func() {
			time.AfterFunc(time.Millisecond, func() { _ = get("http://b/") })
			check(get("http://a/"))
		})
	}})
	add("request after the kill", scenario{want: []string{`before receiving "GET /second"`}, body: func(w *dst.World) {
		api := w.Host("api", ok).WaitTCP(80)
		w.Host("client").Do(func() {
			check(get("http://api/first"))
			time.AfterFunc(5*time.Millisecond, api.Crash)
			time.Sleep(10 * time.Millisecond)
			err := get("http://api/second")
			time.Sleep(time.Second)
			check(err)
		})
	}})
	add("quoted status", scenario{want: []string{`api responded "429 Too Many Requests" to "GET /" from proxy`}, body: func(w *dst.World) {
		refuse := func(rw http.ResponseWriter, _ *http.Request) { rw.WriteHeader(http.StatusTooManyRequests) }
		w.Host("api", serveHTTP(refuse)).WaitTCP(80)
		w.Host("proxy", serveHTTP(func(rw http.ResponseWriter, r *http.Request) { _ = get("http://api/"); refuse(rw, r) })).WaitTCP(80)
		w.Host("client").Do(func() { w.Failf("%v", get("http://proxy/")) })
	}})
	add("former address", scenario{want: []string{"client still sent to 10.0.0.1:80…, the former address of api"}, body: func(w *dst.World) {
		api := w.Host("api", ok).WaitTCP(80)
		url := "http://" + api.Addr().String()
		w.Host("client").Do(func() {
			check(get(url))
			api.Crash()
			api.ChangeAddr()
			api.Restart()
			w.Eventually("a response", time.Minute, func() error { return get(url) })
		})
	}})
	add("own interface is down", scenario{want: []string{"dropped (interface down)"}, not: []string{"former address", "host unreachable"}, body: func(w *dst.World) {
		w.Host("api", ok).WaitTCP(80)
		w.Host("client").Do(func() {
			conn, err := net.Dial("tcp", "api:80")
			check(err)
			time.Sleep(time.Second)
			w.Net().Down("client")
			check(conn.(*net.TCPConn).CloseWrite())
			check(conn.SetDeadline(time.Now().Add(time.Second)))
			if _, err := io.ReadAll(conn); err != nil {
				w.Fatalf("no EOF in time")
			}
		})
	}})
	add("operation keeps a lock", scenario{want: []string{`by the operation "leak", whose goroutine has exited`}, body: func(w *dst.World) {
		var mu sync.Mutex
		var once sync.Once
		app := w.Host("app")
		app.Clients(dst.Workload{}, dst.Op{Name: "leak", Do: func(context.Context, dst.Call) error { once.Do(mu.Lock); return nil }}).Wait()
		app.Do(func() { w.Within("Close", time.Minute, mu.Lock) })
	}})
	add("interleaved requests", scenario{want: []string{`their requests were "GET /set?id=…", "GET /set?id=…", "GET /get`}, body: func(w *dst.World) {
		var value string
		w.Host("api", serveHTTP(func(rw http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/set" {
				value = r.FormValue("id")
			} else if value != r.FormValue("id") {
				w.Fatalf("another value")
			}
		})).WaitTCP(80)
		w.Host("client").Clients(dst.Workload{}, dst.Op{Name: "use", Do: func(_ context.Context, c dst.Call) error {
			return errors.Join(get(fmt.Sprint("http://api/set?id=", c.ID)), get(fmt.Sprint("http://api/get?id=", c.ID)))
		}}).Wait()
	}})
}
