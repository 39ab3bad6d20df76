package mysql

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
)

// Options are those options of simmysql that only dst itself sets.
type Options struct {
	// Template, if not empty, names a dump of the database with the schema: see [Installation.Dump].
	Template string

	LargeLog bool // see [Installation]
}

func dumpFile(template string) string { return path.Join(DataDir, template+".sql") }

// asRoot are the options with which a client logs in.
var asRoot = []string{"--no-defaults", "--socket=" + Socket, "--user=root", "--default-character-set=utf8mb4"}

// Dump saves the content of a database under the name template, in the data directory of a running
// server. The server has no statement that copies a database.
//
// Most tests need no copy, so Dump leaves out what it cannot read, such as a view of a dropped table.
// If there is no dump at all, [Installation.Restore] reports that.
func (in Installation) Dump(h *dst.Host, database, template string) {
	var program string
	var err error
	if server.Atomically(func() { program, err = findNear(filepath.Dir(in.Client), "mariadb-dump", "mysqldump") }); err != nil {
		return
	}
	_ = server.Run(h, dst.Command(program, slices.Concat(asRoot, []string{
		"--result-file=" + dumpFile(template), "--routines", "--events", "--hex-blob", "--force", "--skip-lock-tables",
		"--skip-add-drop-table", "--skip-add-locks", "--skip-disable-keys", "--loose-set-gtid-purged=OFF", "--", database,
	})...))
}

// Restore fills an empty database with the result of [Installation.Dump]. It skips what the server
// refuses, as Dump does.
func (in Installation) Restore(h *dst.Host, template, database string) error {
	shell := []string{"-c", `exec "$@" <"$0"`, dumpFile(template), in.Client}
	if err := server.Run(h, dst.Command("/bin/sh", slices.Concat(shell, asRoot, []string{"--comments", "--force", "--database=" + database})...)); err != nil {
		return fmt.Errorf("loading the result of mysqldump: %w: %s", err, LastProblem(h))
	}
	return nil
}
