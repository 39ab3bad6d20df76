//go:build linux

package entrypoint

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
)

const mysqlData = mysql.DataDir

var unsupportedVariables = []string{
	"MYSQL_ONETIME_PASSWORD", "MARIADB_ROOT_PASSWORD_HASH", "MARIADB_PASSWORD_HASH", "MARIADB_MASTER_HOST", "MARIADB_REPLICATION_USER",
}

// mysqlAccounts are the values of the image's variables.
type mysqlAccounts struct{ rootHost, rootPassword, user, userHost, password, database string }

func (c *Container) mysqlAccounts() (a mysqlAccounts, problem string) {
	get := func(name string) string {
		if c.Image.product == mariaDB {
			return c.secret("MARIADB_"+strings.Replace(name, "EMPTY_", "EMPTY_ROOT_", 1), "MYSQL_"+name)
		}
		return c.secret("MYSQL_" + name)
	}
	a = mysqlAccounts{cmp.Or(get("ROOT_HOST"), "%"), get("ROOT_PASSWORD"), get("USER"), "%", get("PASSWORD"), get("DATABASE")}
	if c.Image.product == mariaDB {
		a.userHost = cmp.Or(c.secret("MARIADB_USER_HOST"), a.userHost)
	}
	switch {
	case a.user == "root" && c.Image.product == mySQL:
		return a, `MYSQL_USER="root", MYSQL_USER and MYSQL_PASSWORD are for configuring a regular user and cannot be used for the root user`
	case get("RANDOM_ROOT_PASSWORD") != "":
		a.rootPassword = "generated-for-" + c.Host.Name()
		c.print(stdout, entryLine("Note", "GENERATED ROOT PASSWORD: "+a.rootPassword))
	case a.rootPassword == "" && get("ALLOW_EMPTY_PASSWORD") == "":
		return a, "Database is uninitialized and password option is not specified\n" +
			"Set MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD."
	}
	return a, ""
}

func entryLine(level, message string) string {
	return time.Now().UTC().Format("2006-01-02 15:04:05-07:00") + " [" + level + "] [Entrypoint]: " + message //dst:ignore wallclock virtual: it runs in a world
}

func runMySQL(c *Container, args []string) int {
	var in mysql.Installation
	var list scripts
	var err error
	if server.Atomically(func() { in, err = mysql.Find(path.Dir(c.Server.Program)) }); err != nil {
		return c.fail("%v", err)
	}
	in.LargeLog = true
	config := c.mysqlConfig(args)
	c.removeAll(mysql.Socket + ".lock") // of a server that was killed
	if c.initialized() {
		return c.serve(c.mysqlRewrite, c.mysqlArgs(in, config), c.listening)
	}
	c.pause(60)
	accounts, problem := c.mysqlAccounts()
	if problem != "" {
		return c.fail("%s", entryLine("ERROR", problem))
	} else if len(c.list(mysqlData)) > 0 {
		return c.fail("%s", entryLine("ERROR", "the data directory has files in it, but no database"))
	} else if server.Atomically(func() { list, err = c.readScripts(false) }); err != nil {
		return c.fail("%v", err)
	}

	cachedName, log, ok := c.mysqlInstall(in, config, accounts.database, list)
	if ok {
		list = nil
	} else {
		in.InstallEmpty(c.Host, config.initial())
	}
	c.removeAll(mysqlData + "/auto.cnf") // each server needs a UUID of its own
	p, status := c.mysqlBoot(in, config, func(s *mysql.Session) error { return accounts.create(s, cachedName) })
	if status != 0 {
		return status
	}
	c.print(stdout, entryLine("Note", "Database files initialized"), entryLine("Note", "Starting temporary server"))
	c.print(stderr, c.mysqlReadyLines("0"))
	c.print(stdout, append([]string{entryLine("Note", "Temporary server started.")}, log...)...)
	c.advance(Temporary)
	if status, done := c.mysqlRunScripts(in, accounts, list); !done {
		return status
	}
	if list.change("global", "persist", "persist_only", "memory") {
		shutDown(p, syscall.SIGTERM)
		p = c.startServer(c.mysqlRewrite, c.mysqlArgs(in, c.mysqlConfig(args)))
		p.Poll(c.listening)
	}
	c.pause(40)
	c.print(stdout, entryLine("Note", "Stopping temporary server"), entryLine("Note", "Temporary server stopped"),
		"", entryLine("Note", c.Image.product+" init process done. Ready for start up."), "")
	c.open()
	return p.Wait()
}

