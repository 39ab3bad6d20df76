package mysql

import (
	"fmt"
	"path"
	"path/filepath"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
)

// Options are those options of simmysql that only dst itself sets.
type Options struct {
	// Template, if not empty, names a dump of the database with the schema: see [Installation.Dump].
	Template string
}

func dumpFile(template string) string { return path.Join(DataDir, template+".sql") }

// Dump saves the content of a database under the name template, in the data directory of a running
// server. The server has no statement that copies a database.
func (in Installation) Dump(h *dst.Host, database, template string) (err error) {
	var program string
	if server.Atomically(func() { program, err = findNear(filepath.Dir(in.Client), "mariadb-dump", "mysqldump") }); err != nil {
		return err
	}
	return runClient(h, program, "--result-file="+dumpFile(template), "--routines", "--events", "--hex-blob", "--skip-add-drop-table",
		"--skip-add-locks", "--skip-disable-keys", "--loose-set-gtid-purged=OFF", "--", database)
}

// Restore fills an empty database with the result of [Installation.Dump].
func (in Installation) Restore(h *dst.Host, template, database string) error {
	return runClient(h, in.Client, "--comments", "--database="+database, "--execute=source "+dumpFile(template))
}

func runClient(h *dst.Host, program string, args ...string) error {
	login := []string{"--no-defaults", "--socket=" + Socket, "--user=root", "--default-character-set=utf8mb4"}
	if err := server.Run(h, dst.Command(program, append(login, args...)...)); err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, LastProblem(h))
	}
	return nil
}
