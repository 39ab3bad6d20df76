package simmysql

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/migration"
	"github.com/dstkit/dst/internal/server/mysql"
)

// laterSettings would keep the schema from being created, or change it meanwhile.
var laterSettings = []string{
	"read-only", "super-read-only", "transaction-read-only", "autocommit", "grant-tables", "event-scheduler", "init-file",
	"rpl-semi-sync-master-enabled", "rpl-semi-sync-source-enabled",
}

// install gives a host the data directory with the accounts and the schema.
func (c *config) install(h *dst.Host) {
	key := fmt.Sprintf("%q %t %q %t %q %q %q %q %q %#v", c.Program, c.LargeLog, c.settings.options(), c.tls, c.user, c.database, c.passwords, c.owners, c.template, c.steps)
	if c.setup != nil {
		key += c.setup.Key
	}
	server.CacheDir(h, DataDir, key, c.buildHost, c.prepare)
}

// prepare creates the accounts and the schema, on a temporary server with the test's settings.
func (c *config) prepare(w *dst.World, h *dst.Host) {
	c.InstallEmpty(h, c.settings.only(mysql.InitialSettings...).options())
	temporary := *c
	temporary.settings = c.settings.without(laterSettings...)
	s := &Server{Host: h, w: w, config: &temporary}
	s.boot()
	if warning := ignoredSetting(h); warning != "" {
		w.Fatalf("expected ON or OFF in a setting: %s", warning)
	}
	s.createAccounts()
	s.migrate()
	if c.setup != nil {
		c.setup.Run(w, h, c.port, customary.MySQL.Port(), "DATABASE_DSN="+s.DSN(), "DATABASE_URL="+s.URL(), "MYSQL_HOST="+h.Name(), fmt.Sprint("MYSQL_TCP_PORT=", c.port),
			"MYSQL_USER="+c.user, "MYSQL_PWD="+c.passwords[c.user], "MYSQL_DATABASE="+c.database)
	}
	if c.template != "" {
		c.Dump(h, c.database, c.template)
	}
	if !c.MariaDB && len(c.settings.only("event-scheduler")) == 0 {
		s.enableEvents()
	}
	// The binary log starts with the cached directory, so that the directory can start a replica.
	if c.logsFromStart() {
		if s.do(func(c *mysql.Session) error { return c.Exec("RESET MASTER") }) != nil {
			s.must("resetting the binary log", "RESET BINARY LOGS AND GTIDS") // MySQL 8.4 and later
		}
	}
	s.shutDown()
	_ = h.Disk().Remove(uuidFile) // MariaDB has none
}

// enableEvents restores MySQL's default for a schema that has scheduled events.
func (s *Server) enableEvents() {
	s.check(s.do(func(c *mysql.Session) error {
		if err := c.Exec("SELECT 1 FROM information_schema.events LIMIT 1"); err != nil || c.Last == nil {
			return err
		}
		return c.Exec("SET PERSIST_ONLY event_scheduler = ON")
	}))
}

// must runs statements, or ends the seed. They are not in the error, since they may hold passwords.
func (s *Server) must(purpose string, queries ...string) {
	err := s.do(func(c *mysql.Session) error {
		return c.Exec(append([]string{"SET NAMES utf8mb4, sql_mode = 'NO_BACKSLASH_ESCAPES'"}, queries...)...)
	})
	if err != nil {
		s.w.Fatalf("%s: %v", purpose, err)
	}
}

func account(name string) string { return mysql.Literal(name) + "@'%'" }

func (s *Server) createAccounts() {
	create := func(name, password string, grants ...string) {
		s.must(fmt.Sprintf("creating the account %q", name),
			append([]string{"CREATE USER " + account(name) + " IDENTIFIED BY " + mysql.Literal(password)}, grants...)...)
	}
	create(root, s.config.passwords[root], "GRANT ALL ON *.* TO "+account(root)+" WITH GRANT OPTION")
	create(replicationUser, replicationPassword, "GRANT REPLICATION SLAVE ON *.* TO "+account(replicationUser))
	for _, name := range slices.Sorted(maps.Keys(s.config.passwords)) {
		if name != root {
			create(name, s.config.passwords[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.config.owners)) {
		queries := []string{"CREATE DATABASE IF NOT EXISTS " + mysql.Identifier(name)}
		if owner := s.config.owners[name]; owner != root {
			pattern := strings.NewReplacer(`\`, `\\`, "_", `\_`, "%", `\%`).Replace(name)
			queries = append(queries, "GRANT ALL ON "+mysql.Identifier(pattern)+".* TO "+account(owner))
		}
		s.must(fmt.Sprintf("creating the database %q", name), queries...)
	}
}

// migrate applies the steps. Their queries share one session.
func (s *Server) migrate() {
	err := s.do(func(c *mysql.Session) error {
		// MySQL's default collation for clients is not the one that the login asks for.
		if err := c.Exec("SET NAMES utf8mb4", "USE "+mysql.Identifier(s.config.database)); err != nil {
			return err
		}
		for _, step := range s.config.steps {
			if err := s.apply(c, step); err != nil {
				if strings.Contains(err.Error(), "Unknown collation: 'utf8mb4_0900_") {
					err = fmt.Errorf("%w; MariaDB 10 lacks the collations of MySQL 8, so install that (docs/databases.md)", err)
				}
				return fmt.Errorf("%s failed: %w", step.File, err)
			}
		}
		return nil
	})
	if err != nil {
		s.w.Fatalf("%v", err)
	}
}

// apply runs on the server's host. It always commits, as a tool does when it records the version.
func (s *Server) apply(c *mysql.Session, step migration.Step) error {
	if step.Script != "" {
		return s.runScript(step)
	}
	if step.Transaction {
		if err := c.Exec("BEGIN"); err != nil {
			return err
		}
	}
	for _, q := range step.Queries {
		if err := c.Exec(q.Text); err != nil {
			return fmt.Errorf("in the request that starts at line %d: %w", q.Line, err)
		}
	}
	return c.Exec("COMMIT")
}

// runScript runs a step with the command-line client.
func (s *Server) runScript(step migration.Step) error {
	const file = "/tmp/script.sql"
	if err := s.Disk().WriteFile(file, []byte(step.Script)); err != nil {
		return err
	}
	defer server.Watch(s.w, s.Host, step.File)()
	err := server.Run(s.Host, dst.Command("/bin/sh", "-c", `exec "$@" <`+file+` >/dev/null`, "sh", s.config.Client, "--no-defaults",
		"--socket="+socket, "--user="+root, "--default-character-set=utf8mb4", "--comments", "--database="+s.config.database))
	if err == nil {
		return nil
	}
	for _, line := range slices.Backward(s.Output()) {
		if strings.HasPrefix(line.Text, "ERROR") {
			return errors.New(line.Text)
		}
	}
	return err
}

// shutDown stops the server, and waits longer than Host.Stop does.
func (s *Server) shutDown() {
	s.Signal(syscall.SIGTERM)
	if !server.Await(s.w, 100*time.Millisecond, func() bool { return !s.Running() }) {
		s.check(fmt.Errorf("not stopped after %v: %s", server.Timeout, mysql.LastProblem(s.Host)))
	}
}
