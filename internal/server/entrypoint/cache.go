//go:build linux

package entrypoint

import (
	"fmt"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
)

// A recipe is everything that a cached data directory depends on, besides the server.
type recipe struct {
	step    string // names the build function
	args    []string
	files   []file // that the build finds on its disk
	scripts scripts
	names   []string
}

// buildVariables are the container's variables that affect a cached directory.
var buildVariables = []string{"TZ", "LANG", "LC_ALL", "LC_COLLATE", "LC_CTYPE", "POSTGRES_INITDB_ARGS", "PGOPTIONS", "PGTZ", "PGCLIENTENCODING", "PGDATESTYLE"}

// logFile holds the output of the build, in the cached directory.
const logFile = "/dst.log"

// cached fills the empty data directory with the result of build, and returns the lines that build
// has printed. Build is passed a container in another world, and must not use c. If it returns a
// nonzero status, the directory stays empty.
func (c *Container) cached(r recipe, build func(*Container) int) (log []string, ok bool) {
	dir, image, installation := c.DataDir(), c.Image, c.Server
	env := []string{"PGDATA=" + dir}
	for _, name := range buildVariables {
		if value := c.secret(name); value != "" {
			env = append(env, name+"="+value)
		}
	}
	var key strings.Builder
	server.Atomically(func() {
		fmt.Fprintf(&key, "%q %t %q %q %q %q %q", installation.Program, image.alpine(), r.step, env, r.args, r.names, r.files)
		for _, f := range r.scripts {
			fmt.Fprintf(&key, "\n%q %d %s", f.path, len(f.text), f.text)
		}
	})
	server.CacheDir(c.Host, dir, key.String(), "build", func(w *dst.World, h *dst.Host) {
		defer server.Watch(w, h, "the initialization of the container")()
		var output []byte
		b := &Container{Host: h, Image: image, Server: installation, Env: env, Advanced: func() {}}
		b.Output = func(_ int, line []byte) { output = append(output, line...) }
		b.installLocales()
		for _, f := range slices.Concat(r.files, r.scripts) {
			b.write(f.path, f.text)
		}
		status := build(b)
		if server.KillChildren(h); status != 0 {
			b.removeAll(dir)
			_ = h.Disk().MkdirAll(dir) // CacheDir reports if it is missing
			return
		}
		server.Atomically(func() { b.write(dir+logFile, string(output)) })
	})
	if !c.exists(dir + logFile) {
		return nil, false
	}
	for l := range strings.Lines(c.read(dir + logFile)) {
		log = append(log, strings.TrimSuffix(l, "\n"))
	}
	c.removeAll(dir + logFile)
	return log, true
}

func (c *Container) removeAll(name string) { server.RemoveAll(c.Host, name) }

// shutDown stops a server, and returns its exit status.
func shutDown(p *server.Process, sig syscall.Signal) int {
	p.Signal(sig)
	return p.Wait()
}
