//go:build dstsim

package docker

import (
	"net/http"
	"strings"
)

// An apiRoute maps requests to a handler. The * in its pattern matches the name of an object, which may
// have slashes.
type apiRoute struct {
	pattern string
	handle  func(*engine, *call) error
}

// routes are tried in their order. An http.ServeMux would depend on the tested module's GODEBUG.
var routes = []apiRoute{
	{"GET /_ping", (*engine).ping},
	{"GET /version", (*engine).version},
	{"GET /info", (*engine).info},

	{"GET /images/json", filtered((*engine).listImages)},
	{"GET /images/*/json", with((*engine).image, (*engine).inspectImage)},
	{"POST /images/create", (*engine).pull},
	{"DELETE /images/*", with((*engine).image, (*engine).removeImage)},
	{"POST /build", (*engine).build},
	{"POST /session", (*engine).build},
	{"POST /grpc", (*engine).build},

	{"GET /containers/json", filtered((*engine).list)},
	{"POST /containers/create", (*engine).create},
	{"GET /containers/*/json", with((*engine).container, (*engine).inspect)},
	{"POST /containers/*/rename", with((*engine).container, (*engine).rename)},
	{"POST /containers/*/start", with((*engine).container, (*engine).start)},
	{"POST /containers/*/stop", with((*engine).container, (*engine).stop)},
	{"POST /containers/*/restart", with((*engine).container, (*engine).restart)},
	{"POST /containers/*/kill", with((*engine).container, (*engine).kill)},
	{"POST /containers/*/pause", with((*engine).container, (*engine).pause)},
	{"POST /containers/*/unpause", with((*engine).container, (*engine).unpause)},
	{"POST /containers/*/wait", with((*engine).container, (*engine).wait)},
	{"DELETE /containers/*", with((*engine).container, (*engine).remove)},
	{"GET /containers/*/logs", with((*engine).container, (*engine).logs)},
	{"POST /containers/*/attach", with((*engine).container, (*engine).attach)},
	{"GET /containers/*/archive", with((*engine).container, (*engine).copyFrom)},
	{"PUT /containers/*/archive", with((*engine).container, (*engine).copyTo)},
	{"POST /containers/*/exec", with((*engine).container, (*engine).createExec)},
	{"POST /exec/*/start", with((*engine).execution, (*engine).startExec)},
	{"GET /exec/*/json", with((*engine).execution, (*engine).inspectExec)},

	{"GET /networks", filtered((*engine).listNetworks)},
	{"POST /networks/create", (*engine).createNetwork},
	{"GET /networks/*", with((*engine).network, (*engine).inspectNetwork)},
	{"POST /networks/*/connect", with((*engine).network, (*engine).connect)},
	{"POST /networks/*/disconnect", with((*engine).network, (*engine).disconnect)},
	{"DELETE /networks/*", with((*engine).network, (*engine).removeNetwork)},

	{"GET /volumes", filtered((*engine).listVolumes)},
	{"POST /volumes/create", (*engine).createVolume},
	{"GET /volumes/*", with((*engine).volume, (*engine).inspectVolume)},
	{"DELETE /volumes/*", (*engine).removeVolume},

	{"POST /containers/prune", filtered((*engine).pruneContainers)},
	{"POST /networks/prune", filtered((*engine).pruneNetworks)},
	{"POST /volumes/prune", filtered((*engine).pruneVolumes)},
	{"POST /images/prune", filtered((*engine).pruneImages)},
	{"POST /build/prune", (*engine).pruneBuilds},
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

// with returns a handler that finds the object named in the path, and passes it to handle.
func with[T any](find func(*engine, string) (T, error), handle func(*engine, *call, T) error) func(*engine, *call) error {
	return func(e *engine, r *call) error {
		object, err := find(e, r.name)
		if err != nil {
			return err
		}
		return handle(e, r, object)
	}
}

// filtered returns a handler that passes the request's filters to handle.
func filtered(handle func(*engine, *call, filters) error) func(*engine, *call) error {
	return func(e *engine, r *call) error {
		f, err := parseFilters(r)
		if err != nil {
			return err
		}
		return handle(e, r, f)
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
	count := map[status]int{}
	for _, c := range e.containers {
		count[c.status]++
	}
	return r.reply(http.StatusOK, struct {
		ID, Name, ServerVersion, OperatingSystem, OSType, Architecture, IndexServerAddress string
		Containers, ContainersRunning, ContainersPaused, ContainersStopped, Images, NCPU   int
		MemTotal                                                                           int64
	}{
		"dst", e.host.Name(), release, "dst", "linux", "x86_64", "https://index.docker.io/v1/",
		len(e.containers), count[running], count[paused], count[created] + count[exited], len(e.images), 4, 8 << 30,
	})
}
