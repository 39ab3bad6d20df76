package simpostgres

import (
	"path/filepath"
	"slices"
	"strconv"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/migration"
	"github.com/dstkit/dst/internal/server/postgres"
	"github.com/dstkit/dst/sched"
)

const defaultPort = 5432

// A cluster is the checked form of Options.
type cluster struct {
	schema
	bin      string
	port     uint16
	settings settings
	creation *postgres.Initdb // nil for the C locale and no further arguments
}

// newCluster reads the real machine. It does so in kernel context, where that takes no part in the run.
func newCluster(h *dst.Host, opts Options) (*cluster, error) {
	sched.Enter()
	defer sched.Leave()
	program, err := installed.Find(filepath.Join(opts.Bin, "postgres"))
	if err == nil {
		program, err = filepath.EvalSymlinks(program) // the other programs are beside the target
	}
	if err != nil {
		return nil, err
	}
	c := &cluster{bin: filepath.Dir(program)}
	c.template = opts.Tool.Template
	if c.settings, err = newSettings(opts.Settings); err != nil {
		return nil, err
	}
	c.creation = c.settings.takeInitdb()
	if c.port, err = c.settings.port(); err != nil {
		return nil, err
	}
	if c.catalog, err = newCatalog(opts); err != nil {
		return nil, err
	}
	if c.setup, err = server.NewSetup(h, opts.Setup, opts.SetupEnv); err != nil {
		return nil, err
	}
	if c.schema.settings = c.settings.forSchema(); c.setup != nil { // its arguments may hold the server's URL
		c.schema.settings["port"], c.schema.settings["ssl"] = strconv.Itoa(int(c.port)), strconv.FormatBool(c.settings.on("ssl"))
	}
	if c.steps, err = migration.Read(opts.Migrations, migration.PostgreSQL); opts.Schema != "" {
		c.steps = append(c.steps, migration.Step{File: schemaFile, Script: opts.Schema})
	}
	return c, err
}

func (c *cluster) sslMode() string {
	if c.settings.on("ssl") {
		return "verify-full"
	}
	return "disable"
}

func (c *cluster) command(name string, args ...string) func() error {
	return dst.Command(filepath.Join(c.bin, name), args...)
}

// install gives a host the cluster's initial data directory.
func (c *cluster) install(h *dst.Host) {
	if c.empty() {
		c.installEmpty(h)
		return
	}
	sched.Enter() // the cost of the key would differ between machines
	key := strconv.Quote(c.emptyKey()) + c.key()
	sched.Leave()
	buildHost := "build"
	if c.setup != nil {
		buildHost = h.Name()
	}
	server.CacheDir(h, DataDir, key, buildHost, c.createSchema)
}

func (c *cluster) emptyKey() (key string) {
	if c.creation != nil {
		server.Atomically(func() { key = c.creation.Key() })
	}
	return c.bin + key
}

func (c *cluster) installEmpty(h *dst.Host) {
	server.CacheDir(h, DataDir, c.emptyKey(), "build", c.initdb)
}

func (c *cluster) installLocales(h *dst.Host) {
	if c.creation != nil {
		c.creation.InstallLocales(h)
	}
}

func (c *cluster) initdb(w *dst.World, h *dst.Host) {
	attempts := [][]string{{"--no-locale"}}
	if c.installLocales(h); c.creation != nil {
		attempts = c.creation.Attempts()
	}
	var err error
	for _, args := range attempts {
		args = slices.Concat([]string{"--encoding", "UTF8"}, args, []string{"--pgdata", DataDir, "--username", initial, "--auth", "trust", "--wal-segsize", "1", "--no-sync"})
		if err = server.Run(h, c.command("initdb", args...), "TZ=UTC"); err == nil {
			break
		}
	}
	if err != nil {
		w.Fatalf("initdb: %v: %s", err, lastProblem(h))
	}
	s := &Server{h, w, c}
	s.extend("postgresql.conf", postgres.BaseSettings(h, DataDir))
}
