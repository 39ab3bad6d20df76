//go:build linux

package entrypoint

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/postgres"
)

// pgNames are the superuser and the database of a cluster.
type pgNames struct{ user, database string }

// placeholders are the names in a cached directory. The run replaces them by the container's.
var placeholders = pgNames{"dst_user", "dst_database"}

// builtin reports whether initdb creates the database.
func (n pgNames) builtin() bool {
	return n.database == "postgres" || n.database == "template1" || n.database == "template0"
}

const (
	pgSocketDir = "/var/run/postgresql"
	pgSockets   = "unix_socket_directories = '" + pgSocketDir + ",/tmp'\n" // clients are built with either
	pgHBA       = "local all,replication all trust\nhost all,replication all 127.0.0.1/32 trust\nhost all,replication all ::1/128 trust\n"
)

func runPostgres(c *Container, args []string) int {
	c.pgRemoveSocketLocks()
	if c.initialized() {
		c.print(stdout, "", "PostgreSQL Database directory appears to contain a database; Skipping initialization", "")
		c.removeAll(path.Join(c.DataDir(), postgres.LockFile)) // it may say that an earlier server is ready
		return c.serve(unchanged, c.pgArgs(args), c.pgReady)
	}
	user, password, method := cmp.Or(c.secret("POSTGRES_USER"), "postgres"), c.secret("POSTGRES_PASSWORD"), c.getenv("POSTGRES_HOST_AUTH_METHOD")
	want := pgNames{user, cmp.Or(c.secret("POSTGRES_DB"), user)}
	c.pause(60)
	if password == "" && method != "trust" {
		return c.fail("Error: Database is uninitialized and superuser password is not specified.\n" +
			"Set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust.")
	} else if len(c.list(c.DataDir())) > 0 {
		return c.fail("initdb: error: directory %q exists but is not empty", c.DataDir())
	}
	var list scripts
	var err error
	if server.Atomically(func() { list, err = c.readScripts(c.Initdb().Linguistic()) }); err != nil {
		return c.fail("%v", err)
	}

	have, log, ok := c.pgInstall(want, args, list)
	if ok {
		list = nil
	} else if have, _, ok = c.pgInstall(want, nil, nil); !ok {
		return cmp.Or(c.initdb(), 1) // for its messages
	}
	// The method md5 uses SCRAM unless the password is stored as an MD5 hash.
	c.write(c.DataDir()+"/pg_hba.conf", pgHBA+"host all all all "+cmp.Or(method, "md5")+"\n")
	p, status := c.pgBoot(args, have, want, password)
	if status != 0 {
		return status
	}
	c.print(stdout, "Success. You can now start the database server.", "waiting for server to start....",
		pgLogLine("database system is ready to accept connections"), " done", "server started")
	c.print(stdout, log...)
	c.advance(Temporary)
	restart := list.change("alter system", "postgresql.conf", "pg_hba.conf")
	if status, done := c.pgRunScripts(want, list, restart); !done {
		return status
	}
	if restart {
		p.Wait()
		p = c.startServer(unchanged, c.pgArgs(args))
		p.Poll(c.pgReady)
	}
	c.pause(40)
	c.print(stdout, "waiting for server to shut down....", pgLogLine("database system is shut down"), " done", "server stopped",
		"", "PostgreSQL init process complete; ready for start up.", "")
	c.open()
	return p.Wait()
}

// pgRemoveSocketLocks removes the lock files of an earlier server's sockets. A kill can leave one
// empty, and the server then refuses to start. They outlive a data directory in a tmpfs.
func (c *Container) pgRemoveSocketLocks() {
	for _, name := range slices.Concat(c.list(pgSocketDir), c.list("/tmp")) {
		if strings.HasPrefix(path.Base(name), ".s.PGSQL.") && path.Ext(name) == ".lock" {
			c.removeAll(name)
		}
	}
}

func pgLogLine(message string) string {
	return time.Now().UTC().Format("2006-01-02 15:04:05.000 MST") + " [41] LOG:  " + message //dst:ignore wallclock virtual: it runs in a world
}

func (c *Container) pgTool(name string) string { return path.Join(path.Dir(c.Server.Program), name) }

func (c *Container) pgReady() bool { return postgres.ReadLockFile(c.Host, c.DataDir()).Ready }

