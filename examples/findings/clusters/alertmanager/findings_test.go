//go:build dst

package alertmanager_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/simfs"
	"github.com/prometheus/alertmanager/silence"
	"github.com/prometheus/client_golang/prometheus"
)

// A node learns that a silence was extended only after its own copy has ended.
func TestLateExtension(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		spec := settings{maintenance: 15 * time.Minute}.spec()
		spec.Sizes = []int{2}
		c := cluster.New(w, spec)
		a := c.Nodes()[0]
		b := c.Nodes()[1]
		var active, muted bool
		observe := func(ctx context.Context, n *node) error {
			s, err := n.pick(ctx, operator)
			active = s != nil
			muted = n.mutes(ctx, "Disk")
			return err
		}

		must(w, c.Do(a, func(ctx context.Context, n *node) error {
			return n.silences.Set(ctx, newSilence(operator, "Disk", time.Minute))
		}))
		time.Sleep(55 * time.Second)
		w.Net().Partition([]string{"a"}, []string{"b"})
		must(w, c.Do(a, extend))
		time.Sleep(10 * time.Second)
		must(w, c.Do(b, observe))
		w.Net().Heal()
		time.Sleep(3 * time.Minute)

		must(w, c.Do(b, observe))
		if !active {
			w.Fatalf("the extension has not reached b")
		}
		if !muted {
			return errors.New("b lists the silence as active, but does not mute its alert")
		}
		return nil
	})
}

// The disk has room for only a part of the next snapshot.
func TestFullDisk(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		const count = 100
		spec := settings{maintenance: 10 * time.Second}.spec()
		spec.Sizes = []int{1}
		c := cluster.New(w, spec)
		a := c.Nodes()[0]
		for range count {
			must(w, c.Do(a, create))
		}
		time.Sleep(15 * time.Second) // the first snapshot has all silences

		usage := a.Disk().Usage()
		a.Disk().SetSize((usage.Blocks-usage.Free+1)*simfs.PageSize, 0)
		time.Sleep(10 * time.Second) // the second one fails
		a.Disk().SetSize(0, 0)

		return c.Do(a, func(ctx context.Context, _ *node) error {
			loaded, err := silence.New(silence.Options{SnapshotFile: snapshotFile, Metrics: prometheus.NewRegistry()})
			if err != nil {
				return fmt.Errorf("the next start would fail: %w", err)
			}
			list, _, err := loaded.Query(ctx)
			must(w, err)
			if len(list) != count {
				return fmt.Errorf("the snapshot has %d of %d silences", len(list), count)
			}
			return nil
		})
	})
}

func must(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}
