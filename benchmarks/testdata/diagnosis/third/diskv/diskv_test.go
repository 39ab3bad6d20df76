//go:build dst

package diskv_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"github.com/dstkit/dst"
	"github.com/peterbourgon/diskv/v3"
)

var control = os.Getenv("CONTROL") != ""

type profile struct {
	Name     string
	Revision int
}

func TestProfiles(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		store := dst.Embed(w.Host("app"), func() (*diskv.Diskv, error) {
			opts := diskv.Options{BasePath: "/var/lib/profiles"}
			if control {
				opts.TempDir = "/var/lib/staging"
			}
			return diskv.New(opts), nil
		}, nil)
		key := func() string { return fmt.Sprint("user", w.Rand().IntN(8)) }
		save := func(_ context.Context, c dst.Call) error {
			name := key()
			data, _ := json.Marshal(profile{name, c.ID})
			return store.Do(func(d *diskv.Diskv) error { return d.WriteStream(name, bytes.NewReader(data), true) })
		}
		load := func(context.Context, dst.Call) error {
			name := key()
			return store.Do(func(d *diskv.Diskv) error {
				data, err := d.Read(name)
				if err != nil {
					return err
				}
				if err := json.Unmarshal(data, new(profile)); err != nil {
					w.Failf("the profile of %s is damaged: %v", name, err)
				}
				return nil
			})
		}
		clients := w.Host("users").Clients(dst.Workload{Clients: 1, Checks: dst.Returns | dst.Recovers},
			dst.Op{Name: "save", Do: save}, dst.Op{Name: "load", Do: load})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
