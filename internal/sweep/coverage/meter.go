package coverage

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Meter finds the code that the runs of one sweep reach, from the counters of go test -cover.
// Meters must not be used concurrently, not even different ones.
type Meter struct {
	seen     []bool // by index in the counters: a run has counted there
	packages []*meteredPackage
}

// A meteredPackage is what a Meter knows about a package.
type meteredPackage struct {
	*coveredPackage
	boots   uint64 // of programs with the package, when the last run started
	listed  bool   // the sweep has it, and has been told of its sites
	changed bool
	reached map[counter]bool
	told    []progress // by site
}

// A counter identifies a block within its package.
type counter struct{ function, block int }

// A progress says how close runs have come to a site.
type progress int

const (
	unlisted progress = iota // an error branch whose function has not run
	unreached
	tested
	reached
)

// Measure calls run, and returns the sites that are new or that it came closer to than earlier runs.
// What go test reports does not change.
func (m *Meter) Measure(run func()) []report.Site {
	// Other tests and the reruns of a diagnosis count too, so their counts are set aside meanwhile.
	counters, aside := linked.CoverageCounters(), map[int]uint32{}
	m.update()
	m.scan(counters, func(i int, _ *meteredPackage, _ counter) { aside[i] = atomic.SwapUint32(&counters[i], 0) })
	defer func() {
		for i, n := range aside {
			if testing.CoverMode() == "set" {
				atomic.StoreUint32(&counters[i], 1)
			} else {
				atomic.AddUint32(&counters[i], n)
			}
		}
	}()
	run()
	booted := m.update()
	m.scan(counters, func(i int, p *meteredPackage, c counter) { m.seen[i], p.reached[c], p.changed = true, true, true })
	var sites []report.Site
	for i, p := range m.packages {
		// The packages of a program that only other tests run are not this test's business.
		if p.changed || !p.listed && (p.boots == 0 || booted[i]) {
			sites = append(sites, p.news()...)
		}
	}
	return sites
}

// update adds the packages that have been registered since its last call, and reports for each
// package whether a program with it has booted since then.
func (m *Meter) update() (booted []bool) {
	for i := 0; ; i++ {
		meta, dir, boots := linked.CoveredPackage(i)
		if meta == nil {
			return booted
		}
		if i == len(covered) {
			covered = append(covered, loadPackage(meta, dir))
		}
		if i == len(m.packages) {
			m.packages = append(m.packages, &meteredPackage{coveredPackage: covered[i], reached: map[counter]bool{}})
		}
		booted = append(booted, boots > m.packages[i].boots)
		m.packages[i].boots = boots
	}
}

// scan calls f for each counter that is not zero, and that no earlier run has counted in.
func (m *Meter) scan(counters []uint32, f func(index int, p *meteredPackage, c counter)) {
	// The counters of a function that has run follow their number, and the IDs of its package and itself.
	const header = 3
	if m.seen == nil {
		m.seen = make([]bool, len(counters))
	}
	load := func(i int) int { return int(atomic.LoadUint32(&counters[i])) } // parallel tests may be counting
	for i := 0; i+header < len(counters); i++ {
		n := load(i)
		if n == 0 {
			continue
		}
		pkg, fn, first := load(i+1)-1, load(i+2), i+header
		if i = first + n - 1; i >= len(counters) || pkg < 0 || pkg >= len(m.packages) || len(m.packages[pkg].meta.functions) == 0 {
			continue
		}
		for block := range n {
			if !m.seen[first+block] && load(first+block) != 0 {
				f(first+block, m.packages[pkg], counter{fn, block})
			}
		}
	}
}

// news returns the sites whose progress has changed since its last call.
func (p *meteredPackage) news() (sites []report.Site) {
	if !p.listed {
		p.told = make([]progress, len(p.sites))
	}
	p.listed, p.changed = true, false
	for i, s := range p.sites {
		now := unlisted
		switch {
		case p.reached[s.body]:
			now = reached
		case s.Kind != report.ErrorBranch:
			now = unreached
		case p.reached[s.condition]:
			now = tested
		case p.reached[s.entry]:
			now = unreached
		}
		if now > p.told[i] {
			p.told[i], s.Reached, s.Tested = now, now == reached, now >= tested && s.Kind == report.ErrorBranch
			sites = append(sites, s.Site)
		}
	}
	return sites
}

// A coveredPackage is a package that is instrumented for coverage.
type coveredPackage struct {
	meta  metadata // empty for the standard library and the simulator
	sites []codeSite
}

// covered holds the packages in the order of their registration.
var covered []*coveredPackage

// problems says why some of those have no sites.
var problems notice.List

// Problems returns a notice for each package whose code a [Meter] could not list.
func Problems() notice.List { return problems }

// loadPackage finds the sites of a package. The standard library and the simulator have none.
func loadPackage(data []byte, dir string) *coveredPackage {
	p := new(coveredPackage)
	meta, err := decodeMetadata(data)
	if err == nil && (dir == "" || isSimulator(meta.path)) {
		return p
	}
	if err == nil {
		p.meta = meta
		dir, err = sourceDir(meta.path, dir)
	}
	if err == nil {
		p.sites, err = findSites(meta, dir)
	}
	if err != nil {
		problems.Add(notice.PointsWithoutCode.With(meta.path, err))
	}
	return p
}

func isSimulator(pkg string) bool {
	below, ok := strings.CutPrefix(pkg+"/", simulator+"/")
	return ok && !strings.HasPrefix(below, "examples/") && !strings.HasPrefix(below, "testdata/")
}

// simulator is the import path of package dst.
const simulator = "github.com/dstkit/dst"

// sourceDir returns the directory of a package, given the one that the compiler saw. After -trimpath,
// or on another machine, only those of the test's own module can be found.
func sourceDir(pkg, compiled string) (string, error) {
	if _, err := os.Stat(compiled); err == nil && path.IsAbs(compiled) {
		return compiled, nil
	}
	root, module, _ := findModule(testbin.Dir)
	if below, ok := strings.CutPrefix(pkg+"/", module+"/"); ok {
		return filepath.Join(root, below), nil
	}
	return "", fmt.Errorf("its source is not in %s; build without -trimpath, on the machine that runs the test", compiled)
}
