package mysql

import (
	"fmt"
	"io"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/simnet"
)

// Kill starts a process that runs KILL CONNECTION for a client. It may be called in kernel context.
// If the server is full or shutting down, or the client has left, nothing happens.
func Kill(h *dst.Host, client hook.Session) {
	var names []string // the server shows a name if it resolves addresses
	for _, host := range []string{client.Client.Addr().String(), client.ClientHost, client.ClientHost + "." + simnet.Domain} {
		names = append(names, fmt.Sprint(host, ":", client.Client.Port()))
	}
	kill := func(s *Session) error {
		var id string
		s.eachRow = func() {
			if slices.Contains(names, s.Last["Host"]) {
				id = s.Last["Id"]
			}
		}
		// A query of information_schema could need a temporary table on a full disk.
		if err := s.Exec("SHOW PROCESSLIST"); err != nil || id == "" {
			return err
		}
		return s.Exec("KILL CONNECTION " + id)
	}
	server.Go(h, func() {
		_ = server.Dial(server.Endpoint{File: Socket}, func(conn io.ReadWriter) error { return withSession(conn, kill) })
	})
}
