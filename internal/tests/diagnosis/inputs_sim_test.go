//go:build dst

package diagnosis

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// serveEcho keeps no state, so no fault can change a response. It gets 13 wrong.
func serveEcho() error {
	l := must(net.Listen("tcp", ":7"))
	for {
		c := must(l.Accept())
		go func() {
			defer func() { _ = c.Close() }()
			_ = c.SetDeadline(time.Now().Add(time.Second))
			p := make([]byte, 1)
			if _, err := io.ReadFull(c, p); err != nil {
				return
			}
			if p[0] == 13 {
				p[0] = 10
			}
			_, _ = c.Write(p)
		}()
	}
}

// checkEcho fails the seed if the server returns another number.
func checkEcho(w *dst.World, sent int) error {
	c, err := net.DialTimeout("tcp", "server:7", time.Second)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(time.Second))
	p := []byte{byte(sent)} //nolint:gosec // it is small
	_, _ = c.Write(p)
	if _, err := io.ReadFull(c, p); err != nil {
		return err
	}
	if int(p[0]) != sent {
		w.Failf("sent %d, got %d", sent, p[0])
	}
	return nil
}

// retryEcho draws a new number for each attempt.
func retryEcho(w *dst.World) {
	for checkEcho(w, w.Rand().IntN(20)) != nil { // @eachAttempt
		time.Sleep(time.Second)
	}
}

// A fault is not blamed for what the test has drawn after it.
func init() {
	const unaided = "It fails without any random fault"
	blame := []string{"because", "-dst.avoid"}
	afterWait := func(w *dst.World) {
		w.Host("server", serveEcho).WaitTCP(7)
		app := w.Host("app")
		clients := app.Clients(dst.Workload{Checks: dst.Recovers, Until: 5 * time.Second},
			dst.Op{Name: "echo", Do: func(context.Context, dst.Call) error { return checkEcho(w, 1) }})
		w.Chaos(dst.Chaos{Hosts: []string{"server"}, Until: 5 * time.Second})
		clients.Wait()
		app.Do(func() {
			_ = checkEcho(w, w.Rand().IntN(20)) // @afterWait
		})
	}
	for _, seed := range []uint64{35, 76} {
		add(fmt.Sprint("input after Wait ", seed), scenario{
			seed: seed, body: afterWait,
			want: []string{unaided + "…IntN(20) = 13 (@afterWait)"}, not: []string{"because", "-dst.avoid", "the workload ran"},
		})
	}
	add("input of a retry", scenario{seed: 29, want: []string{unaided + "…IntN(20) = 13 (@eachAttempt"}, not: blame, body: func(w *dst.World) {
		w.Host("server", serveEcho).WaitTCP(7)
		faults := w.Chaos(dst.Chaos{Hosts: []string{"server"}, Kinds: dst.Crashes, Until: 5 * time.Second})
		w.Host("app").Do(func() {
			time.Sleep(3 * time.Second)
			retryEcho(w)
		})
		faults.Wait()
	}})
	add("input after a scripted fault", scenario{seed: 46, want: []string{unaided + "…IntN(20) = 13"}, not: blame, body: func(w *dst.World) {
		server := w.Host("server", serveEcho)
		server.WaitTCP(7)
		server.Crash()
		w.Host("app").Go(func() { retryEcho(w) })
		time.Sleep(10 * time.Second)
		server.Restart()
		time.Sleep(10 * time.Second)
	}})
	add("load after the faults", scenario{want: []string{unaided}, not: blame, body: func(w *dst.World) {
		w.Host("server", serveEcho).WaitTCP(7)
		requests := 0
		load := dst.Workload{Clients: 1, Checks: dst.Recovers, Until: time.Second}
		clients := w.Host("app").Clients(load, dst.Op{Name: "echo", Do: func(context.Context, dst.Call) error {
			err := checkEcho(w, requests+5)
			if err == nil {
				requests++
			}
			return err
		}})
		w.Chaos(dst.Chaos{Hosts: []string{"server"}, Until: time.Second})
		clients.Wait()
	}})
	add("input and a fault", scenario{
		want: []string{"It fails because …crash", "required: the test drew IntN(4) = 3 (@mode)"}, not: []string{unaided, "@padding"},
		body: func(w *dst.World) {
			r := w.Stream("settings")
			w.Logf("padding %d", r.IntN(8)) // @padding
			mode := r.IntN(4)               // @mode
			w.Host("server", func() error {
				if _, err := os.Stat("/lock"); err == nil && mode == 3 {
					w.Failf("the lock file is stale")
				}
				check(os.WriteFile("/lock", nil, 0o600))
				select {}
			})
			w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 5 * time.Second}).Wait()
		},
	})
}

