//go:build dst

package diagnosis

import (
	"io"
	"net"
	"net/http"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// twoUpdates sends two datagrams from a to b, and checks that b ends up with the second.
func twoUpdates(w *dst.World, between func()) {
	value := make(chan string, 10)
	w.Host("b", func() error {
		for c, buf := must(net.ListenPacket("udp", ":7")), make([]byte, 100); ; {
			n, _, err := c.ReadFrom(buf)
			check(err)
			value <- string(buf[:n])
		}
	})
	time.Sleep(time.Second)
	w.Host("a").Do(func() {
		c := must(net.Dial("udp", "b:7"))
		must(c.Write([]byte("set old"))) // @old
		between()
		must(c.Write([]byte("set new"))) // @new
	})
	time.Sleep(time.Second)
	last := ""
	for len(value) > 0 {
		last = <-value
	}
	if last != "set new" {
		w.Failf("b is stale")
	}
}

func init() {
	add("a rule drops a packet", scenario{not: []string{"appli"}, want: []string{`It fails because "set new" from a to b (@new) was dropped.`}, body: func(w *dst.World) {
		w.Net().Rule("lossy", "drop 30%")
		twoUpdates(w, func() {})
	}})
	add("lost acknowledgment", scenario{want: []string{"had arrived, but a retransmission of it was"}, not: []string{"took"}, body: func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
		w.Host("b", func() error {
			c := must(must(net.Listen("tcp", ":7")).Accept())
			_, _ = io.Copy(c, c)
			return nil
		}).WaitTCP(7)
		w.Host("a").Do(func() {
			c := must(net.Dial("tcp", "b:7"))
			must(c.Write([]byte("ping")))
			must(c.Read(make([]byte, 4)))
			w.Net().Partition([]string{"b"})
			time.Sleep(10 * time.Minute)
			if _, err := c.Write([]byte("ping")); err != nil {
				w.Failf("the connection is broken")
			}
		})
	}})
	add("overlapping rules", scenario{want: []string{`the network rule "drop"`, `"set new" from a to b (@new) was dropped`}, not: []string{"took", "among"}, body: func(w *dst.World) {
		w.Net().Rule("slow", "delay 100ms")
		twoUpdates(w, func() { w.Net().Rule("drop", "drop") })
	}})
	add("reordering", scenario{want: []string{`It fails because "set old" from a to b (@old) took … was overtaken by "set new"`}, body: func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 50*time.Millisecond)})
		twoUpdates(w, func() {})
	}})
	add("scripted partition", scenario{not: []string{"clock"}, want: []string{
		`It fails because a partition separated a from b (@partition); "set new" from a to b (@new) was dropped`,
	}, body: func(w *dst.World) {
		twoUpdates(w, func() {
			w.Host("b").Clock().Step(time.Hour)
			w.Net().Partition([]string{"a"}, []string{"b"}) // @partition
			w.Host("a").Clock().Step(time.Hour)
		})
	}})
	add("lost response", scenario{want: []string{"It fails because the link from bank to shop was cut", "POST /charge → response lost → POST /charge"}, body: func(w *dst.World) {
		charges := make(chan bool, 10)
		w.Host("bank", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				if charges <- true; len(charges) == 1 {
					w.Net().Cut("bank", "shop")
				}
			}))
		})
		time.Sleep(time.Second)
		w.Host("shop").Do(func() {
			for client := (http.Client{Timeout: time.Second}); ; w.Net().Heal() {
				if _, err := client.Post("http://bank/charge", "text/plain", nil); err == nil {
					return
				}
			}
		})
		if len(charges) > 1 {
			w.Failf("charged twice")
		}
	}})
	add("pause in a long message", scenario{want: []string{"a was paused …after starting to send "}, body: func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(10 * time.Millisecond)})
		h := w.Host("a", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
				_, _ = out.Write(make([]byte, 1<<20)) // the client checks
			}))
		})
		time.Sleep(time.Second)
		w.Host("b").Do(func() {
			response := must((&http.Client{Timeout: time.Minute}).Get("http://a/"))
			h.Pause()
			if _, err := io.ReadAll(response.Body); err != nil {
				w.Failf("incomplete")
			}
		})
	}})
	// This seed has more than a hundred faults, and any one of its pauses is enough.
	add("many faults", scenario{seed: 37, want: []string{"It fails because a was paused for "}, not: []string{"required:", "observed:"}, body: func(w *dst.World) {
		late := make(chan bool, 1)
		w.Host("a", func() error {
			for len(late) == 0 {
				start := time.Now()
				if time.Sleep(20 * time.Millisecond); time.Since(start) > 30*time.Millisecond {
					late <- true
				}
			}
			select {}
		})
		if w.Chaos(dst.Chaos{Kinds: dst.Pauses | dst.ClockSteps | dst.Duplication}).Wait(); len(late) > 0 {
			w.Failf("a tick was late")
		}
	}})
}
