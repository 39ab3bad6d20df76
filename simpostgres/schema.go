package simpostgres

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/migration"
	"github.com/dstkit/dst/internal/server/postgres"
)

// schemaFile names the step of Options.Schema.
const schemaFile = "Schema"

// A schema is everything that a cached data directory depends on.
type schema struct {
	catalog
	settings settings // of the temporary server
	steps    []migration.Step
	setup    *server.Setup // or nil
	template string        // see [postgres.Options]
}

// empty reports whether the schema is that of initdb.
func (sc *schema) empty() bool {
	return len(sc.steps) == 0 && sc.setup == nil && sc.user == initial && len(sc.statements()) == 0
}

func (sc *schema) key() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%q %q %q %q\n", sc.user, sc.database, sc.statements(), sc.settings)
	for _, step := range sc.steps {
		fmt.Fprintf(&b, "%q %t %t %d %s\n", step.File, step.Transaction, step.MayAutocommit, len(step.Script), step.Script)
		for _, q := range step.Queries {
			fmt.Fprintf(&b, "%d %s\n", len(q.Text), q.Text)
		}
	}
	if sc.setup != nil {
		b.WriteString(sc.setup.Key)
	}
	return b.String() + sc.template
}

// createSchema builds the cached directory on a temporary server, which trusts all clients.
func (c *cluster) createSchema(w *dst.World, h *dst.Host) {
	temporary := *c
	temporary.settings = c.schema.settings
	temporary.port, _ = temporary.settings.port() // newCluster has checked it
	s := &Server{h, w, &temporary}
	c.installEmpty(h)
	s.write("pg_hba.conf", catalog{}.hba())
	conf, _ := h.Disk().ReadFile(DataDir + "/postgresql.conf") // boot reports an error
	s.boot()

	err := s.createCatalog()
	if err == nil {
		err = s.migrate()
	}
	if err != nil {
		w.Fatalf("%v", err)
	}
	if c.setup != nil {
		c.setup.Run(w, h, c.port, customary.Postgres.Port(), s.environment()...)
	}
	if c.template != "" {
		if err := s.copySchema(); err != nil {
			w.Fatalf("cannot copy the database: %v", err)
		}
	}
	// A backend that finds the catalog cache file missing writes it, which would happen in every seed.
	for _, name := range slices.Sorted(maps.Keys(c.owners)) {
		_ = s.execute(c.user, name) // the schema may have dropped it
	}
	h.Signal(syscall.SIGINT) // unlike Stop, it has no deadline
	s.await("stopped", func() bool { return !h.Running() })
	s.write("postgresql.conf", string(conf))
}

// copySchema copies the database with the schema to the template, and to the database "postgres"
// unless the schema has put something there. Template1 stays empty, so that a client can still
// create and migrate a database of its own.
func (s *Server) copySchema() error {
	const firstUserOID = "16384"
	c, objects := s.cluster, ""
	err := s.session(c.user, initial, func(session postgres.Session) (err error) {
		objects, err = session.Query("SELECT count(*) FROM pg_depend WHERE objid >= " + firstUserOID)
		return err
	})
	if err != nil {
		return err
	}
	err = s.session(c.user, "template1", func(session postgres.Session) error {
		if err := session.CopyDatabase(c.database, c.template, c.user); err != nil {
			return err
		}
		_, err := session.Query("ALTER DATABASE " + postgres.Identifier(c.template) + " IS_TEMPLATE true")
		if err != nil || c.database == initial || objects != "0" {
			return err
		}
		if _, err := session.Query("DROP DATABASE " + initial); err != nil {
			return err
		}
		return session.CopyDatabase(c.template, initial, c.user)
	})
	if err != nil {
		return err
	}
	return s.execute(c.user, initial) // for its catalog cache file
}

// environment returns the variables with which a client finds the server.
func (s *Server) environment() []string {
	c := s.cluster
	vars := []string{
		"DATABASE_URL=" + s.URL(), "PGHOST=" + s.Name(), fmt.Sprint("PGPORT=", c.port), "PGUSER=" + c.user,
		"PGPASSWORD=" + c.passwords[c.user], "PGDATABASE=" + c.database, "PGSSLMODE=" + c.sslMode(),
	}
	if c.settings.on("ssl") { // libpq does not use the system's roots by default
		vars = append(vars, "PGSSLROOTCERT=/etc/ssl/certs/ca-certificates.crt")
	}
	return vars
}

