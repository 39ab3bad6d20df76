package mysql

import (
	"fmt"
	"io"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/simnet"
)

// Kill starts a process that runs KILL CONNECTION for a client. It may be called in kernel context.
// If the server is full or shutting down, or the client has left, nothing happens.
func Kill(h *dst.Host, client descriptor.Session) {
	var names []string // the server shows a name if it resolves addresses
	for _, host := range []string{client.Client.Addr().String(), client.ClientHost, client.ClientHost + "." + simnet.Domain} {
		names = append(names, fmt.Sprint(host, ":", client.Client.Port()))
	}
	kill := func(s *Session) error {
		var id string
		find := func(_ int, row []byte) {
			if cells := dbwire.MySQLRow(row); slices.Contains(names, cells[2].Text) { // Id, User, Host
				id = cells[0].Text
			}
		}
		// A query of information_schema could need a temporary table on a full disk.
		if err := s.Rows("SHOW PROCESSLIST", find); err != nil || id == "" {
			return err
		}
		return s.Exec("KILL CONNECTION " + id)
	}
	server.Go(h, func() {
		_ = server.Dial(server.Endpoint{File: Socket}, func(conn io.ReadWriter) error { return withSession(conn, kill) })
	})
}