var configFile = regexp.MustCompile(`^((?:-c ?|--)?config[_-]file=)(.*)`)

// pgConfigFile returns the index of the last argument that names a configuration file, or -1.
func pgConfigFile(args []string) (index int, prefix, name string) {
	index = -1
	server.Atomically(func() {
		for i, arg := range args {
			if m := configFile.FindStringSubmatch(arg); m != nil {
				index, prefix, name = i, m[1], m[2]
			}
		}
	})
	return index, prefix, name
}

// pgArgs prepares the host for the server, and returns its arguments. A configuration file of the
// test is included by one with dst's settings.
func (c *Container) pgArgs(args []string) []string {
	_ = c.Host.Disk().MkdirAll(pgSocketDir) // or else the server does not start
	i, prefix, name := pgConfigFile(args)
	if i < 0 {
		return args
	}
	const own = ownDir + "/postgresql.conf"
	c.write(own, postgres.BaseSettings(c.Host, c.DataDir())+pgSockets+"include '"+strings.ReplaceAll(c.resolve(name), "'", "''")+"'\n")
	return slices.Replace(slices.Clone(args), i, i+1, prefix+own)
}

// pgInstall fills the data directory from the cache, unless the scripts have to run in the seed. It
// returns the names in that directory, and the scripts' output.
func (c *Container) pgInstall(want pgNames, args []string, list scripts) (have pgNames, log []string, ok bool) {
	server.Atomically(func() {
		t := list.text()
		have = pgNames{t.cachedName(want.user, placeholders.user), t.cachedName(want.database, placeholders.database)}
		if want.builtin() {
			have.database = want.database
		}
		ok = have.user != "" && have.database != "" && !t.storesTime() && !list.opaque() &&
			!t.mentions("current_user", "session_user", "current_role", "current_database", "current_catalog", "dbname", `\getenv`, `\!`) &&
			(!t.mentions(`\set`) || !t.mentions("`"))
	})
	if !ok {
		return have, nil, false
	}
	var initdb string
	server.Atomically(func() { initdb = c.Initdb().Key() })
	r := recipe{step: "scripts", scripts: list, names: []string{have.user, have.database}}
	if len(list) == 0 {
		args = nil
	} else if i, _, name := pgConfigFile(args); i >= 0 {
		r.files = []file{{name, c.read(name)}}
	}
	r.args = slices.Concat(args, []string{"--", initdb})
	log, ok = c.cached(r, func(b *Container) int {
		if _, ok := b.cached(recipe{step: "initdb", args: []string{initdb}}, (*Container).initdb); !ok {
			return 1
		}
		p, status := b.pgBoot(args, pgNames{placeholders.user, ""}, have, "")
		if status == 0 {
			status, _ = b.pgRunScripts(have, list, false)
		}
		if status != 0 {
			return status
		}
		// A backend that finds the catalog cache file missing writes it, which would happen in every seed.
		_ = b.pgSession(have.user, have.database, func(postgres.Session) error { return nil }) // a script may have dropped it
		return shutDown(p, syscall.SIGINT)
	})
	return have, log, ok
}

// Initdb returns the arguments and the locales that the variables ask for, or the zero value for an
// image other than PostgreSQL's.
func (c *Container) Initdb() postgres.Initdb {
	if c.Image.product != postgreSQL {
		return postgres.Initdb{}
	}
	args := c.secret("POSTGRES_INITDB_ARGS")
	for _, category := range []string{"collate", "ctype"} {
		if locale := c.getenv("LC_" + strings.ToUpper(category)); locale != "" && c.getenv("LC_ALL") == "" {
			args = "--lc-" + category + "=" + locale + " " + args
		}
	}
	return postgres.NewInitdb(cmp.Or(c.getenv("LC_ALL", "LANG"), postgres.ImageLocale), args, c.Image.alpine())
}

// installLocales must precede the container's first program.
func (c *Container) installLocales() {
	var initdb postgres.Initdb
	server.Atomically(func() { initdb = c.Initdb() })
	initdb.InstallLocales(c.Host)
}

