//go:build dst

package servers_test

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/entrypoint"
	"github.com/dstkit/dst/internal/server/postgres"
	"github.com/dstkit/dst/internal/world"
)

// A server that is killed between creating a lock file and writing to it leaves the file empty.
func TestContainerStartsAfterKill(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database server many times")
	}
	sibling(t, "postgres", "")
	image, _ := entrypoint.Lookup("postgres")
	installation, err := image.Find()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name, port, lock string
		tmpfs            bool
	}{
		{name: "default", port: "5432", lock: "/var/run/postgresql/.s.PGSQL.5432.lock"},
		{name: "other port", port: "5433", lock: "/tmp/.s.PGSQL.5433.lock"},
		{name: "tmpfs", port: "5432", lock: "/tmp/.s.PGSQL.5432.lock", tmpfs: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				h := w.Host("db")
				start := func() *entrypoint.Container {
					c := &entrypoint.Container{
						Host: h, Image: image, Server: installation,
						Env: []string{"POSTGRES_PASSWORD=x"}, Command: []string{"-p", tt.port},
					}
					startPostgresContainer(w, c)
					return c
				}
				c := start()
				server.KillChildren(h)
				if err := h.Disk().WriteFile(tt.lock, nil); err != nil {
					w.Fatalf("%v", err)
				}
				if tt.tmpfs {
					server.RemoveAll(h, c.DataDir())
				}
				start()
			}, dst.Seeds(1))
		})
	}
}

// startPostgresContainer runs the entry point until its server accepts connections.
func startPostgresContainer(w *dst.World, c *entrypoint.Container) {
	var output []byte
	c.Output = func(_ int, line []byte) { output = append(output, line...) }
	c.Advanced = func() {}
	p := server.Start(c.Host, world.Child{Func: c.Run})
	ready := p.Poll(func() bool {
		var phase entrypoint.Phase
		server.Atomically(func() { phase = c.Phase() })
		return phase == entrypoint.Open && postgres.ReadLockFile(c.Host, c.DataDir()).Ready
	})
	if !ready {
		w.Fatalf("the container has exited:\n%s", output)
	}
}
