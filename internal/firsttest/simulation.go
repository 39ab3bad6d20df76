package firsttest

import (
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/kernel/installed"
)

//go:embed observer/*.go
var observerSource embed.FS

// A simulation is a test binary with the service and package observer.
type simulation struct {
	test   *Test
	goTest func(dir string, args ...string) error
	dir    string  // temporary; has the binary
	tool   *target // a program of the module that applies migrations, or nil
	linked bool    // the binary has it

	// Requests that have ended the service are left out of later runs with the same databases.
	ended    []*observation
	endedKey string
}

// link adds a program to the binary, and reports whether that builds.
func (s *simulation) link(tool *target) bool {
	if s.tool == nil {
		s.tool = tool
		s.linked = s.build() == nil
	}
	return s.linked
}

// build compiles the binary without writing to the user's tree: the package exists only in an
// overlay, and a separate module is replaced by a temporary one.
func (s *simulation) build() error {
	t := s.test
	module, parent := t.place.module, t.place.dir
	if t.place.separate {
		module = filepath.Join(s.dir, filepath.Base(module))
		parent = module
		if err := prepareModule(module, t.target); err != nil {
			return err
		}
	}
	dir := filepath.Join(parent, "dstobserver")
	files := map[string][]byte{}
	entries, err := observerSource.ReadDir("observer")
	for i := 0; err == nil && i < len(entries); i++ {
		files[entries[i].Name()], err = observerSource.ReadFile("observer/" + entries[i].Name())
	}
	if err != nil {
		return err
	}
	if files["service_test.go"], err = t.observerTest(dir, s.tool); err != nil {
		return err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		overlay.Replace[filepath.Join(dir, name)] = s.file(name)
		if err := os.WriteFile(s.file(name), files[name], 0o600); err != nil {
			return err
		}
	}
	data, err := json.Marshal(overlay)
	if err = cmp.Or(err, os.WriteFile(s.file("overlay.json"), data, 0o600)); err != nil {
		return err
	}
	if err := s.goTest(module, "-c", "-vet=off", "-o", s.file("observer.test"), "-overlay", s.file("overlay.json"), relative(module, dir)); err != nil {
		return fmt.Errorf("cannot build %s for simulation: %v", t.target.ImportPath, err)
	}
	return nil
}

func (s *simulation) file(name string) string { return filepath.Join(s.dir, name) }

// observe runs the service, again and without the request if one of the observer's ends it.
func (s *simulation) observe(plan observer.Plan, seed int) (*observation, error) {
	const maxSkipped = 16
	if k := key(plan); k != s.endedKey {
		s.ended, s.endedKey = nil, k
	}
	for {
		plan.Skip = nil
		for _, e := range s.ended {
			plan.Skip = append(plan.Skip, *e.Pending)
		}
		o, err := s.run(plan, seed)
		if err != nil {
			return nil, err
		}
		if o.Pending == nil || len(s.ended) == maxSkipped {
			for _, e := range s.ended {
				o.addNeeds(e)
			}
			return o, nil
		}
		s.ended = append(s.ended, o)
	}
}

func (s *simulation) run(plan observer.Plan, seed int) (*observation, error) {
	report, events := s.file(observer.ReportFile), s.file("events.json")
	data, err := json.Marshal(plan)
	if err = errors.Join(err, os.WriteFile(s.file(observer.PlanFile), data, 0o600), os.RemoveAll(report), os.RemoveAll(events)); err != nil {
		return nil, err
	}
	cmd := exec.Command(s.file("observer.test"), "-test.timeout=5m", "-dst.shrink=0", "-dst.events="+events, fmt.Sprint("-dst.seed=", seed))
	cmd.Dir = s.dir
	cmd.Env = slices.DeleteFunc(append(cmd.Environ(), "TMPDIR="+s.dir), func(v string) bool {
		return strings.HasPrefix(v, "DST_") && !strings.HasPrefix(v, "DST_LIMITS=") && !strings.HasPrefix(v, installed.PathVariable+"=")
	})
	output, status := cmd.CombinedOutput() //dst:ignore escape the simulation is a process of its own

	o := &observation{plan: plan}
	reportData, reportErr := os.ReadFile(report)
	eventData, eventErr := os.ReadFile(events)
	runs, err := event.ParseRuns(eventData)
	if err = cmp.Or(reportErr, eventErr, err, json.Unmarshal(reportData, &o.Report)); err != nil {
		return nil, fmt.Errorf("the simulation did not finish (%v):\n%s", cmp.Or(status, err), text.Shorten(string(output), 4000))
	}
	o.read(runs[0], s.test.target.shortName())
	return o, nil
}