// The report has only the inputs that the failure needs, and the smallest values that fail.
func init() {
	add("smallest input", scenario{want: []string{"the test drew IntN(10000) = ", "as small as IntN(10000) = 4097 (@size)"}, not: []string{"IntN(8)"},
		body: func(w *dst.World) {
			flags := w.Rand().IntN(8)
			if size := w.Rand().IntN(10000); size > 4096 { // @size
				w.Failf("%d bytes are truncated, with the flags %d", size, flags)
			}
		}})
	add("input at its first choice", scenario{want: []string{"IntN(5) = 0 (@oneIn, from @options; draw 2 of 3 there)"}, not: []string{"IntN(3)", "IntN(7)"},
		body: func(w *dst.World) {
			r := w.Stream("settings")
			oneIn := func(n int) bool { return r.IntN(n) == 0 } // @oneIn
			options := []bool{oneIn(3), oneIn(5), oneIn(7)}     // @options
			if options[1] {
				w.Failf("compression is broken")
			}
		}})
	add("input that is a probability", scenario{want: []string{"as small as Float64() = 0 (@chance)"}, body: func(w *dst.World) {
		if w.Rand().Float64() < 0.1 { // @chance
			w.Failf("the rare path is broken")
		}
	}})
	add("input that recurs", scenario{want: []string{"IntN(20) = 13 (@loop)"}, body: func(w *dst.World) {
		w.Host("server", serveEcho).WaitTCP(7)
		w.Host("app").Do(func() {
			for range 200 {
				check(checkEcho(w, w.Rand().IntN(20))) // @loop
			}
		})
	}})
	add("input of an operation", scenario{
		want: []string{`IntN(20) = 13 (@operand) in "echo"`, "app > server …1 byte", "app …echoing 13"}, not: []string{"RST", "heartbeat"},
		body: func(w *dst.World) {
			w.Host("server", serveEcho).WaitTCP(7)
			w.Host("monitor", func() error {
				for ; ; time.Sleep(100 * time.Millisecond) {
					_, _ = net.Dial("tcp", "server:8")
					w.Logf("heartbeat")
				}
			})
			w.Host("app").Clients(dst.Workload{}, dst.Op{Name: "echo", Do: func(context.Context, dst.Call) error {
				n := w.Rand().IntN(20) // @operand
				w.Logf("echoing %d", n)
				return checkEcho(w, n)
			}}).Wait()
		},
	})
	add("input beside an idle reader", scenario{want: []string{"the test drew IntN(20) = 13"}, not: []string{"is blocked", "left blocked"}, body: func(w *dst.World) {
		decoded := make(chan int)
		w.Host("decoder", func() error {
			go func() { decoded <- 0 }()
			select {}
		})
		n := w.Rand().IntN(20)
		w.Eventually("the message has arrived", time.Minute, func() error {
			if n == 13 {
				return io.ErrUnexpectedEOF
			}
			return nil
		})
	}})
	add("inputs that must differ", scenario{want: []string{"IntN(16777216) = "}, not: []string{"distance=0)"}, body: func(w *dst.World) {
		a := w.Rand().IntN(1 << 24)
		b := w.Rand().IntN(1 << 24)
		if a>>20 == b>>20 {
			w.Failf("a key is overwritten (%s)", fmt.Sprint("distance=", a-b))
		}
	}})
	add("inputs that collide at an end", scenario{want: []string{"as small as IntN(300) = 128 (@reading)"}, not: []string{"Int64N"}, body: func(w *dst.World) {
		first := w.Rand().Int64N(1<<50) >> 20
		second := w.Rand().Int64N(1<<50) >> 20
		value := w.Rand().IntN(300) // @reading
		readings := map[int64]int{}
		readings[first] = min(value, 127)
		readings[second] = -1
		if readings[first] != value {
			w.Failf("the first reading is %d, want %d", readings[first], value)
		}
	}})
	add("inputs that form names", scenario{want: []string{"the test drew IntN(28)"}, not: []string{"by 0 minutes"}, body: func(w *dst.World) {
		minutes := map[int]int{}
		w.Repeat(8, func(int) {
			day := w.Rand().IntN(28)
			minute := w.Rand().IntN(24) * 60
			minute += w.Rand().IntN(60)
			if earlier, ok := minutes[day]; ok {
				w.Fatalf("a key is overwritten by %d minutes", minute-earlier)
			}
			minutes[day] = minute
		})
	}})
	add("input in the point of a fault", scenario{want: []string{"It fails because a power loss"}, not: []string{"the test drew"}, body: func(w *dst.World) {
		name := "/"
		for range 8 {
			name += string(rune('a' + w.Rand().IntN(26))) //nolint:gosec // a letter
		}
		written := false
		w.Host("server", func() error {
			if data, _ := os.ReadFile(name); written && len(data) == 0 { //nolint:gosec // a simulated file
				w.Fatalf("the file is lost")
			}
			time.Sleep(time.Second)
			check(os.WriteFile(name, []byte("data"), 0o600))
			written = true
			select {}
		})
		w.Chaos(dst.Chaos{Kinds: dst.PowerLosses, Until: 5 * time.Second}).Wait()
	}})
	add("inputs that are equal", scenario{want: []string{"@source", "@target"}, body: func(w *dst.World) {
		from := w.Rand().IntN(10) // @source
		to := w.Rand().IntN(10)   // @target
		if from == to {
			w.Failf("money is created")
		}
	}})
	add("input in a payload", scenario{want: []string{"UintN(256) = 126 (@oneByte)"}, body: func(w *dst.World) {
		for range 30 {
			payload := make([]uint, 1+w.Rand().IntN(32))
			for i := range payload {
				payload[i] = w.Rand().UintN(256) // @oneByte
			}
			if slices.Contains(payload, 126) {
				w.Fatalf("the frame ends early")
			}
		}
	}})
	add("input of an HTTP request", scenario{want: []string{"IntN(20) = 13", "app > server  GET /13"}, body: func(w *dst.World) {
		w.Host("server", func() error { return http.ListenAndServe(":80", nil) }).WaitTCP(80) //nolint:gosec // a test
		w.Host("app").Do(func() {
			n := w.Rand().IntN(20)
			check(must(http.Get(fmt.Sprint("http://server/", n))).Body.Close()) //nolint:noctx // a test
			if n == 13 {
				w.Failf("the page is missing")
			}
		})
	}})
	add("unique inputs", scenario{want: []string{"It fails because …crash"}, not: []string{"the test drew"}, body: func(w *dst.World) {
		applied := map[uint64]bool{}
		ids := []uint64{w.Rand().Uint64(), w.Rand().Uint64()}
		w.Host("server", func() error {
			for _, id := range ids {
				if applied[id] {
					w.Fatalf("a request was applied twice")
				}
				applied[id] = true
			}
			select {}
		})
		w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 5 * time.Second}).Wait()
	}})
}
