// Package launch starts what a [service.Description] describes. Its functions are called from the
// body of a test, and end the seed if they fail.
package launch

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/simmysql"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

// Programs returns the main function of a program that the test binary has linked.
type Programs func(service.Program) func() error

// Server declares the host of a located server, and returns when it accepts connections. Its Setup
// gets the customary variables and then env.
func Server(w *dst.World, s service.Server, programs Programs, env []string) *dst.Host {
	var migrations fs.FS
	if s.Migrations != "" {
		migrations = os.DirFS(s.Migrations)
	}
	var setup func() error
	var setupEnv []string
	if s.Setup != nil {
		local := s.Main()
		local.Host = "localhost"
		setup, setupEnv = programs(*s.Setup), append(customary.Variables([]customary.Address{local}), env...)
	}
	switch bin, schema := filepath.Dir(s.Program), readSchema(w, s); s.Kind {
	case customary.Postgres:
		opts := simpostgres.Options{Bin: bin, Settings: s.Settings, User: s.User, Password: s.Password, Database: s.Database,
			Roles: s.Roles, Databases: s.Databases, Migrations: migrations, Schema: schema, Setup: setup, SetupEnv: setupEnv}
		opts.Tool.Template = s.Template
		return simpostgres.Start(w, s.Host, opts).Host
	case customary.MySQL:
		opts := simmysql.Options{Bin: bin, Settings: s.Settings, User: s.User, Password: s.Password, Database: s.Database,
			Roles: s.Roles, Databases: s.Databases, Migrations: migrations, Schema: schema, Setup: setup, SetupEnv: setupEnv}
		opts.Tool = mysql.Options{Template: s.Template, LargeLog: true}
		return simmysql.Start(w, s.Host, opts).Host
	}
	return simredis.Start(w, s.Host, simredis.Options{Program: s.Program, Settings: s.Settings}).Host
}

func readSchema(w *dst.World, s service.Server) string {
	if s.Schema == "" {
		return ""
	}
	var data []byte
	var err error
	if server.Atomically(func() { data, err = os.ReadFile(s.Schema) }); err == nil {
		data, err = text.Normalize(data)
	}
	if err != nil {
		w.Fatalf("cannot read %s, the schema of %s: %v", s.Schema, s.Host, err)
	}
	return string(data)
}

// Prepare gives the service's host its variables, its files and the ways to its servers, whose hosts
// must have been declared. It runs no program there.
func Prepare(w *dst.World, h *dst.Host, d service.Description) {
	h.Env(d.Example.Env...).Env(d.Env...)
	for _, v := range d.Variables {
		h.Env(v.Name + "=" + v.Value)
	}
	for _, s := range d.Servers {
		for _, f := range s.Forwards {
			h.Forward(f.From, f.To)
		}
	}
	for _, alias := range d.Aliases {
		w.Net().DNS().Add(service.AliasRecord(alias))
	}
	for _, dir := range d.Dirs {
		if err := h.Disk().MkdirAll(dir); err != nil {
			w.Fatalf("%v", err)
		}
	}
	for _, file := range d.Empty {
		if err := h.Disk().WriteFile(file, nil); err != nil {
			w.Fatalf("%v", err)
		}
	}
	for _, c := range d.Copies {
		if c.IsDir {
			h.CopyDir(c.From, c.To)
		} else {
			h.CopyFile(c.From, c.To)
		}
	}
}
