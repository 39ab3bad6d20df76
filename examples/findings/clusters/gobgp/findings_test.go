//go:build dst

package gobgp_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/osrg/gobgp/v4/api"
)

const (
	first       = "192.0.2.0/24"
	second      = "198.51.100.0/24"
	established = api.PeerState_SESSION_STATE_ESTABLISHED
)

// In the chain a-b-c, b deletes its neighbor a just after it has read an UPDATE from a.
func TestDeletedPeer(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		a, b, c := newRouter(w, "a", 65001), newRouter(w, "b", 65002), newRouter(w, "c", 65003)
		a.start(b)
		b.start(a, c)
		c.start(b)
		awaitSession(w, a, b)
		awaitSession(w, b, c)

		// This line passes the message to handleFSMMessage, which starts by taking the server's lock.
		deletion := w.At(b.BeforeLine("fsm.go:recvMessageloop+93")).Do(func() {
			request := &api.DeletePeerRequest{Address: a.Addr().String()}
			b.call(func() error { return b.server.DeletePeer(context.Background(), request) })
		})
		a.announce(first)
		deletion.Wait()
		a.Crash()
		time.Sleep(time.Hour)
		atB, atC := b.routes(), c.routes()
		if len(atB) > 0 || len(atC) > 0 {
			return fmt.Errorf("an hour after b deleted a, b has the routes %q and c has %q", atB, atC)
		}
		return nil
	})
}

// The clock of b is an hour fast when the session comes up, and is then corrected.
func TestClockStep(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		a, b := newRouter(w, "a", 65001), newRouter(w, "b", 65002)
		b.Clock().Step(time.Hour)
		a.start(b)
		b.start(a)
		awaitSession(w, a, b)
		a.announce(first)
		time.Sleep(time.Minute)
		if got := b.routes(); !slices.Equal(got, []string{first}) {
			w.Fatalf("before the step, b has the routes %q", got)
		}

		b.Clock().Step(-time.Hour)
		a.withdraw(first)
		a.announce(second)
		time.Sleep(2 * time.Hour)
		if got := b.routes(); !slices.Equal(got, []string{second}) {
			return fmt.Errorf("a announces only %q, but b has %q; the session is %v", second, got, b.state(a))
		}
		return nil
	})
}

// Router b loses power after it has sent its OPEN, and before it sends its first KEEPALIVE.
func TestOpenConfirm(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		a, b := newRouter(w, "a", 65001), newRouter(w, "b", 65002)
		// During the stall, b's kernel acknowledges a's KEEPALIVE, so a has nothing to retransmit.
		loss := w.At(b.BeforeLine("fsm.go:opensent+*")).Stall(time.Second).PowerLoss().For(time.Second)
		b.start(a)
		time.Sleep(10 * time.Second) // b's first attempt to connect fails, so b is the one that accepts
		a.start(b)
		loss.Wait()
		time.Sleep(time.Hour)
		if state := a.state(b); state != established {
			return fmt.Errorf("an hour after b restarted, a's session is %v", state)
		}
		return nil
	})
}

// awaitSession waits until both routers have established their session.
func awaitSession(w *dst.World, a, b *router) {
	for range 60 {
		time.Sleep(10 * time.Second)
		if a.state(b) == established && b.state(a) == established {
			return
		}
	}
	w.Fatalf("no session between %s and %s", a.Name(), b.Name())
}
