package simmysql

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/installed"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/migration"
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
	installation
	settings       settings
	port           uint16
	tls            bool // clients use it
	user, database string
	passwords      map[string]string // by account
	owners         map[string]string // by database
	steps          []migration.Step
	setup          *server.Setup // or nil
	buildHost      string        // the name of the server that creates the schema
}

// An installation is the programs of a server.
type installation struct {
	mariaDB                bool
	program, client, zones string
	installer              string // MySQL's server initializes the directory itself
}

// newConfig reads the real machine. It does so in kernel context, where that takes no part in the run.
func newConfig(h *dst.Host, opts Options) (c *config, err error) {
	c = &config{user: cmp.Or(opts.User, root), database: cmp.Or(opts.Database, "test"), buildHost: anyHost}
	if c.setup, err = server.NewSetup(h, opts.Setup, opts.SetupEnv); err != nil {
		return nil, err
	} else if c.setup != nil { // its arguments may have the name
		c.buildHost = h.Name()
	}
	sched.Enter()
	defer sched.Leave()
	if c.installation, err = findInstallation(opts.Bin); err != nil {
		return nil, err
	}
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

func findInstallation(bin string) (in installation, err error) {
	if bin == "" {
		in.program, err = installed.Find("mysqld", "mariadbd")
	} else {
		in.program, err = findNear(bin, "mysqld", "mariadbd")
	}
	if err == nil {
		in.program, err = filepath.EvalSymlinks(in.program) // MariaDB's mysqld is a link
	}
	if err != nil {
		return in, err
	}
	tool := func(name string) string {
		path, missing := findNear(filepath.Dir(in.program), name)
		err = cmp.Or(err, missing)
		return path
	}
	if in.mariaDB = filepath.Base(in.program) == "mariadbd"; in.mariaDB {
		in.client, in.zones, in.installer = tool("mariadb"), tool("mariadb-tzinfo-to-sql"), tool("mariadb-install-db")
	} else {
		in.client, in.zones = tool("mysql"), tool("mysql_tzinfo_to_sql")
	}
	return in, err
}

// findNear finds a program in dir, or in the other directories over which an installation is spread.
func findNear(dir string, names ...string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	dirs := []string{"."}
	if base := filepath.Base(dir); base == "bin" || base == "sbin" {
		dirs = append(dirs, "../bin", "../sbin", "../scripts")
	}
	var paths []string
	for _, near := range dirs {
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, near, name))
		}
	}
	return installed.Find(paths...)
}

func (in installation) product() string {
	if in.mariaDB {
		return "MariaDB"
	}
	return "MySQL"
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
func (c *config) hasCertificate() bool { return c.tls || !c.mariaDB }

// The options that precede the test's settings.
const (
	imageOptions = `--datadir=` + DataDir + ` --socket=` + socket + ` --pid-file=` + runDir + `/mysqld.pid
		--character-set-server=utf8mb4 --skip-name-resolve --host-cache-size=0`

	// These make boots cheap, and change nothing for clients. A thread that spins only wastes time,
	// since no other runs meanwhile.
	cheapOptions = `--innodb-buffer-pool-size=16M --innodb-log-buffer-size=2M --key-buffer-size=64K
		--innodb-read-io-threads=1 --innodb-write-io-threads=2 --innodb-purge-threads=1 --innodb-use-native-aio=0
		--innodb-buffer-pool-dump-at-shutdown=0 --innodb-buffer-pool-load-at-startup=0 --innodb-autoextend-increment=1
		--innodb-spin-wait-delay=1 --innodb-sync-spin-loops=1 --table-open-cache=400 --table-open-cache-instances=1`
	cheapMariaDB = `--innodb-log-file-size=4M --aria-pagecache-buffer-size=2M --aria-log-file-size=8M
		--innodb-data-file-path=ibdata1:5M:autoextend --innodb-temp-data-file-path=ibtmp1:5M:autoextend`
	cheapMySQL = `--innodb-redo-log-capacity=8M --innodb-doublewrite-pages=16 --innodb-log-writer-threads=0
		--innodb-spin-wait-pause-multiplier=1 --loose-mysqlx=0 --auto-generate-certs=0`

	// During a shutdown, MySQL's event scheduler can spin without a system call, which stops the run.
	// So it runs only where it has work: see enableEvents.
	noEvents = "--event-scheduler=OFF"

	// With O_DIRECT, the default from version 8.4 on, MySQL does not sync its doublewrite file. On a disk
	// with a volatile cache, such as the simulated one, a power loss can then tear both copies of a page.
	syncedPages = "--innodb-flush-method=fsync"
)

// options returns the server's arguments before the test's settings.
func (c *config) options() []string {
	list := c.baseOptions()
	if c.hasCertificate() {
		return append(list, "--ssl-cert="+certFile, "--ssl-key="+keyFile, "--ssl-ca="+dst.CAFile)
	}
	return append(list, "--skip-ssl") // from version 11.4 on, each boot would generate an RSA key
}

func (in installation) baseOptions() []string {
	list := strings.Fields(imageOptions + " " + cheapOptions)
	if in.mariaDB {
		return append(list, strings.Fields(cheapMariaDB)...)
	}
	return append(append(list, strings.Fields(cheapMySQL)...), noEvents, syncedPages)
}
