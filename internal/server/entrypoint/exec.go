//go:build linux

package entrypoint

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/internal/server/postgres"
	"github.com/dstkit/dst/internal/world"
)

// An Exec is a further command in a container.
type Exec struct {
	Args, Env []string
	Dir, User string
	Input     []byte
	Output    func(fd int, line []byte)
	Ended     func(code int)
}

const toolDir = ownDir + "/bin"

// searchPath returns the directories of the real machine in which commands are looked up.
func (c *Container) searchPath() []string {
	dir := path.Dir(c.Server.Program)
	return []string{dir, path.Join(dir, "../bin"), "/usr/local/bin", "/usr/bin", "/bin", "/usr/sbin"}
}

// environment returns the variables of the container's processes.
func (c *Container) environment() []string {
	env := []string{"HOME=/root"}
	major, _, _ := strings.Cut(c.Server.Version, ".")
	switch c.Image.product {
	case postgreSQL:
		env = append(env, "PGDATA="+c.DataDir(), "LANG="+postgres.ImageLocale, "PG_MAJOR="+major, "PG_VERSION="+c.Server.Version)
	case mySQL, mariaDB:
		env = append(env, "MYSQL_HOME="+ownDir, "MYSQL_UNIX_PORT="+mysql.Socket)
	}
	if c.Image.product == mariaDB {
		env = append(env, "LANG=C.UTF-8")
	}
	if c.Image.product != postgreSQL {
		env = append(env, strings.ToUpper(c.Image.product)+"_VERSION="+c.Server.Version)
	}
	return slices.Concat(env, c.Env, []string{"PATH=" + toolDir + ":" + strings.Join(c.searchPath(), ":")})
}

var usesTCP = regexp.MustCompile(`(^|\s)(-h|--host|--protocol)|host(addr)?=|://|/dev/tcp|healthcheck\.sh`)

// Needs returns the phase that a command has to wait for. An image's temporary server has no TCP
// port, whereas this one does.
func (c *Container) Needs(x Exec) Phase {
	env := slices.Concat(c.Env, x.Env)
	if usesTCP.MatchString(strings.Join(x.Args, " ")) || lookup(env, "PGHOST") != "" || lookup(env, "MYSQL_HOST") != "" {
		return Open
	}
	return Temporary
}

// Exec starts a command. The machine's shell finds the program, so that a missing one is an exit
// status.
func (c *Container) Exec(x Exec) (kill func()) {
	p := c.exec(x)
	return func() { p.Signal(syscall.SIGKILL) }
}

func (c *Container) exec(x Exec) *server.Process {
	c.linkTools()
	input := "/dev/null"
	if len(x.Input) > 0 {
		input = fmt.Sprint(ownDir, "/input/", len(c.list(ownDir+"/input")))
		c.write(input, string(x.Input))
	}
	dir := cmp.Or(x.Dir, c.Dir, "/")
	if x.Dir+c.Dir == "" && c.Image.dataDir == redisData {
		dir = redisData
	}
	_ = c.Host.Disk().MkdirAll(dir) // the shell reports an error
	// Every installed program runs as nobody, and libpq takes the default role from the user's name.
	user, _, _ := strings.Cut(cmp.Or(x.User, "root"), ":")
	env := slices.Concat([]string{"PGUSER=" + user}, c.environment(), x.Env)
	program := dst.Command("/bin/sh", append([]string{"-c", `cd "$1" && exec <"$2" && shift 2 && exec "$@"`, "sh", dir, input}, x.Args...)...)
	return server.Start(c.Host, world.Child{Program: program, Env: env, Output: x.Output, Ended: func(code int, _ syscall.Signal) {
		if x.Ended != nil {
			x.Ended(code)
		}
	}})
}

// synonyms are the names that a tool has in two products.
var synonyms = [][2]string{
	{"redis-cli", "valkey-cli"}, {"mysql", "mariadb"}, {"mysqladmin", "mariadb-admin"}, {"mysqldump", "mariadb-dump"},
}

// linkTools adds the commands that the image has and the installation lacks.
func (c *Container) linkTools() {
	if c.linked {
		return
	}
	c.linked = true
	add := func(name, program, args string) {
		c.write(toolDir+"/"+name, fmt.Sprintf("#!/bin/sh\nexec '%s' %s\n", strings.ReplaceAll(program, "'", `'\''`), args))
		_ = c.Host.Disk().Chmod(toolDir+"/"+name, 0o755) // the shell reports an error
	}
	find := func(name string) (program string) {
		for _, dir := range c.searchPath() {
			found, _ := installed.Find(path.Join(dir, name))
			program = cmp.Or(program, found)
		}
		return program
	}
	for _, name := range []string{"gosu", "su-exec"} { // all users are one, except to libpq
		add(name, "/bin/sh", `-c 'export PGUSER="${0%%:*}"; exec "$@"' "$@"`)
	}
	switch c.Image.dataDir {
	case mysqlData:
		add("healthcheck.sh", "mysqladmin", "--protocol=tcp ping >/dev/null")
	case redisData:
		for _, name := range c.Image.programs {
			add(name, c.Server.Program, `"$@" `+strings.Join(unprotected, " "))
		}
	default:
		return
	}
	for _, names := range synonyms {
		if a, b := find(names[0]), find(names[1]); a == "" && b != "" {
			add(names[0], b, `"$@"`)
		} else if a != "" && b == "" {
			add(names[1], a, `"$@"`)
		}
	}
}
