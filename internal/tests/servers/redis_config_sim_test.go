//go:build dst

package servers_test

import (
	"bufio"
	"io"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
)

// Redis takes a failed read for the end of its configuration. It would then refuse other hosts.
func TestRedisKeepsItsSettingsOnAFailingDisk(t *testing.T) {
	sibling(t, "redis-server", "")
	dst.Run(t, func(w *dst.World) {
		cache := simredis.Start(w, "cache", simredis.Options{})
		faults := w.Chaos(dst.Chaos{Kinds: dst.FailingDisks, Until: time.Second})
		cache.Restart()
		faults.Wait()
		cache.WaitReady()
		w.Host("client").Do(func() {
			if reply, err := pingCache(); reply != "+PONG\r\n" {
				w.Failf("got the reply %q, %v", reply, err)
			}
		})
	}, dst.Seeds(10))
}

func pingCache() (string, error) {
	conn, err := new(net.Dialer).Dial("tcp", "cache:6379")
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }() // the reply is all that matters
	if _, err := io.WriteString(conn, "PING\r\n"); err != nil {
		return "", err
	}
	return bufio.NewReader(conn).ReadString('\n')
}
