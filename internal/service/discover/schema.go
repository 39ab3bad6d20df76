package discover

import (
	"cmp"
	"go/parser"
	"go/token"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

const maxSchemas = 4 // directories and files of SQL to try for one database

var (
	createTable  = regexp.MustCompile(`(?i)\bcreate\s+(\w+\s+)?table\b`)
	migrateWord  = regexp.MustCompile(`^-{0,2}((db[:_-]?)?migrat(e|ion)([:_-](up|db))?|(init|setup)-?db)$`)
	migrateName  = regexp.MustCompile(`(^|_)(MIGRATE|AUTOMIGRATE|(RUN|AUTO|APPLY|ENABLE)_MIGRATIONS?|MIGRATE_ON_START(UP)?)$`)
	numberedFile = regexp.MustCompile(`^[Vv]?\d`)
	otherEngine  = regexp.MustCompile(`sqlite|mssql|sqlserver|oracle|clickhouse|cassandra|spanner|cockroach|crdb`)
	sampleDir    = regexp.MustCompile(`(^|/)(tests?|testdata|fixtures?|examples?|docs?)/`)
)

// createSchema tries the project's ways to create tables, for a service that may lack them.
func (s *Search) createSchema(o *Observation) *Observation {
	for _, d := range o.Plan.Servers {
		if d.Program == "" || !d.Kind.SQL() || d.GivenSchema || !o.Reached(d) || o.Serves() && o.hasTables(d.Host) && !o.NoTable[d.Host] {
			continue
		}
		rank := func(o *Observation) []int {
			return []int{count(o.Serves()), o.reachedCount(), count(!o.NoTable[d.Host]), count(o.hasTables(d.Host))}
		}
		for plan := range s.schemaPlans(o, d) {
			if s.isNew(o, plan) {
				if next := s.provision(s.observe(plan)); next.Booted && slices.Compare(rank(next), rank(o)) > 0 {
					return next
				}
			}
		}
	}
	return nil
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// schemaPlans yields a plan for each way to create the tables of d. The project's own code comes
// before its SQL files, because only that writes a version table.
func (s *Search) schemaPlans(o *Observation, d service.Server) iter.Seq[observer.Plan] {
	return func(yield func(observer.Plan) bool) {
		d.Migrations, d.Schema = "", ""
		base := withServer(o.Plan, d)
		plans := []observer.Plan{base}
		for _, name := range s.Survey.names(o.Output, migrateName.MatchString) {
			plans[0] = withVariable(plans[0], service.Variable{Name: name, Value: "true"})
		}
		migrate := func(pkg string, args ...string) observer.Plan {
			plan := base
			plan.Migration = service.Program{Package: pkg, Args: args}
			return plan
		}
		if s.Simulation.Link(s.Survey.service) {
			for _, args := range s.Survey.migrateCommands(base.Args) {
				plans = append(plans, migrate(s.Survey.service.Path, args...))
			}
		}
		for _, plan := range plans {
			if !yield(plan) {
				return
			}
		}
		tool, schemas := FindSchemas(s.Survey.service, d.Kind)
		if tool != nil && s.Simulation.Link(*tool) && (!yield(migrate(tool.Path)) || !yield(migrate(tool.Path, "up"))) {
			return
		}
		for _, name := range schemas {
			if d.Migrations, d.Schema = "", name; gocmd.IsDir(name) {
				d.Migrations, d.Schema = name, ""
			}
			if !yield(withServer(base, d)) {
				return
			}
		}
	}
}

// migrateCommands returns the arguments with which the program may apply its migrations. The flags
// among the user's arguments may say where the database is.
func (s *Survey) migrateCommands(userArgs []string) (list [][]string) {
	var flags []string
	if i := slices.IndexFunc(userArgs, func(arg string) bool { return strings.HasPrefix(arg, "-") }); i >= 0 {
		flags = userArgs[i:]
	}
	var words []string
	for _, literal := range slices.Sorted(maps.Keys(s.literals)) {
		if word, _, _ := strings.Cut(literal, " "); migrateWord.MatchString(word) && (word == literal || strings.ContainsAny(literal, "[<")) {
			words = appendNew(words, word)
		}
	}
	slices.SortFunc(words, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	for _, word := range words[:min(len(words), 2)] {
		forms := [][]string{{word}}
		if s.switches[word] {
			forms = [][]string{{"--" + word}}
		} else if s.literals["up"] {
			forms = append(forms, []string{word, "up"})
		}
		for _, form := range forms {
			if list = append(list, slices.Concat(form, flags)); flags != nil {
				list = append(list, slices.Concat(flags, form))
			}
		}
	}
	return list
}

// FindSchemas looks through the module of p for a main package that applies migrations, and for the
// directories of migrations and the files of SQL that may suit a server, the most likely first.
func FindSchemas(p programs.Location, server customary.Server) (tool *programs.Location, schemas []string) {
	scores := map[string]int{}
	root := p.ModuleDir
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, e fs.DirEntry, err error) error { // it skips what it cannot read
		dir, file := path.Dir(name), filepath.Join(root, name)
		switch {
		case err != nil || name == ".":
		case e.IsDir():
			if e.Name()[0] == '.' || e.Name() == "vendor" || e.Name() == "node_modules" || gocmd.Exists(filepath.Join(file, "go.mod")) {
				return fs.SkipDir
			}
		case !e.Type().IsRegular():
		case path.Ext(name) == ".go" && tool == nil && strings.Contains(path.Base(dir), "migrat") && !sampleDir.MatchString(name) && filepath.Dir(file) != p.Dir:
			if f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.PackageClauseOnly); err == nil && f.Name.Name == "main" {
				tool = &programs.Location{Path: path.Join(p.Module, dir), Dir: filepath.Dir(file), Module: p.Module, ModuleDir: root, Version: p.Version}
			}
		case path.Ext(name) == ".sql":
			score, suits := schemaScore(strings.ToLower(name), server)
			if data, _ := os.ReadFile(file); !suits || !createTable.Match(data) {
				break
			}
			if dir != "." && (numberedFile.MatchString(e.Name()) || strings.Contains(path.Base(dir), "migrat")) {
				file, score = filepath.Dir(file), score+1
			}
			scores[file], schemas = score, appendNew(schemas, file)
		}
		return nil
	})
	slices.SortStableFunc(schemas, func(a, b string) int { return cmp.Or(scores[b]-scores[a], len(a)-len(b)) })
	return tool, schemas[:min(len(schemas), maxSchemas)]
}

// schemaScore judges a file of SQL by its path.
func schemaScore(name string, server customary.Server) (score int, suits bool) {
	names := func(s customary.Server) bool {
		return slices.ContainsFunc(s.Names(), func(word string) bool { return strings.Contains(name, word) })
	}
	if !sampleDir.MatchString(name) {
		score += 4
	}
	if names(server) {
		return score + 2, true
	}
	return score, !otherEngine.MatchString(name) && !slices.ContainsFunc(customary.Servers, names)
}