// initdb creates the data directory, and returns the exit status.
func (c *Container) initdb() (status int) {
	dir, zone := c.DataDir(), "Etc/UTC"
	if c.Image.alpine() {
		zone = "UTC"
	}
	var attempts [][]string
	server.Atomically(func() { attempts = c.Initdb().Attempts() })
	for _, args := range attempts {
		args = slices.Concat([]string{"--wal-segsize", "1", "--no-sync"}, args, []string{"--username", placeholders.user, "--auth", "trust"})
		if status = c.start(c.Output, []string{"TZ=" + cmp.Or(c.getenv("TZ"), zone)}, c.pgTool("initdb"), args...).Wait(); status == 0 {
			c.write(dir+"/postgresql.conf", c.read(dir+"/postgresql.conf")+postgres.BaseSettings(c.Host, dir)+pgSockets)
			break
		}
	}
	return status
}

func (c *Container) pgSession(user, database string, f func(postgres.Session) error) error {
	return postgres.Connect(c.Host, server.Endpoint{File: postgres.ReadLockFile(c.Host, c.DataDir()).Socket}, user, database, f)
}

// pgBoot starts the server, and gives the superuser and the database the wanted names. If the
// cluster has no such database, it creates one.
func (c *Container) pgBoot(args []string, have, want pgNames, password string) (p *server.Process, status int) {
	p = c.startServer(unchanged, c.pgArgs(args))
	if !p.Poll(c.pgReady) {
		return p, cmp.Or(p.Wait(), 1)
	}
	// ALTER ROLE cannot rename the session's own role.
	rename := "UPDATE pg_authid SET rolname = " + postgres.Literal(want.user) + " WHERE rolname = " + postgres.Literal(have.user) +
		"; UPDATE pg_database SET datname = " + postgres.Literal(want.database) + " WHERE datname = " + postgres.Literal(have.database) +
		"; SELECT rolpassword IS NULL FROM pg_authid WHERE rolname = " + postgres.Literal(want.user)
	err := c.pgSession(have.user, "template1", func(s postgres.Session) error {
		unset, err := s.Query("SET synchronous_commit = local; SET log_statement = none; SET TRANSACTION READ WRITE; " + rename)
		if err == nil && unset == "t" && password != "" { // a script may have set another
			_, err = s.Query("SET TRANSACTION READ WRITE; ALTER ROLE " + postgres.Identifier(want.user) + " PASSWORD " + postgres.Literal(password))
		}
		if err == nil && have.database == "" && !want.builtin() {
			_, err = s.Query("CREATE DATABASE " + postgres.Identifier(want.database))
		}
		return err
	})
	if err != nil {
		return p, c.fail("cannot create the role and the database: %v", err)
	}
	return p, 0
}

// pgFunctions are those that PostgreSQL's entry point offers to scripts.
const pgFunctions = `
docker_process_sql() {
	PGHOST=$DST_SOCKET_DIR PGHOSTADDR= psql --set ON_ERROR_STOP=1 --no-password --no-psqlrc \
		--username "$POSTGRES_USER" ${POSTGRES_DB:+--dbname "$POSTGRES_DB"} "$@"
}
dst_process_file() { docker_process_sql --file "$1"; }
docker_temp_server_stop() { pg_ctl --mode fast --wait stop; }
docker_temp_server_start() { [[ $1 != postgres ]] || shift; pg_ctl --options "${*@Q}" --wait start; }
psql=(docker_process_sql)
`

// pgRunScripts is [Container.runScripts] for PostgreSQL. With stop, it then stops the temporary
// server, which a script may have replaced.
func (c *Container) pgRunScripts(n pgNames, list scripts, stop bool) (status int, done bool) {
	socket, password := postgres.ReadLockFile(c.Host, c.DataDir()).Socket, c.secret("POSTGRES_PASSWORD")
	env := []string{
		"POSTGRES_USER=" + n.user, "POSTGRES_DB=" + n.database, "POSTGRES_PASSWORD=" + password, "PGPASSWORD=" + cmp.Or(c.getenv("PGPASSWORD"), password),
		// These stand for the image's system user and for the defaults of its build.
		"PGUSER=" + cmp.Or(c.getenv("PGUSER"), "postgres"), "PGHOST=" + path.Dir(socket), "DST_SOCKET_DIR=" + path.Dir(socket),
		"PGPORT=" + strings.TrimPrefix(path.Ext(socket), "."),
	}
	then := ""
	if stop {
		then = "docker_temp_server_stop >/dev/null"
	}
	return c.runScripts(list, pgFunctions, then, env)
}
