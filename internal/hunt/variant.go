package hunt

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/base/customary"
)

// variant returns a package like p whose tests run with a guess. It shares p's binary.
func (p *pkg) variant(g guess) *pkg {
	b := p.builder
	s, err := g.apply(p.settings)
	key := s.key()
	if i := slices.IndexFunc(p.variants, func(v *pkg) bool { return v.settings.key() == key }); i >= 0 {
		return p.variants[i]
	}
	if err == nil {
		err = s.resolve(b.work)
	}
	v := new(*p)
	v.settings, v.variants = s, nil
	v.prepare = sync.OnceValue(func() error {
		if err != nil || !g.hasSchema() {
			return err
		}
		defer b.clock.pause()()
		if err := v.linkNamed(); err != nil {
			return err
		}
		return v.warmServers(b.ctx)
	})
	p.variants = append(p.variants, v)
	return v
}

// forAll returns the variant with the guesses of some of the package's tests, or p if they have none.
func (p *pkg) forAll(tests []*Test) *pkg {
	var guesses []guess
	for _, t := range tests {
		guesses = append(guesses, t.guess)
	}
	if g := unite(guesses); len(g) > 0 {
		return p.variant(g)
	}
	return p
}

// ready prepares a variant for its tests, unless that has been done.
func (p *pkg) ready() error {
	if p.prepare == nil {
		return nil
	}
	return p.prepare()
}

// linkNamed adds the programs that the package's settings name to its binary.
func (p *pkg) linkNamed() error {
	b := p.builder
	b.busy.Lock()
	defer b.busy.Unlock()
	next := *p.current.Load()
	all, err := b.compileNamed(p.settings.With, next.programs)
	if err != nil || len(all) == len(next.programs) {
		return err
	}
	dir, err := os.MkdirTemp(p.temp, "named-")
	if err != nil {
		return err
	}
	if next.binary, err = b.link(p, dir, all); err == nil {
		next.programs = all
		p.current.Store(&next)
	}
	return err
}

// newProject reads what a package offers to guesses.
func (p *pkg) newProject() *project {
	base, _ := filepath.Abs(p.builder.work) // without a working directory, the hunt has failed already
	schemas := map[customary.Server][]schema{}
	return &project{
		initVars: p.readAtInit(),
		examples: examplesIn(base, p.Dir, p.Module.Dir),
		missing:  missingFiles(base, p.Dir, p.Module.Dir, filepath.Join(p.Module.Dir, "config"), filepath.Join(p.Module.Dir, "configs")),
		drivers:  sync.OnceValue(p.drivers),
		schemas: func(server customary.Server) []schema {
			if _, ok := schemas[server]; !ok {
				schemas[server] = schemasIn(base, p.Module.Dir, server)
			}
			return schemas[server]
		},
	}
}

// drivers returns the servers whose clients the package's tests link.
func (p *pkg) drivers() (list []customary.Server) {
	if !requires(p.Module.Dir, func(module string) bool { return customary.Driven(module) != "" }) {
		return nil
	}
	defer p.builder.clock.pause()()
	deps, _ := p.builder.dependencies(p.ImportPath) // the package has been built
	return slices.DeleteFunc(slices.Clone(customary.Servers), func(s customary.Server) bool {
		return !slices.ContainsFunc(deps[p.ImportPath], func(path string) bool { return customary.Driven(path) == s })
	})
}

// modulePath returns the path of the module in a directory, or "".
func modulePath(dir string) string {
	data, _ := os.ReadFile(filepath.Join(cmp.Or(dir, "."), "go.mod"))
	return modfile.ModulePath(data)
}
