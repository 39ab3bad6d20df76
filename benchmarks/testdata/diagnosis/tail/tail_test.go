//go:build dst

package tail_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/nxadm/tail"
)

var control = os.Getenv("CONTROL") != ""

func TestFollow(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("shipper").Do(func() {
			f, err := os.Create("/tmp/app.log")
			if err != nil {
				w.Fatalf("%v", err)
			}
			follower, err := tail.TailFile(f.Name(), tail.Config{Follow: true, Poll: control})
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range 3 {
				fmt.Fprintln(f, "line", i)
				select {
				case <-follower.Lines:
				case <-time.After(10 * time.Second):
					w.Fatalf("line %d was not shipped", i)
				}
			}
		})
	})
}
