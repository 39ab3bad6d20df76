//go:build dst

package rosewal_test

import (
	"fmt"
	"log"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/rosedblabs/wal"
)

var control = os.Getenv("CONTROL") != ""

func TestLedger(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		opts := wal.Options{DirPath: "/var/lib/ledger", SegmentSize: 4096, SegmentFileExt: ".SEG", Sync: control}
		bank := w.Host("bank")
		bank.Do(func() {
			l, err := wal.Open(opts)
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range 50 {
				if _, err := l.Write(fmt.Appendf(nil, "transfer %-200d", i)); err != nil {
					w.Fatalf("%v", err)
				}
				os.WriteFile("/var/lib/status", fmt.Append(nil, i), 0o600)
				time.Sleep(100 * time.Millisecond)
			}
		})
		bank.PowerLoss()
		bank.Boot(nil)
		bank.Do(func() {
			l, err := wal.Open(opts)
			if err != nil {
				w.Fatalf("%v", err)
			}
			r := l.NewReader()
			for i := range 50 {
				if _, _, err := r.Next(); err != nil {
					w.Fatalf("transfer %d: %v", i, err)
				}
			}
		})
	})
}

func TestRecorder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		recorder := w.Host("recorder", func() error {
			if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 64, Max: 64}); err != nil {
				return err
			}
			opts := wal.Options{DirPath: "/var/lib/samples", SegmentSize: 1024, SegmentFileExt: ".SEG"}
			if control {
				opts.SegmentSize = wal.MB
			}
			l, err := wal.Open(opts)
			if err != nil {
				return err
			}
			for {
				if _, err := l.Write(make([]byte, 400)); err != nil {
					log.Fatal(err)
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
		time.Sleep(20 * time.Second)
		if !recorder.Running() {
			w.Failf("the recorder is down")
		}
	})
}