// session calls f with a new session on the server's host.
func (s *Server) session(user, database string, f func(postgres.Session) error) error {
	return postgres.Connect(s.Host, server.Endpoint{Port: s.cluster.port}, user, database, f)
}

// execute runs statements in a new session.
func (s *Server) execute(user, database string, statements ...string) error {
	return s.session(user, database, func(c postgres.Session) error {
		for _, sql := range statements {
			if _, err := c.Query(sql); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *Server) createCatalog() (err error) {
	c := s.cluster.catalog
	sql := c.statements()
	if c.user != initial { // a role cannot rename itself
		const helper = "dst: renames the superuser"
		if err = s.execute(initial, initial, "CREATE ROLE "+postgres.Identifier(helper)+" SUPERUSER LOGIN"); err == nil {
			err = s.execute(helper, initial, "ALTER ROLE "+initial+" RENAME TO "+postgres.Identifier(c.user))
		}
		sql = slices.Insert(sql, 0, "DROP ROLE "+postgres.Identifier(helper))
	}
	if err == nil && len(sql) > 0 {
		err = s.execute(c.user, initial, sql...)
	}
	if err != nil {
		return fmt.Errorf("cannot create the roles and databases: %w", err)
	}
	return nil
}

// migrate applies Migrations and Schema. No other session is open while a script runs, since that
// would keep the script from copying or renaming the database.
func (s *Server) migrate() (err error) {
	for steps := s.cluster.steps; len(steps) > 0; {
		if steps[0].Script == "" {
			err = s.session(s.cluster.user, s.cluster.database, func(c postgres.Session) error {
				for ; len(steps) > 0 && steps[0].Script == ""; steps = steps[1:] {
					if err := apply(c, steps[0]); err != nil {
						return err
					}
				}
				return nil
			})
		} else if err = s.runScript(steps[0]); err == nil {
			steps = steps[1:]
		}
		if err != nil && steps[0].File == schemaFile {
			return fmt.Errorf("%s failed: %w", schemaFile, err)
		} else if err != nil {
			return fmt.Errorf("%s failed: %w; if the file needs its migration tool, use Options.Setup, or setup= in a hunt", steps[0].File, err)
		}
	}
	return nil
}

// apply sends the queries of a step. It always commits, as a tool does when it records the version.
func apply(c postgres.Session, step migration.Step) error {
	queries := append(slices.Clip(step.Queries), migration.Query{Text: "COMMIT"})
	if step.Transaction {
		queries = slices.Insert(queries, 0, migration.Query{Text: "BEGIN"})
	}
	for _, q := range queries {
		_, err := c.Query(q.Text)
		if e, ok := errors.AsType[*postgres.Error](err); ok && e.Position > 0 {
			text := []rune(q.Text)
			return fmt.Errorf("%s:%d: %w", step.File, q.Line+strings.Count(string(text[:min(e.Position-1, len(text))]), "\n"), err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// runScript runs a step with psql.
func (s *Server) runScript(step migration.Step) error {
	file := "/tmp/" + step.File
	if err := s.Disk().WriteFile(file, []byte(step.Script)); err != nil {
		return err
	}
	defer server.Watch(s.w, s.Host, step.File)()
	psql := func(flags ...string) error {
		c := s.cluster
		target := conninfo("host", "127.0.0.1", "port", fmt.Sprint(c.port), "user", c.user, "dbname", c.database, "sslmode", "disable", "gssencmode", "disable")
		return server.Run(s.Host, c.command("psql", append(flags, "--no-psqlrc", "--quiet", "--set", "ON_ERROR_STOP=1", "--dbname", target, "--file", file)...))
	}
	if step.Transaction && psql("--single-transaction") == nil || (!step.Transaction || step.MayAutocommit) && psql() == nil {
		return nil
	}
	return errors.New(strings.TrimPrefix(lastProblem(s.Host), "psql:/tmp/"))
}

// conninfo returns a connection string for pairs of keywords and values.
func conninfo(pairs ...string) string {
	var fields []string
	for pair := range slices.Chunk(pairs, 2) {
		fields = append(fields, pair[0]+"='"+strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(pair[1])+"'")
	}
	return strings.Join(fields, " ")
}
