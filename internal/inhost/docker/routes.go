//go:build dstsim

package docker

import (
	"net/http"
	"strings"
)

// A route maps requests to a handler. The * in its pattern matches the name of an object, which may
// have slashes.
type route struct {
	pattern string
	handle  func(*engine, *call) error
}

// routes are tried in their order. An http.ServeMux would depend on the tested module's GODEBUG.
var routes = []route{
	{"GET /_ping", (*engine).ping},
	{"GET /version", (*engine).version},
	{"GET /info", (*engine).info},

	{"GET /images/json", (*engine).listImages},
	{"GET /images/*/json", (*engine).inspectImage},
	{"POST /images/create", (*engine).pull},
	{"DELETE /images/*", (*engine).removeImage},
	{"POST /build", (*engine).build},
	{"POST /session", (*engine).build},
	{"POST /grpc", (*engine).build},

	{"GET /containers/json", (*engine).list},
	{"POST /containers/create", (*engine).create},
	{"GET /containers/*/json", withContainer((*engine).inspect)},
	{"POST /containers/*/rename", withContainer((*engine).rename)},
	{"POST /containers/*/start", withContainer((*engine).start)},
	{"POST /containers/*/stop", withContainer((*engine).stop)},
	{"POST /containers/*/restart", withContainer((*engine).restart)},
	{"POST /containers/*/kill", withContainer((*engine).kill)},
	{"POST /containers/*/pause", withContainer((*engine).pause)},
	{"POST /containers/*/unpause", withContainer((*engine).unpause)},
	{"POST /containers/*/wait", withContainer((*engine).wait)},
	{"DELETE /containers/*", withContainer((*engine).remove)},
	{"GET /containers/*/logs", withContainer((*engine).logs)},
	{"POST /containers/*/attach", withContainer((*engine).attach)},
	{"GET /containers/*/archive", withContainer((*engine).copyFrom)},
	{"PUT /containers/*/archive", withContainer((*engine).copyTo)},
	{"POST /containers/*/exec", withContainer((*engine).createExec)},
	{"POST /exec/*/start", (*engine).startExec},
	{"GET /exec/*/json", (*engine).inspectExec},

	{"GET /networks", (*engine).listNetworks},
	{"POST /networks/create", (*engine).createNetwork},
	{"GET /networks/*", withNetwork((*engine).inspectNetwork)},
	{"POST /networks/*/connect", withNetwork((*engine).connect)},
	{"POST /networks/*/disconnect", withNetwork((*engine).disconnect)},
	{"DELETE /networks/*", withNetwork((*engine).removeNetwork)},

	{"GET /volumes", (*engine).listVolumes},
	{"POST /volumes/create", (*engine).createVolume},
	{"GET /volumes/*", (*engine).inspectVolume},
	{"DELETE /volumes/*", (*engine).removeVolume},

	{"POST /*/prune", (*engine).prune},
}

func (e *engine) dispatch(r *call) error {
	if strings.Contains(r.query.Get("filters"), composeLabel) {
		return e.lacks(compose)
	}
	method := r.method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	line := method + " " + strings.TrimSuffix(r.path, "/")
	for _, route := range routes {
		before, after, wild := strings.Cut(route.pattern, "*")
		rest, begins := strings.CutPrefix(line, before)
		if name, ends := strings.CutSuffix(rest, after); begins && ends && wild == (name != "") {
			r.name = name
			return route.handle(e, r)
		}
	}
	// Names and IDs may differ in each seed.
	parts := strings.Split(r.path, "/")
	if n := len(parts); n > 3 {
		parts = []string{"", parts[1], "{id}", parts[n-1]}
	}
	return e.lacks("the request " + r.method + " " + strings.Join(parts, "/"))
}

func withContainer(handle func(*engine, *call, *container) error) func(*engine, *call) error {
	return func(e *engine, r *call) error {
		c, err := e.container(r.name)
		if err != nil {
			return err
		}
		return handle(e, r, c)
	}
}

func withNetwork(handle func(*engine, *call, *network) error) func(*engine, *call) error {
	return func(e *engine, r *call) error {
		n, err := e.network(r.name)
		if err != nil {
			return err
		}
		return handle(e, r, n)
	}
}

// The release of Docker whose API is imitated.
const (
	release    = "28.5.2"
	apiVersion = "1.51"
)

func (*engine) ping(r *call) error { return r.send(http.StatusOK, "text/plain", []byte("OK")) }

func (*engine) version(r *call) error {
	return r.reply(http.StatusOK, struct {
		API                              string `json:"ApiVersion"`
		MinAPIVersion, Version, Os, Arch string
	}{apiVersion, "1.24", release, "linux", "amd64"})
}

func (e *engine) info(r *call) error {
	return r.reply(http.StatusOK, struct {
		ID, Name, ServerVersion, OperatingSystem, OSType, Architecture, IndexServerAddress string
		Containers, NCPU                                                                   int
		MemTotal                                                                           int64
	}{"dst", e.host.Name(), release, "dst", "linux", "x86_64", "https://index.docker.io/v1/", len(e.containers), 4, 8 << 30})
}

// prune removes nothing, since the run has no resources to free.
func (*engine) prune(r *call) error { return r.reply(http.StatusOK, struct{ SpaceReclaimed int }{}) }
