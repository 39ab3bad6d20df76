package hunt

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/link"
)

// dockerClient matches the import paths of the Docker clients, and the modules that provide them.
var dockerClient = regexp.MustCompile(`testcontainers/testcontainers-go|ory(-am)?/dockertest|fsouza/go-dockerclient|(docker/docker|moby/moby)(/client)?$`)

// optional returns the optional packages that the tests of each package need, by import path.
func (b *builder) optional(packages []*pkg) (map[string][]link.Optional, error) {
	needs, with := map[string][]link.Optional{}, b.settings.With
	var candidates []string // listing the dependencies of all tests would slow every hunt
	for _, p := range packages {
		if with.Docker {
			needs[p.ImportPath] = append(needs[p.ImportPath], link.Docker)
		} else if p.Error == nil && p.Module != nil && requires(p.Module.Dir, dockerClient.MatchString) {
			candidates = append(candidates, p.ImportPath)
		}
	}
	deps, err := b.dependencies(candidates...)
	for _, path := range candidates {
		if slices.ContainsFunc(deps[path], dockerClient.MatchString) {
			needs[path] = append(needs[path], link.Docker)
		}
	}
	return needs, err
}

// dependencies returns the import paths of what the tests of each package link. It takes a go command.
func (b *builder) dependencies(importPaths ...string) (map[string][]string, error) {
	if len(importPaths) == 0 {
		return nil, nil
	}
	type listed struct {
		ImportPath string
		Deps       []string
	}
	list, err := gocmd.Decode[listed](b.simulated("list", append([]string{"-e", "-test", "-json=ImportPath,Deps"}, importPaths...)...))
	deps := map[string][]string{}
	for _, l := range list {
		if path, isTest := strings.CutSuffix(l.ImportPath, ".test"); isTest {
			for _, dep := range l.Deps {
				dep, _, _ = strings.Cut(dep, " ") // as in "p [q.test]"
				deps[path] = append(deps[path], dep)
			}
		}
	}
	return deps, err
}

// requires reports whether the module in dir depends on one whose path matches.
func requires(dir string, match func(module string) bool) bool {
	for _, name := range []string{"go.mod", "go.sum"} {
		data, _ := os.ReadFile(filepath.Join(dir, name)) // a missing file names no module
		if slices.ContainsFunc(strings.Fields(string(data)), match) {
			return true
		}
	}
	return false
}
