package mysql

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
)

// The server's directories on its host.
const (
	DataDir = "/var/lib/mysql"
	RunDir  = "/run/mysqld"
)

// An Installation is the programs of a server.
type Installation struct {
	MariaDB         bool
	Program, Client string
	zones           string
	installer       string // MySQL's server initializes the directory itself

	LargeLog bool // gives MariaDB a redo log for bulk statements; Find leaves it false
}

// Find returns the installation whose server is in the directory bin, or with "", the first one that
// is installed. It is called in kernel context.
func Find(bin string) (in Installation, err error) {
	if bin == "" {
		in.Program, err = installed.Find("mysqld", "mariadbd")
	} else {
		in.Program, err = findNear(bin, "mysqld", "mariadbd")
	}
	if err == nil {
		in.Program, err = filepath.EvalSymlinks(in.Program) // MariaDB's mysqld is a link
	}
	if err != nil {
		return in, err
	}
	tool := func(name string) string {
		path, missing := findNear(filepath.Dir(in.Program), name)
		err = cmp.Or(err, missing)
		return path
	}
	if in.MariaDB = filepath.Base(in.Program) == "mariadbd"; in.MariaDB {
		in.Client, in.zones, in.installer = tool("mariadb"), tool("mariadb-tzinfo-to-sql"), tool("mariadb-install-db")
	} else {
		in.Client, in.zones = tool("mysql"), tool("mysql_tzinfo_to_sql")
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

// Product returns the name of the server, for messages.
func (in Installation) Product() string {
	if in.MariaDB {
		return "MariaDB"
	}
	return "MySQL"
}

// The options that precede the test's settings.
const (
	imageOptions = `--datadir=` + DataDir + ` --socket=` + Socket + ` --pid-file=` + RunDir + `/mysqld.pid
		--character-set-server=utf8mb4 --skip-name-resolve --host-cache-size=0`

	// These make boots cheap, and change nothing for clients. A thread that spins only wastes time,
	// since no other runs meanwhile.
	cheapOptions = `--innodb-log-buffer-size=2M --key-buffer-size=64K
		--innodb-read-io-threads=1 --innodb-write-io-threads=2 --innodb-purge-threads=1 --innodb-use-native-aio=0
		--innodb-buffer-pool-dump-at-shutdown=0 --innodb-buffer-pool-load-at-startup=0 --innodb-autoextend-increment=1
		--innodb-spin-wait-delay=1 --innodb-sync-spin-loops=1 --table-open-cache=400 --table-open-cache-instances=1`
	cheapMariaDB = `--aria-pagecache-buffer-size=2M --aria-log-file-size=8M
		--innodb-data-file-path=ibdata1:5M:autoextend --innodb-temp-data-file-path=ibtmp1:5M:autoextend`
	cheapMySQL = `--innodb-buffer-pool-size=16M --innodb-redo-log-capacity=8M --innodb-doublewrite-pages=16 --innodb-log-writer-threads=0
		--innodb-spin-wait-pause-multiplier=1 --loose-mysqlx=0 --auto-generate-certs=0`

	// When MariaDB's redo log is full, a writer can busy-wait for the checkpoint, which stops the run.
	// The unused part of the log costs nothing, unless the server maps the file.
	largeLog = "--innodb-log-file-size=512M --loose-innodb-log-file-mmap=0"

	// Saved failures depend on the layout of the files, so simmysql keeps these sizes.
	smallLog = "--innodb-log-file-size=4M --innodb-buffer-pool-size=16M"

	// During a shutdown, MySQL's event scheduler can spin without a system call, which stops the run.
	// So it runs only where it has work: see simmysql.
	noEvents = "--event-scheduler=OFF"

	// With O_DIRECT, the default from version 8.4 on, MySQL does not sync its doublewrite file. On a disk
	// with a volatile cache, such as the simulated one, a power loss can then tear both copies of a page.
	syncedPages = "--innodb-flush-method=fsync"
)

// BaseOptions returns the arguments of the server that precede all others.
func (in Installation) BaseOptions() []string {
	list := strings.Fields(imageOptions + " " + cheapOptions)
	if in.MariaDB && in.LargeLog {
		return append(list, strings.Fields(cheapMariaDB+" "+largeLog)...)
	} else if in.MariaDB {
		return append(list, strings.Fields(cheapMariaDB+" "+smallLog)...)
	}
	return append(append(list, strings.Fields(cheapMySQL)...), noEvents, syncedPages)
}

// InitialSettings cannot change once the data directory exists.
var InitialSettings = []string{
	"lower-case-table-names", "innodb-page-size", "innodb-data-file-path", "innodb-undo-tablespaces",
	"innodb-data-home-dir", "innodb-undo-directory", "innodb-log-group-home-dir",
}

// Shell runs a script with arguments on a host, for its redirections.
func (in Installation) Shell(w *dst.World, h *dst.Host, script string, args ...string) {
	// The host sees an installation outside /usr only after dst.Command has started a program of it.
	run(w, h, in.Client, "--no-defaults", "--version")
	run(w, h, "/bin/sh", append([]string{"-c", script, "sh"}, args...)...)
}

func run(w *dst.World, h *dst.Host, program string, args ...string) {
	defer server.Watch(w, h, program)()
	if err := server.Run(h, dst.Command(program, args...), "PATH=/usr/bin:/bin"); err != nil {
		w.Fatalf("%s: %v: %s", program, err, LastProblem(h))
	}
}

// InstallEmpty gives a host a cached data directory without accounts but root@localhost. The options
// set [InitialSettings].
func (in Installation) InstallEmpty(h *dst.Host, options []string) {
	options = append(slices.Clip(options), "--skip-log-bin")
	server.CacheDir(h, DataDir, fmt.Sprintf("%q %t %q", in.Program, in.LargeLog, options), "build", func(w *dst.World, h *dst.Host) {
		in.initialize(w, h, slices.Concat([]string{"--no-defaults"}, in.BaseOptions(), options))
	})
}

// initialize creates a data directory, and loads the time zones as the official images do.
func (in Installation) initialize(w *dst.World, h *dst.Host, options []string) {
	_ = h.Disk().MkdirAll(RunDir) // or else the server does not start
	if in.MariaDB {
		run(w, h, in.installer, append(options, "--auth-root-authentication-method=normal", "--skip-test-db")...)
		options = append(options, "--skip-ssl") // from version 11.4 on, it would generate an RSA key
	} else {
		run(w, h, in.Program, append(options, "--initialize-insecure")...)
	}
	defer server.Watch(w, h, in.Program)()
	p := server.Start(h, world.Child{Program: dst.Command(in.Program, options...)})
	if !p.Poll(func() bool { return Connect(h, func(*Session) error { return nil }) == nil }) {
		w.Fatalf("%s has exited: %s", in.Program, LastProblem(h))
	}
	const zones = "/usr/share/zoneinfo"
	in.Shell(w, h, `[ ! -d `+zones+` ] || "$1" `+zones+` 2>/dev/null | "$2" --no-defaults --socket=`+Socket+` --user=root mysql`, in.zones, in.Client)
	// MariaDB also creates root for the loopback addresses and the name of the host.
	if err := Connect(h, func(s *Session) error {
		return s.Exec("DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@"+Literal(h.Name()), "DELETE FROM mysql.proxies_priv WHERE Host <> 'localhost'")
	}); err != nil {
		w.Fatalf("removing accounts: %v", err)
	}
	p.Signal(syscall.SIGTERM)
	p.Wait()
}

// Problem returns the first error since the server last started, since later ones follow from it. If
// there is none, it returns the last line.
func Problem(lines []string) string {
	found := lines[len(lines)-1]
	for _, line := range slices.Backward(lines[max(0, len(lines)-100):]) {
		if strings.Contains(line, "ready for connections") || strings.Contains(line, " as process ") {
			break
		}
		if strings.Contains(line, "[ERROR]") || strings.HasPrefix(line, "ERROR ") {
			found = line
		}
	}
	return WithoutTime(found)
}

// LastProblem returns the [Problem] in the output of a host.
func LastProblem(h *dst.Host) string { return server.LastProblem(h, Problem) }

// WithoutTime removes what precedes the severity in a line of the server's log.
func WithoutTime(line string) string {
	if i := strings.Index(line, " ["); i > 0 && '0' <= line[0] && line[0] <= '9' {
		return line[i+1:]
	}
	return line
}
