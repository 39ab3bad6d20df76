package simmysql

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/migration"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/sched"
)

const (
	root        = "root"
	defaultPort = 3306
	anyHost     = "build"
	certFile    = "/etc/mysql/server.crt"
	keyFile     = "/etc/mysql/server.key"
)

// A config is the checked form of Options.
type config struct {
	mysql.Installation
	settings       settings
	port           uint16
	tls            bool // clients use it
	user, database string
	passwords      map[string]string // by account
	owners         map[string]string // by database
	steps          []migration.Step
	setup          *server.Setup // or nil
	template       string        // see [mysql.Options]
	buildHost      string        // the name of the server that creates the schema
}

// newConfig reads the real machine. It does so in kernel context, where that takes no part in the run.
func newConfig(h *dst.Host, opts Options) (c *config, err error) {
	c = &config{user: cmp.Or(opts.User, root), database: cmp.Or(opts.Database, "test"), buildHost: anyHost}
	c.template = opts.Tool.Template
	if c.setup, err = server.NewSetup(h, opts.Setup, opts.SetupEnv); err != nil {
		return nil, err
	} else if c.setup != nil { // its arguments may have the name
		c.buildHost = h.Name()
	}
	sched.Enter()
	defer sched.Leave()
	if c.Installation, err = mysql.Find(opts.Bin); err != nil {
		return nil, err
	}
	c.LargeLog = opts.Tool.LargeLog
	if err = c.readSettings(opts.Settings); err != nil {
		return nil, err
	}
	if err = c.readAccounts(opts); err != nil {
		return nil, err
	}
	if c.steps, err = migration.Read(opts.Migrations, migration.MySQL); opts.Schema != "" {
		c.steps = append(c.steps, migration.Step{File: "Schema", Script: opts.Schema})
	}
	return c, err
}

func (c *config) readAccounts(opts Options) error {
	c.passwords = map[string]string{root: opts.Password}
	maps.Copy(c.passwords, opts.Roles)
	if password, set := opts.Roles[c.user]; set && opts.Password != "" && password != opts.Password {
		return fmt.Errorf("expected one password for %q, found different ones in Password and Roles", c.user)
	} else if !set {
		c.passwords[c.user] = opts.Password
	}
	for _, name := range []string{"", replicationUser} {
		if _, set := c.passwords[name]; set {
			return fmt.Errorf("expected another name for the account %q, which is reserved", name)
		}
	}
	c.owners = map[string]string{c.database: c.user}
	for _, name := range slices.Sorted(maps.Keys(opts.Databases)) {
		owner := cmp.Or(opts.Databases[name], c.user)
		if _, known := c.passwords[owner]; !known {
			return fmt.Errorf("expected User or an account in Roles as the owner of the database %q, found %q", name, owner)
		}
		c.owners[name] = owner
	}
	return nil
}

// hasCertificate reports whether the server offers TLS, as MySQL does by default.
func (c *config) hasCertificate() bool { return c.tls || !c.MariaDB }

// options returns the server's arguments before the test's settings.
func (c *config) options() []string {
	list := c.BaseOptions()
	if c.hasCertificate() {
		return append(list, "--ssl-cert="+certFile, "--ssl-key="+keyFile, "--ssl-ca="+dst.CAFile)
	}
	return append(list, "--skip-ssl") // from version 11.4 on, each boot would generate an RSA key
}
