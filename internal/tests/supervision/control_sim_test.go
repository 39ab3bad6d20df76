//go:build dstsim

package supervision

import (
	"context"
	"log"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func reaches(host string) bool {
	c, err := net.DialTimeout("tcp", host+":5432", time.Second) //nolint:noctx // a simulated host
	return err == nil && c.Close() == nil
}

func TestFaultExcusesOnlyWhatItCauses(t *testing.T) {
	for name, inject := range map[string]func(*dst.World){
		"scripted": func(w *dst.World) {
			w.Net().Partition([]string{"a"})
			time.Sleep(5 * time.Second)
			w.HealAll()
			time.Sleep(25 * time.Second)
		},
		"chaos": func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.Partitions | dst.Stalls, Until: time.Minute}).Wait() },
	} {
		run := func(exits func(tick int, reached bool) bool) func(*dst.World) {
			return func(w *dst.World) {
				w.Chaos(dst.Chaos{Hosts: []string{w.Host("b", database(0)).Name()}, Until: time.Nanosecond}).Wait()
				w.Host("a", func() error {
					for tick := 0; ; tick++ {
						time.Sleep(time.Second)
						if exits(tick, reaches("b")) {
							log.Fatalf("giving up at tick %d", tick)
						}
					}
				})
				inject(w)
			}
		}
		t.Run(name+"/bug", func(t *testing.T) {
			regularly := func(tick int, _ bool) bool { return tick == 20 }
			dst.Run(t, run(regularly), dst.Seeds(1), dst.AllowMissed(), dst.ExpectFailure("main of host a failed.*giving up"))
		})
		t.Run(name+"/twin", func(t *testing.T) {
			dst.Run(t, run(func(_ int, reached bool) bool { return !reached }), dst.Seeds(5), dst.AllowMissed())
		})
	}
}

// The fault-free run keeps what the test does before its workload, which would excuse this exit too.
func TestSurroundingsExcuseNoRegularExit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a", func() error {
			time.Sleep(20 * time.Second)
			log.Fatal("giving up")
			return nil
		})
		client := w.Host("client")
		time.Sleep(time.Second)
		w.Host("a").Clock().Step(time.Second)
		clients := client.Clients(dst.Workload{}, dst.Op{Name: "nothing", Do: func(context.Context, dst.Call) error { return nil }})
		w.Chaos(dst.Chaos{Kinds: dst.Partitions})
		clients.Wait()
	}, dst.Seeds(1), dst.AllowMissed(), dst.ExpectFailure("main of host a failed.*giving up"))
}