// mysqlReadyLines returns what the image's server prints when it is ready. Tests wait for its words,
// which differ between builds.
func (c *Container) mysqlReadyLines(port string) string {
	version, socket := "Version: '"+c.Server.Version+"'", "  socket: '/var/run/mysqld/mysqld.sock'  port: "+port+"  "
	switch tag := numbers(c.Image.Tag); {
	case c.Image.product == mariaDB && len(tag) > 1 && slices.Compare(tag, []int{10, 6}) < 0:
		return "[Note] mysqld: ready for connections.\n" + version + strings.Replace(socket, "/var", "", 1) + "mariadb.org binary distribution"
	case c.Image.product == mariaDB:
		return "[Note] mariadbd: ready for connections.\n" + version + strings.Replace(socket, "/var", "", 1) + "mariadb.org binary distribution"
	case len(tag) > 0 && tag[0] == 5:
		return "[Note] mysqld: ready for connections.\n" + version + socket + "MySQL Community Server (GPL)"
	}
	plugin := "Bind-address: '::' port: 33060, socket:"
	if port == "0" {
		plugin = "Socket:"
	}
	return "[System] [MY-011323] [Server] X Plugin ready for connections. " + plugin + " /var/run/mysqld/mysqlx.sock\n" +
		"[System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections. " + version + socket + "MySQL Community Server - GPL."
}

// mysqlRewrite replaces the server's ready lines by the image's.
func (c *Container) mysqlRewrite(line []byte) []byte {
	if _, rest, found := bytes.Cut(line, []byte("'  port: ")); found && bytes.Contains(line, []byte("Version: '")) {
		port, _, _ := strings.Cut(string(rest), " ")
		return []byte(c.mysqlReadyLines(port) + "\n")
	} else if bytes.Contains(line, []byte("ready for connections")) {
		return nil
	}
	return line
}

// A mysqlConfig is the test's arguments and option files.
type mysqlConfig struct {
	args  []string
	files []file
}

func (c *Container) mysqlConfig(args []string) (config mysqlConfig) {
	names := []string{"/etc/my.cnf", "/etc/mysql/my.cnf"}
	for _, dir := range []string{"/etc/my.cnf.d", "/etc/mysql/mariadb.conf.d", "/etc/mysql/conf.d", "/etc/mysql/mysql.conf.d"} {
		names = append(names, slices.DeleteFunc(c.list(dir), func(name string) bool { return path.Ext(name) != ".cnf" })...)
	}
	for _, arg := range args {
		switch option, value, _ := strings.Cut(arg, "="); {
		case option == "--defaults-file":
			names = []string{value}
		case option == "--defaults-extra-file":
			names = append(names, value)
		case option == "--user": // it cannot change its user
		case strings.HasPrefix(arg, "--") && !strings.HasPrefix(arg, "--loose"):
			config.args = append(config.args, "--loose-"+arg[2:]) // the image's version may have options that this one lacks
		default:
			config.args = append(config.args, arg)
		}
	}
	if tag := numbers(c.Image.Tag); c.Server.Product == mySQL && (c.Image.product == mariaDB || len(tag) > 0 && slices.Compare(tag, []int{8, 4}) < 0) {
		config.args = append(config.args, "--loose-mysql-native-password=ON")
	}
	const defaults = ownDir + "/image.cnf"
	c.write(defaults, "[mysqld]\n"+c.mysqlDefaults())
	for _, name := range append([]string{defaults}, names...) {
		if text := c.read(name); text != "" {
			config.files = append(config.files, file{name, text})
		}
	}
	return config
}

// mysqlDefaults returns the lines that give the installed server the defaults of the image's.
//
// The collation stays the server's own: a table that names only its character set would not get
// another, and joins would mix the two. MariaDB's ONLY_FULL_GROUP_BY refuses queries that MySQL's accepts.
func (c *Container) mysqlDefaults() (lines string) {
	const commonModes = "sql-mode=STRICT_TRANS_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION"
	if c.Image.product == mariaDB && c.Server.Product == mySQL {
		lines = commonModes + "\n"
	} else if c.Image.product == mySQL && c.Server.Product == mariaDB {
		lines = commonModes + ",NO_ZERO_IN_DATE,NO_ZERO_DATE\nmax-allowed-packet=64M\n"
	}
	if tag := numbers(c.Image.Tag); c.Image.product == mySQL && len(tag) > 0 && tag[0] == 5 {
		lines += "character-set-server=latin1\nexplicit-defaults-for-timestamp=0\n"
	}
	return lines
}

