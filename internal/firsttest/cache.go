package firsttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/discover"
	"github.com/dstkit/dst/internal/service/observer"
)

// build takes the binary from the cache, or compiles it.
func (s *simulation) build() error {
	key := s.binaryKey()
	binary := s.file("observer.test")
	if key != nil && cache.RestoreBinary(key.Name(), binary+".new") == nil {
		s.key = key
		return os.Rename(binary+".new", binary)
	}
	if err := s.compile(); err != nil {
		return err
	}
	s.key = key
	if key != nil {
		_ = cache.KeepBinary(key.Name(), binary) // an error costs the next hunt a link
	}
	return nil
}

// buildSetting matches the variables that may affect the binary or its runs. GOROOT identifies the
// Go version and dst's patches.
var buildSetting = regexp.MustCompile(`^(GO[A-Z0-9]+|CGO_\w+|CC|CXX|DST_LIMITS)=`)

// binaryKey identifies the inputs of the binary, or returns nil if it is not to be cached. The go
// command's build ID will not do, since it does not cover linked programs.
func (s *simulation) binaryKey() *cache.Key {
	t := s.test
	// C libraries and these flags bring in files that go list does not report.
	hiddenInputs := t.runner == programs.Executable || t.invocation.Flags.Has("a", "overlay", "toolexec", "pgo", "modfile")
	if hiddenInputs || !t.options.NoTest {
		return nil
	}
	files, err := t.toolFiles()
	if err != nil {
		return nil
	}
	settings := slices.DeleteFunc(slices.Clone(t.invocation.Env), func(v string) bool { return !buildSetting.MatchString(v) })
	slices.Sort(settings)
	key := cache.Key{}.With(settings...).WithFiles(files...)
	for _, program := range []*target{t.target, s.tool} {
		if program == nil {
			continue
		}
		if program.sources == nil {
			return nil
		}
		key = key.With(program.ImportPath)
		for _, p := range program.sources {
			key = key.WithFiles(p.Inputs...)
		}
	}
	return &key
}

// toolFiles returns the inputs of the binary other than its programs: the go command's settings,
// this command, and dst's library, which may be a clone that is being edited.
func (t *Test) toolFiles() ([]string, error) {
	env, envErr := goJSON[goEnv](t.target.Dir, "env", "-json", "GOWORK", "GOENV")
	command, commandErr := os.Executable()
	library, libraryErr := t.libraryDir()
	if err := cmp.Or(envErr, commandErr, libraryErr); err != nil {
		return nil, err
	}
	files := []string{env[0].GOWORK, env[0].GOENV, command, filepath.Join(t.place.module, "go.mod")}
	err := fs.WalkDir(os.DirFS(library), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains([]string{".git", "testdata"}, entry.Name()) {
			return fs.SkipDir
		}
		switch filepath.Ext(name) {
		case ".go", ".s", ".mod":
			files = append(files, filepath.Join(library, name))
		}
		return err
	})
	return files, err
}

// libraryDir returns the directory of the linked dst module, or "" if it is vendored.
func (t *Test) libraryDir() (string, error) {
	if t.place.separate {
		return gocmd.Source()
	}
	modules, err := goJSON[listedModule](t.place.module, "list", "-m", "-json", gocmd.Module)
	if err != nil {
		return "", err
	}
	return modules[0].Dir, nil
}

// A runCache has observations as JSON, by the names of their keys. The search itself is never
// cached, so it always sees the project's current files.
type runCache struct {
	key     cache.Key
	earlier map[string]json.RawMessage // of the last successful start
	current map[string]json.RawMessage
}

// restoreRuns loads the runs of the last start with the same binary and variables.
func (s *simulation) restoreRuns() {
	options := s.test.options
	hasSetup := slices.ContainsFunc(options.Servers, func(d service.Server) bool { return d.Setup != nil })
	if s.key == nil || hasSetup { // a setup program may read any file of the checkout
		return
	}
	s.runs = &runCache{key: s.key.With(options.Env...).With(options.Args...), current: map[string]json.RawMessage{}}
	data, err := cache.Unseal(cache.Observations, s.runs.key)
	if err == nil {
		_ = json.Unmarshal(data, &s.runs.earlier) // keepRuns has written it
	}
}

// keepRuns stores the runs of a successful start. The user may fix a failed one in ways that no key
// covers, such as by installing an extension of the database.
func (s *simulation) keepRuns() {
	if s.runs != nil {
		data, _ := json.Marshal(s.runs.current)              // the values are valid
		_ = cache.Seal(cache.Observations, s.runs.key, data) // an error costs the next hunt the runs
	}
}

// Run observes the service, unless the cache has a run with the same inputs.
func (s *simulation) Run(plan observer.Plan, seed int) (*discover.Observation, error) {
	if s.runs == nil || s.key == nil {
		return s.run(plan, seed)
	}
	name := runKey(*s.key, plan, seed).Name()
	o := &discover.Observation{Plan: plan}
	err := json.Unmarshal(s.runs.earlier[name], o)
	if err != nil {
		o, err = s.run(plan, seed)
	}
	if err != nil {
		return nil, err
	}
	s.runs.current[name], err = json.Marshal(o)
	return o, err
}

// runKey identifies the inputs of a run.
func runKey(binary cache.Key, plan observer.Plan, seed int) cache.Key {
	data, _ := json.Marshal(plan) // these types have no errors
	key := binary.With(string(data), fmt.Sprint(seed))
	for _, c := range plan.Copies {
		key = key.WithFiles(c.From)
	}
	for _, d := range plan.Servers {
		key = key.WithFiles(d.Program, d.Schema, d.Migrations)
	}
	return key
}
