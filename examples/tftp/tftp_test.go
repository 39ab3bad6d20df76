//go:build dst

package tftp_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pin/tftp/v3"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/durable"
	"github.com/dstkit/dst/oracle"
)

// byRename gives each transfer a file of its own.
func byRename(name string, from io.WriterTo) error {
	f, err := os.CreateTemp("/tmp", "")
	if err != nil {
		return err
	}
	_, err = from.WriteTo(f)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return errors.Join(os.Rename(f.Name(), "/srv/"+name), durable.Sync("/srv"))
}

// inPlace removes its file after an error, even if another transfer has completed it.
func inPlace(name string, from io.WriterTo) error {
	var data bytes.Buffer
	if _, err := from.WriteTo(&data); err != nil {
		return errors.Join(err, os.Remove("/srv/"+name))
	}
	return byRename(name, &data)
}

func content(name string) string { return strings.Repeat(name+"\n", 1000) }

func transfers(write func(string, io.WriterTo) error, checks dst.Checks) func(*dst.World) {
	return func(w *dst.World) {
		server := w.Host("server", func() error {
			return errors.Join(os.MkdirAll("/srv", 0o755), tftp.NewServer(nil, write).ListenAndServe(":69"))
		}).WaitUDP(69)
		stored := oracle.NewEffects[string](oracle.ExactlyOnce)
		put := func(_ context.Context, call dst.Call) error {
			name := fmt.Sprint("file", call.ID)
			return stored.Request(name, func() error {
				c, err := tftp.NewClient("server:69")
				if err != nil {
					return err
				}
				to, err := c.Send(name, "octet")
				if err == nil {
					_, err = to.ReadFrom(strings.NewReader(content(name)))
				}
				return err
			})
		}
		clients := w.Host("client").Clients(dst.Workload{Interval: time.Second, Checks: checks}, dst.Op{Name: "put", Do: put})
		w.Chaos(dst.Chaos{})
		clients.Wait()
		time.Sleep(time.Minute) // a duplicate transfer fails this late

		var names []string
		server.Do(func() {
			files, _ := os.ReadDir("/srv") // Compare reports what is missing
			for _, f := range files {
				if data, err := os.ReadFile("/srv/" + f.Name()); string(data) != content(f.Name()) {
					w.Fatalf("damaged file: %s has %d bytes, error %v", f.Name(), len(data), err)
				}
				names = append(names, f.Name())
			}
		})
		if err := stored.Compare(names); err != nil {
			w.Failf("%v", err)
		}
	}
}

// The client takes no context, and leaks: see TestLeak.
const checks = dst.AllChecks &^ (dst.Deadlines | dst.NoLeaks)

func TestTransfers(t *testing.T) { dst.Run(t, transfers(byRename, checks)) }

func TestInPlace(t *testing.T) {
	dst.Run(t, transfers(inPlace, checks), dst.Seeds(100), dst.ExpectFailure("missing effect"))
}

func TestLeak(t *testing.T) {
	dst.Run(t, transfers(byRename, checks|dst.NoLeaks), dst.Seeds(100), dst.ExpectFailure(`socket leak: .* host client .* opened in tftp\.Client\.Send`))
}
