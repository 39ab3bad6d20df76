//go:build dstsim

package supervision

import (
	"context"
	"log"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

func TestFaultExcusesOnlyWhatItCauses(t *testing.T) {
	for name, inject := range map[string]func(*dst.World){
		"scripted": func(w *dst.World) {
			w.Net().Partition([]string{"a"})
			time.Sleep(5 * time.Second)
			w.HealAll()
			time.Sleep(25 * time.Second)
		},
		"chaos": func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.Partitions | dst.Stalls}).Wait() },
	} {
		run := func(exits func(w *dst.World, tick int) bool) func(*dst.World) {
			return func(w *dst.World) {
				w.Chaos(dst.Chaos{Hosts: []string{w.Host("b", database(time.Hour)).Name()}, Until: time.Nanosecond}).Wait()
				w.Host("a", func() error {
					for tick := 0; ; tick++ {
						time.Sleep(time.Second)
						if exits(w, tick) {
							log.Fatalf("giving up at tick %d", tick)
						}
					}
				})
				inject(w)
			}
		}
		t.Run(name+"/bug", func(t *testing.T) {
			regularly := func(_ *dst.World, tick int) bool { return tick == 20 }
			dst.Run(t, run(regularly), dst.Seeds(1), dst.AllowMissed(), dst.ExpectFailure("main of host a failed.*giving up"))
		})
		t.Run(name+"/twin", func(t *testing.T) {
			testbin.ExpectNotice(t, "giving up at tick ")
			dst.Run(t, run(func(w *dst.World, _ int) bool { return !w.Net().Reaches("a", "b") }), dst.Seeds(5), dst.AllowMissed())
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
		w.Net().Partition([]string{"a"})
		w.HealAll()
		clients := client.Clients(dst.Workload{}, dst.Op{Name: "nothing", Do: func(context.Context, dst.Call) error { return nil }})
		w.Chaos(dst.Chaos{Kinds: dst.Partitions})
		clients.Wait()
	}, dst.Seeds(1), dst.AllowMissed(), dst.ExpectFailure("main of host a failed.*giving up"))
}
