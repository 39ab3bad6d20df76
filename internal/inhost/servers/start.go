//go:build dstsim

package servers

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/simmysql"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

const socketDir = "/tmp"

// socketFile returns the path of the server's socket on its own host.
func (in *instance) socketFile() string {
	switch in.Address.Server {
	case customary.Postgres:
		return fmt.Sprint(socketDir, "/.s.PGSQL.", in.Port)
	case customary.MySQL:
		return mysql.Socket
	}
	return socketDir + "/redis.sock"
}

// start boots the server, unless an earlier chore has, and waits until it is ready.
func (in *instance) start() {
	var h *dst.Host
	if server.Atomically(func() { h = in.host }); h != nil {
		return
	}
	w, settings := in.stage.World, map[string]string{"port": fmt.Sprint(in.Port)}
	switch in.Address.Server {
	case customary.Postgres:
		settings["unix_socket_directories"] = socketDir
		maps.Copy(settings, in.Options)
		c := in.contents()
		opts := simpostgres.Options{Bin: filepath.Dir(in.Program), Settings: settings, Database: in.Database,
			User: in.User, Password: in.password(), Migrations: c.migrations, Schema: c.schema, Setup: c.setup, SetupEnv: c.env}
		if in.hasSchema() && !in.Strict.Database {
			hook.Of(&opts).Template = template
		}
		h = simpostgres.Start(w, in.Name, opts).Host
	case customary.MySQL:
		maps.Copy(settings, in.Options)
		c := in.contents()
		opts := simmysql.Options{Bin: filepath.Dir(in.Program), Settings: settings, Database: in.Database,
			User: in.User, Password: in.password(), Migrations: c.migrations, Schema: c.schema, Setup: c.setup, SetupEnv: c.env}
		if in.User != mysqlRoot {
			opts.Roles = map[string]string{mysqlRoot: ""}
		}
		h = simmysql.Start(w, in.Name, opts).Host
	default:
		if settings["unixsocket"] = in.socketFile(); in.Password != "" {
			settings["requirepass"] = customary.RedisWord(in.Password)
		}
		maps.Copy(settings, in.Options)
		h = simredis.Start(w, in.Name, simredis.Options{Program: in.Program, Settings: settings}).Host
	}
	server.Atomically(func() {
		in.host, in.databases = h, []string{in.Database}
		if in.Address.Server == customary.Postgres {
			in.roles, in.databases = []string{in.User}, append(in.databases, "postgres", "template1")
		}
	})
}

// password returns the password that the server checks, or "".
func (in *instance) password() string {
	if in.Strict.Password {
		return in.Password
	}
	return ""
}

func (in *instance) hasSchema() bool {
	return in.Schema != "" || in.Migrations != "" || in.Setup != nil
}

// contents are what the user has given to fill the database.
type contents struct {
	migrations fs.FS
	schema     string
	setup      func() error
	env        []string // of setup
}

func (in *instance) contents() (c contents) {
	if in.Migrations != "" {
		c.migrations = os.DirFS(in.Migrations)
	}
	if in.Schema != "" {
		var data []byte
		var err error
		if server.Atomically(func() { data, err = os.ReadFile(in.Schema) }); err == nil {
			data, err = text.Normalize(data)
		}
		if c.schema = string(data); err != nil {
			in.stage.World.Fatalf("cannot read the schema of %s: %v", in.Name, err)
		}
	}
	if in.Setup != nil {
		c.setup = stage.Program(in.Setup.LinkedName(), in.Setup.Args...)
		a := in.Address
		a.Password = in.password()
		c.env = slices.Concat(customary.Variables([]customary.Address{a}), in.stage.Request.Env)
	}
	return c
}
