package simnet

import "time"

// broken reports whether t has a [Connection] that can carry no more data from the peer.
func (t *TCP) broken() bool {
	c := t.conn
	return c != nil && t.state != synSent && (t.PeerClosed() || c.verdict != Pass || !c.usedBy(c.client) || !c.usedBy(c.server))
}

// breaker returns the rule of the fault that has hit c, which may be nil, or "". It also reports
// which ends have not noticed that the fault discards their segments.
func (c *Connection) breaker() (rule string, client, server bool) {
	if c == nil {
		return "", false, false
	}
	return c.rule, c.verdict != Pass && c.usedBy(c.client), c.verdict != Pass && c.usedBy(c.server)
}

// retrying reports whether TCP itself keeps a program waiting: it is backing off, or has yet to give
// up on a peer that cannot respond. A timer that is further away than horizon does not count.
func (n *Network) retrying(horizon time.Duration) bool {
	due := func(at int64) bool { return at != 0 && at < n.w.Now()+int64(horizon) }
	for _, s := range n.stacks {
		for t := s.sockets.first; t != nil; t = t.nextSock {
			if t.dead() || t.PeerClosed() || t.conn == nil {
				continue
			}
			if t.retries > 0 && due(t.rtoAt) || t.broken() && (due(t.rtoAt) || due(t.probeAt) || due(t.keepAt)) {
				return true
			}
		}
	}
	return false
}
