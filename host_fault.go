package dst

import (
	"time"

	"github.com/dstkit/dst/simnet"
)

// timeouts returns the time left on the timeouts that a request of the host may be waiting under.
func (h *Host) timeouts() []time.Duration { return nil }

// endsSessions reports whether the host is a ready-made server that can end a client's session.
func (h *Host) endsSessions() bool { return false }

// endSession makes the host's server end the session of c, as an operator would.
func (h *Host) endSession(c *simnet.Connection) {}

// move gives the host, which is down, new addresses.
func (h *Host) move() {}