// initial returns the options that cannot change once the data directory exists.
func (config mysqlConfig) initial() (options []string) {
	var lines []string
	for _, f := range config.files {
		lines = append(lines, strings.Split(f.text, "\n")...)
	}
	for _, l := range append(lines, config.args...) {
		l, _, _ = strings.Cut(l, "#")
		name, value, _ := strings.Cut(l, "=")
		name = strings.TrimPrefix(strings.Trim(strings.ReplaceAll(name, "_", "-"), "- \t"), "loose-")
		if slices.Contains(mysql.InitialSettings, name) {
			options = append(options, "--"+name+"="+cmp.Or(strings.Trim(value, "\"' \t\r"), "1"))
		}
	}
	return options
}

// mysqlArgs prepares the host for the server, and returns its arguments. Clients read its option
// file too, through MYSQL_HOME.
func (c *Container) mysqlArgs(in mysql.Installation, config mysqlConfig) []string {
	const own, certFile, keyFile = ownDir + "/my.cnf", ownDir + "/server.crt", ownDir + "/server.key"
	options := in.BaseOptions()
	if c.Image.product == mySQL || !in.MariaDB {
		c.Host.WriteCertificate(certFile, keyFile)
		options = append(options, "--ssl-cert="+certFile, "--ssl-key="+keyFile, "--ssl-ca="+dst.CAFile)
	} else if !strings.Contains(fmt.Sprint(config), "ssl") {
		options = append(options, "--skip-ssl") // from version 11.4 on, each boot would generate an RSA key
	}
	text := "[client]\nuser=root\n[mysqld]\n"
	for _, option := range options {
		text += strings.TrimPrefix(option, "--") + "\n"
	}
	for _, f := range config.files {
		text += "!include " + f.path + "\n"
	}
	c.write(own, text)
	for _, dir := range []string{mysql.RunDir, "/var/log/mysql", "/var/lib/mysql-files", "/etc/mysql/conf.d"} {
		_ = c.Host.Disk().MkdirAll(dir) // the server reports one that it needs
	}
	return slices.Concat([]string{"--defaults-file=" + own}, config.args, []string{"--datadir=" + mysqlData, "--socket=" + mysql.Socket})
}

// mysqlBoot starts the server, and calls prepare in a session as root.
func (c *Container) mysqlBoot(in mysql.Installation, config mysqlConfig, prepare func(*mysql.Session) error) (p *server.Process, status int) {
	p = c.startServer(c.mysqlRewrite, c.mysqlArgs(in, config))
	var err error
	if !p.Poll(func() bool {
		return mysql.Connect(c.Host, func(s *mysql.Session) error {
			if err = s.Exec("SET NAMES utf8mb4, sql_mode = 'NO_BACKSLASH_ESCAPES', autocommit = 1, sql_log_bin = 0"); err == nil {
				err = prepare(s)
			}
			return nil
		}) == nil
	}) {
		return p, cmp.Or(p.Wait(), 1)
	} else if err != nil {
		return p, c.fail("cannot create the accounts and the database: %v", err)
	}
	return p, 0
}

// mysqlInstall fills the data directory from the cache, unless the scripts have to run in the seed.
// It returns the name of the database in that directory, and the scripts' output.
func (c *Container) mysqlInstall(in mysql.Installation, config mysqlConfig, database string, list scripts) (name string, log []string, ok bool) {
	server.Atomically(func() {
		t := list.text()
		ok = len(list) > 0 && !list.opaque() && !t.storesTime() && !t.mentions("grant", "revoke", "create user", "alter user", "drop user", "rename user", "set password", "mysql.user")
		if database == "" {
			return
		}
		// A database cannot be renamed, and only plain tables can move to another.
		name = t.cachedName(database, placeholders.database)
		ok = ok && name != "" && (name == database ||
			!t.mentions("view", "trigger", "procedure", "function", "event", "sequence", "database(", "schema(", "alter database", "alter schema"))
	})
	if !ok {
		return "", nil, false
	}
	a := mysqlAccounts{database: name}
	log, ok = c.cached(recipe{step: c.Image.product, args: config.args, files: config.files, scripts: list, names: []string{name}}, func(b *Container) int {
		in.InstallEmpty(b.Host, config.initial())
		p, status := b.mysqlBoot(in, config, a.createDatabase)
		if status == 0 {
			status, _ = b.mysqlRunScripts(in, a, list)
		}
		if status != 0 {
			return status
		}
		return shutDown(p, syscall.SIGTERM)
	})
	if !ok {
		name = ""
	}
	return name, log, ok
}

