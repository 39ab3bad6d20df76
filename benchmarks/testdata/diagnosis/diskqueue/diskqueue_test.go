//go:build dst

package diskqueue_test

import (
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/nsqio/go-diskqueue"
)

var control = os.Getenv("CONTROL") != ""

func open() diskqueue.Interface {
	return diskqueue.New("jobs", "/var/lib", 100, 1, 50, 1, time.Second, func(_ diskqueue.LogLevel, format string, args ...any) { log.Printf(format, args...) })
}

func fill(w *dst.World, h *dst.Host) {
	h.Do(func() {
		q := open()
		defer q.Close()
		for i := range 30 {
			if err := q.Put(fmt.Append(nil, "job", i)); err != nil {
				w.Fatalf("%v", err)
			}
		}
	})
}

func TestJobsRunOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		worker := w.Host("worker")
		fill(w, worker)
		worker.Disk().SetFaults(simfs.Faults{MetadataLatency: simnet.Uniform(time.Millisecond, 3*time.Millisecond)})
		var done atomic.Int64
		work := func() {
			for range open().ReadChan() {
				done.Add(1)
				time.Sleep(100 * time.Millisecond)
			}
		}
		worker.Go(work)
		time.Sleep(time.Duration(300+w.Rand().IntN(2000)) * time.Millisecond)
		if control {
			time.Sleep(50 * time.Millisecond)
		}
		worker.Crash()
		worker.Boot(nil)
		worker.Go(work)
		time.Sleep(5 * time.Second)
		if got := done.Load(); got != 30 {
			w.Failf("ran %d jobs, want 30", got)
		}
	})
}

func TestBacklog(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		worker := w.Host("worker")
		fill(w, worker)
		kinds := dst.FullDisks | dst.FailingDisks | dst.SlowDisks
		if control {
			kinds &^= dst.FailingDisks
		}
		w.Chaos(dst.Chaos{Hosts: []string{"worker"}, Kinds: kinds, Until: 10 * time.Second})
		worker.Do(func() {
			q := open()
			for i := range 30 {
				select {
				case <-q.ReadChan():
					time.Sleep(300 * time.Millisecond)
				case <-time.After(20 * time.Second):
					w.Fatalf("ran %d jobs, want 30", i)
				}
			}
		})
	})
}
