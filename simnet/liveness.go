package simnet

import "time"

// Broken reports whether t has a [Connection] that can carry no more data from the peer.
func (t *TCP) Broken() bool {
	c := t.conn
	return c != nil && t.state != synSent && (t.PeerClosed() || c.verdict != Pass || !c.usedBy(c.client) || !c.usedBy(c.server))
}

// Breaker returns the rule of the fault that has hit c, which may be nil, or "". It also reports
// which ends have not noticed that the fault discards their segments.
func (c *Connection) Breaker() (rule string, client, server bool) {
	if c == nil {
		return "", false, false
	}
	return c.rule, c.verdict != Pass && c.usedBy(c.client), c.verdict != Pass && c.usedBy(c.server)
}

// Retrying reports whether TCP itself keeps a program waiting: it is backing off, or has yet to give
// up on a peer that cannot respond. A timer that is further away than horizon does not count.
func (n *Network) Retrying(horizon time.Duration) bool { return len(n.retriers(horizon)) > 0 }

func (n *Network) retriers(horizon time.Duration) (list []*TCP) {
	due := func(at int64) bool { return at != 0 && at < n.w.Now()+int64(horizon) }
	for _, s := range n.stacks {
		for t := s.sockets.first; t != nil; t = t.nextSock {
			if t.dead() || t.PeerClosed() || t.conn == nil {
				continue
			}
			if t.retries > 0 && due(t.rtoAt) || t.Broken() && (due(t.rtoAt) || due(t.probeAt) || due(t.keepAt)) {
				list = append(list, t)
			}
		}
	}
	return list
}

// GiveUp times out the sockets that retry into a black hole now, as a lower tcp_retries2 would.
func (n *Network) GiveUp(horizon time.Duration) {
	for _, t := range n.retriers(horizon) {
		if t.Broken() && t.conn.verdict != Pass {
			t.done(t.timedOut())
		}
	}
}
