package postgres

import (
	"path"
	"strconv"
	"strings"

	"github.com/dstkit/dst"
)

// baseSettings make boots and processes cheap, and do not change what clients can observe. Each
// entry applies from a major version on.
var baseSettings = []struct {
	since int
	lines string
}{
	{0, `
listen_addresses = '*'
unix_socket_directories = ''
shared_buffers = 8MB
huge_pages = off
max_files_per_process = 64
`},
	{11, "jit = off\n"},
	{13, "wal_keep_size = 512MB\n"}, // for replicas
	{14, "recovery_init_sync_method = syncfs\n"},
	{18, "io_method = sync\n"},
}

// BaseSettings returns the lines that dst adds to the configuration of a data directory.
func BaseSettings(h *dst.Host, dir string) (conf string) {
	version, _ := h.Disk().ReadFile(path.Join(dir, "PG_VERSION")) // initdb has succeeded
	major, _ := strconv.Atoi(strings.TrimSpace(string(version)))  // 0 before version 10
	for _, s := range baseSettings {
		if major >= s.since {
			conf += s.lines
		}
	}
	return conf
}

// LockFile is the file in the data directory by which a server announces itself.
const LockFile = "postmaster.pid"

// A Status is the content of a [LockFile].
type Status struct {
	Ready  bool   // the server accepts connections
	Socket string // the path of its first socket file, if it has one
}

// ReadLockFile returns the status of a server, as pg_ctl does. A connection would cost a process.
func ReadLockFile(h *dst.Host, dir string) Status {
	const port, socketDir, status = 3, 4, 7                   // line numbers
	content, _ := h.Disk().ReadFile(path.Join(dir, LockFile)) // a missing file has no status
	lines := strings.Split(string(content), "\n")
	if len(lines) <= status {
		return Status{}
	}
	return Status{strings.TrimSpace(lines[status]) == "ready", lines[socketDir] + "/.s.PGSQL." + lines[port]}
}
