//go:build dst

package atomicfile_test

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/natefinch/atomic"
)

var control = os.Getenv("CONTROL") != ""

func TestInvoiceNumbers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		issued := map[int]bool{}
		w.Host("billing", func() error {
			data, err := os.ReadFile("/var/lib/counter")
			if err != nil && !os.IsNotExist(err) {
				return err
			}
			n, _ := strconv.Atoi(string(data))
			for {
				n++
				if err := atomic.WriteFile("/var/lib/counter", strings.NewReader(strconv.Itoa(n))); err != nil {
					return err
				}
				if control {
					dir, err := os.Open("/var/lib")
					if err := errors.Join(err, dir.Sync(), dir.Close()); err != nil {
						return err
					}
				}
				if issued[n] {
					w.Fatalf("invoice %d was issued twice", n)
				}
				issued[n] = true
				time.Sleep(200 * time.Millisecond)
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
	})
}
