//go:build dst

package lumberjack_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"gopkg.in/natefinch/lumberjack.v2"
)

var control = os.Getenv("CONTROL") != ""

func TestAuditTrail(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := w.Host("app")
		app.Do(func() {
			audit := &lumberjack.Logger{Filename: "/var/log/audit/audit.log"}
			access := &lumberjack.Logger{Filename: "/var/log/access.log"}
			for i := range 30 {
				fmt.Fprintf(access, "POST /grants/%d 200\n", i)
				if _, err := fmt.Fprintf(audit, "granted role %d\n", i); err != nil {
					w.Fatalf("%v", err)
				}
				if i == 14 {
					if err := audit.Rotate(); err != nil {
						w.Fatalf("%v", err)
					}
				}
				time.Sleep(3 * time.Second)
			}
			if err := errors.Join(audit.Close(), access.Close()); err != nil {
				w.Fatalf("%v", err)
			}
		})
		if !control {
			app.PowerLoss()
		}
		app.Boot(nil)
		app.Do(func() {
			files, err := os.ReadDir("/var/log/audit")
			if err != nil {
				w.Fatalf("%v", err)
			}
			records := 0
			for _, f := range files {
				data, err := os.ReadFile("/var/log/audit/" + f.Name())
				if err != nil {
					w.Fatalf("%v", err)
				}
				records += bytes.Count(data, []byte("\n"))
			}
			if records != 30 {
				w.Failf("got %d records, want 30", records)
			}
		})
	})
}
