//go:build dstsim

package servers

import (
	"bytes"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/route"
)

// schemaErrors are the errors that tell whether a database has the schema that the tests expect, as
// they appear on the wire: in the field C of PostgreSQL's ErrorResponse, and as the number and
// SQLSTATE at the start of MySQL's ERR packet.
var schemaErrors = []struct {
	server customary.Server
	mark   string
	kind   wire.ContactKind
}{
	{customary.Postgres, "\x00C42P01\x00", wire.Undefined},  // undefined_table
	{customary.Postgres, "\x00C42704\x00", wire.Undefined},  // undefined_object
	{customary.Postgres, "\x00C42883\x00", wire.Undefined},  // undefined_function
	{customary.Postgres, "\x00C3F000\x00", wire.Undefined},  // invalid_schema_name
	{customary.Postgres, "\x00C42P07\x00", wire.Duplicate},  // duplicate_table
	{customary.Postgres, "\x00C42710\x00", wire.Duplicate},  // duplicate_object
	{customary.MySQL, "\xff\x7a\x04#42S02", wire.Undefined}, // ER_NO_SUCH_TABLE
	{customary.MySQL, "\xff\x19\x05#42000", wire.Undefined}, // ER_SP_DOES_NOT_EXIST
	{customary.MySQL, "\xff\x1a\x04#42S01", wire.Duplicate}, // ER_TABLE_EXISTS_ERROR
}

// watch returns a route like r that notes the contacts of its connection.
func (in *instance) watch(port uint16, r route.Route) route.Route {
	note := func(kind wire.ContactKind) { in.stage.Contact(wire.Contact{Server: in.Host, Port: port, Kind: kind}) }
	note(wire.Connected)
	screen := r.Screen
	r.Screen = func(data []byte, retry func()) route.Passage {
		if in.understands(data) {
			note(wire.Addressed)
		}
		if screen == nil {
			return route.Open
		}
		return screen(data, retry)
	}
	if in.Kind.SQL() {
		r.Received = func(data []byte) {
			for _, e := range schemaErrors {
				if e.server == in.Kind && bytes.Contains(data, []byte(e.mark)) {
					note(e.kind)
				}
			}
		}
	}
	return r
}

// understands reports whether a client's first message is in the server's protocol.
func (in *instance) understands(data []byte) bool {
	switch in.Kind {
	case customary.Postgres:
		_, ok := dbwire.PostgresLogin(data)
		return ok || dbwire.RequestsEncryption(data)
	case customary.MySQL:
		_, _, ok := dbwire.MySQLLogin(data)
		return ok
	}
	return bytes.HasPrefix(data, []byte("*")) // clients send commands as arrays
}
