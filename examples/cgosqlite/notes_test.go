//go:build dst

package cgosqlite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// keepsNotes checks that every acknowledged note survives some faults, which start with the load.
func keepsNotes(synchronous string, faults func(w *dst.World, server *dst.Host)) func(*dst.World) {
	return func(w *dst.World) {
		server := w.Host("notes", dst.Executable("./notes", "-synchronous="+synchronous)).WaitTCP(8080)
		client := w.Host("client")
		added := oracle.NewEffects[int](oracle.ExactlyOnce)
		load := client.Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "add", Do: func(ctx context.Context, c dst.Call) error {
			return added.Request(c.ID, func() error { _, err := request(ctx, "POST", fmt.Sprint("/notes/", c.ID)); return err })
		}})
		faults(w, server)
		load.Wait()

		client.Do(func() {
			var stored []int
			w.Eventually("the notes can be listed", time.Minute, func() error {
				ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
				defer cancel()
				body, err := request(ctx, "GET", "/notes")
				if err != nil {
					return err
				}
				return json.Unmarshal(body, &stored)
			})
			if err := added.Compare(stored); err != nil {
				w.Failf("%v", err)
			}
		})
	}
}

func request(ctx context.Context, method, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://notes:8080"+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Status, body)
	}
	return body, err
}

func powerLosses(w *dst.World, server *dst.Host) {
	for range 3 {
		time.Sleep(time.Duration(w.Rand().Int64N(int64(10 * time.Second))))
		server.PowerLoss()
		server.Restart()
	}
}

func TestPowerLoss(t *testing.T) {
	dst.Run(t, keepsNotes("FULL", powerLosses), dst.Seeds(3))
}

// The control shows that the test notices a missing fsync in C.
func TestPowerLossWithoutSync(t *testing.T) {
	dst.Run(t, keepsNotes("OFF", powerLosses), dst.Seeds(10), dst.ExpectFailure("missing effect"))
}

func TestChaos(t *testing.T) {
	dst.Run(t, keepsNotes("FULL", func(w *dst.World, _ *dst.Host) { w.Chaos(dst.Chaos{}).Wait() }), dst.Seeds(3))
}
