//go:build dst

package nats_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// A server truncates its intact Raft log after one failed read, and then elects a stale leader.
func TestReplayError(t *testing.T) {
	const orders = 10
	finding.Shows(t, 20, func(w *dst.World) error {
		s := start(w, "always")
		a, b, c := s.Nodes()[0], s.Nodes()[1], s.Nodes()[2]
		s.mustPublish(a, "first", nil)
		time.Sleep(5 * time.Second)
		b.Stop() // takes a snapshot, as a running server does every two to three minutes
		b.Restart()
		time.Sleep(10 * time.Second)

		c.Crash()
		for i := range orders {
			s.mustPublish(a, fmt.Sprint("order", i), nil)
		}
		a.Crash()
		b.Crash()

		// The replay of the log follows the loading of the snapshot.
		loaded := w.At(b.BeforeFile(dst.FileRead, "S-R3F-*/snapshots/*")).Do(func() {})
		failure := loaded.Then(b.BeforeFile(dst.FileRead, "S-R3F-*/msgs/*.blk")).Fail(syscall.EIO)
		b.Restart()
		c.Restart()
		failure.Wait()
		time.Sleep(30 * time.Second)
		a.Restart()
		time.Sleep(30 * time.Second)

		s.mustPublish(c, "last", nil)
		if found := s.count(c); found != orders+2 {
			return fmt.Errorf("the stream has %d of %d acknowledged messages", found, orders+2)
		}
		return nil
	})
}

// After a power loss, each replica has a snapshot that is ahead of its messages.
func TestSnapshotAhead(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		s := start(w, "2m") // the default
		a := s.Nodes()[0]
		s.mustPublish(a, "first", nil)
		time.Sleep(130 * time.Second) // until the stream itself has been synced

		// Each replica takes a snapshot when its log reaches 8 MiB, after compression.
		data := make([]byte, 512<<10)
		rand.Read(data)
		for i := range 18 {
			s.mustPublish(a, fmt.Sprint("order", i), data)
		}
		time.Sleep(time.Second)
		for _, n := range s.Nodes() {
			n.PowerLoss()
		}
		for _, n := range s.Nodes() {
			n.Restart()
		}

		// The loss of recent messages is documented, so only a new one is required.
		var err error
		for range 10 {
			time.Sleep(30 * time.Second)
			err = s.publish(a, "last", nil)
			if err == nil {
				return nil
			}
		}
		for _, n := range s.Nodes() {
			if !slices.ContainsFunc(n.Output(), awaitsLeader) {
				return fmt.Errorf("the stream accepts no message after five minutes, though %s is not catching up: %w", n.Name(), err)
			}
		}
		return fmt.Errorf("all replicas still wait for a leader after five minutes: %w", err)
	})
}

func awaitsLeader(line dst.Line) bool {
	return strings.Contains(line.Text, "catchup aborted, no leader")
}