func (a mysqlAccounts) createDatabase(s *mysql.Session) error {
	if a.database == "" {
		return nil
	}
	return s.Exec("CREATE DATABASE IF NOT EXISTS " + mysql.Identifier(a.database))
}

// create creates the accounts and the database. It moves the tables of the database cachedName there.
func (a mysqlAccounts) create(s *mysql.Session, cachedName string) error {
	if err := a.createDatabase(s); err != nil {
		return err
	}
	var queries []string
	if cachedName != "" && cachedName != a.database {
		// A name cannot contain a zero byte.
		err := s.Exec("SET group_concat_max_len = 1 << 30",
			"SELECT GROUP_CONCAT(table_name SEPARATOR 0x00) AS names FROM information_schema.tables WHERE table_schema = "+mysql.Literal(cachedName))
		if err != nil {
			return err
		}
		var moves []string
		for table := range strings.FieldsFuncSeq(s.Last["names"], func(c rune) bool { return c == 0 }) {
			moves = append(moves, fmt.Sprintf("%s.%s TO %s.%[2]s", mysql.Identifier(cachedName), mysql.Identifier(table), mysql.Identifier(a.database)))
		}
		if len(moves) > 0 {
			queries = append(queries, "RENAME TABLE "+strings.Join(moves, ", "))
		}
		queries = append(queries, "DROP DATABASE "+mysql.Identifier(cachedName))
	}
	if root := "root@" + mysql.Literal(a.rootHost); a.rootHost != "localhost" {
		queries = append(queries, "CREATE USER "+root+" IDENTIFIED BY "+mysql.Literal(a.rootPassword), "GRANT ALL ON *.* TO "+root+" WITH GRANT OPTION")
	}
	if user := mysql.Literal(a.user) + "@" + mysql.Literal(a.userHost); a.user != "" && a.password != "" {
		queries = append(queries, "CREATE USER IF NOT EXISTS "+user+" IDENTIFIED BY "+mysql.Literal(a.password))
		if a.database != "" {
			queries = append(queries, "GRANT ALL ON "+mysql.Identifier(strings.ReplaceAll(a.database, "_", `\_`))+".* TO "+user)
		}
	}
	return s.Exec(append(queries, "ALTER USER root@localhost IDENTIFIED BY "+mysql.Literal(a.rootPassword))...)
}

// mysqlFunctions are those that the entry points of MySQL and MariaDB offer to scripts.
const mysqlFunctions = `
SOCKET=` + mysql.Socket + ` DATADIR=` + mysqlData + `
docker_exec_client() {
	"$DST_CLIENT" --no-defaults --socket="$SOCKET" --protocol=socket --host=localhost --user=root \
		--default-character-set=utf8mb4 --comments ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"
}
docker_process_sql() { MYSQL_PWD=$MYSQL_ROOT_PASSWORD docker_exec_client "$@"; }
dst_process_file() { docker_process_sql <"$1"; }
mysql_log() { printf '%(%F %T)T+00:00 [%s] [Entrypoint]: %s\n' -1 "$1" "${*:2}"; }
mysql_note() { mysql_log Note "$@"; }
mysql_warn() { mysql_log Warn "$@" >&2; }
mysql_error() { mysql_log ERROR "$@" >&2; exit 1; }
mysql=(docker_process_sql)
`

// mysqlRunScripts is [Container.runScripts] for MySQL and MariaDB.
func (c *Container) mysqlRunScripts(in mysql.Installation, a mysqlAccounts, list scripts) (status int, done bool) {
	env := []string{"DST_CLIENT=" + in.Client}
	for _, v := range []string{"ROOT_HOST=" + a.rootHost, "ROOT_PASSWORD=" + a.rootPassword, "USER=" + a.user, "PASSWORD=" + a.password, "DATABASE=" + a.database} {
		if env = append(env, "MYSQL_"+v); c.Image.product == mariaDB {
			env = append(env, "MARIADB_"+v)
		}
	}
	return c.runScripts(list, mysqlFunctions, "", env)
}
