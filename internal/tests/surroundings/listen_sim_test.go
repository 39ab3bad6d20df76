//go:build dst

package surroundings

import (
	"fmt"
	"log"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// slowServer opens TCP port 80 after one second, and UDP port 53 after two.
func slowServer() error {
	time.Sleep(time.Second)
	must(net.Listen("tcp", ":80"))
	time.Sleep(time.Second)
	must(net.ListenPacket("udp", "127.0.0.1:53"))
	must(net.DialUDP("udp", &net.UDPAddr{Port: 54}, &net.UDPAddr{IP: net.IPv6loopback, Port: 9}))
	fmt.Println("ready")
	select {}
}

func TestWaitForPorts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("server", slowServer)
		for i, wait := range []func(){
			func() { h.WaitTCP(80) },
			func() { h.WaitUDP(53) },
			func() { h.Restart(); h.WaitTCP(80) },
		} {
			wait()
			if got := int(w.Elapsed().Seconds()); got != i+1 {
				t.Errorf("wait %d returned at %v", i+1, w.Elapsed())
			}
		}
		if sent := w.Net().Total().Sent; sent != 0 {
			t.Errorf("waiting sent %d packets", sent)
		}
	})
}

func TestWaitOutlastsChaos(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("server", slowServer)
		w.Chaos(dst.Chaos{Until: 5 * time.Minute, Kinds: dst.Crashes | dst.Pauses | dst.Restarts})
		for w.Elapsed() < 5*time.Minute {
			if !h.WaitTCP(80).Running() {
				t.Fatal("WaitTCP returned while the host was down")
			}
			time.Sleep(time.Second)
		}
	}, dst.Seeds(20))
}

func TestWaitFailures(t *testing.T) {
	const open = ` after 1m0s; it listens on TCP \[::\]:80, UDP 127.0.0.1:53; last output: "ready"`
	failsWith(t, "other transport", `listen_sim_test.go:\d+: host a is not listening on TCP port 53`+open, func(w *dst.World) {
		w.Host("a", slowServer).WaitTCP(53)
	})
	failsWith(t, "connected socket", "UDP port 54"+open, func(w *dst.World) { w.Host("a", slowServer).WaitUDP(54) })
	failsWith(t, "no main", "listens on no port", func(w *dst.World) { w.Host("a").WaitTCP(80) })
	failsWith(t, "port 0", "found 0", func(w *dst.World) { w.Host("a").WaitTCP(0) })
	failsWith(t, "exit", `ended with: exit status 1; last output: ".*no config"`, func(w *dst.World) {
		time.AfterFunc(time.Second, func() { w.Fatalf("still waiting") })
		w.Host("a", func() error { log.Fatal("no config"); return nil }).WaitTCP(80)
	})
}
