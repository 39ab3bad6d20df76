//go:build linux && (amd64 || arm64)

package kernel

import (
	"strings"
	"syscall"
)

// opensCachedZone reports whether c opens a file in which package time looks for the local zone,
// on a disk that needs no time for that.
func (p *Process) opensCachedZone(c *Call) bool {
	if c.Trap != syscall.SYS_OPENAT || !p.m.CachesZone {
		return false
	}
	path, _ := p.pathAt(c.Ptr[1], &p.path) // the call itself reports a bad pointer
	return path == "/etc/localtime" || strings.HasSuffix(path, "/lib/time/zoneinfo.zip")
}
