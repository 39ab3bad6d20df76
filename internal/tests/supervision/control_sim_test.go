//go:build dstsim

package supervision

import (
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
