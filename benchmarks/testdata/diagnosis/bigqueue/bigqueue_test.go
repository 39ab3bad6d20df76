//go:build dst

package bigqueue_test

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/grandecola/bigqueue"
)

var control = os.Getenv("CONTROL") != ""

func open() (*bigqueue.BigQueue, error) {
	return bigqueue.NewBigQueue("/var/lib/queue", bigqueue.SetArenaSize(64<<10))
}

func TestJobs(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var queued atomic.Int64
		host := w.Host("producer", func() error {
			q, err := open()
			if err != nil {
				return err
			}
			for {
				if err := q.Enqueue(fmt.Append(nil, "job ", queued.Load())); err != nil {
					return err
				}
				queued.Add(1)
				time.Sleep(250 * time.Millisecond)
			}
		})
		host.Disk().MkdirAll("/var/lib/queue")
		time.Sleep(time.Second)
		config := dst.Chaos{Until: 10 * time.Second}
		if control {
			config.Kinds = dst.Crashes
		}
		w.Chaos(config).Wait()
		host.Boot(nil)
		host.Do(func() {
			q, err := open()
			if err != nil {
				w.Fatalf("%v", err)
			}
			found := map[string]bool{}
			for i := 0; i < 1000 && !q.IsEmpty(); i++ {
				job, err := q.Peek()
				if err := errors.Join(err, q.Dequeue()); err != nil {
					w.Fatalf("%v", err)
				}
				found[string(job)] = true
			}
			for i := range queued.Load() {
				if !found[fmt.Sprint("job ", i)] {
					w.Fatalf("job %d is missing", i)
				}
			}
		})
	})
}
