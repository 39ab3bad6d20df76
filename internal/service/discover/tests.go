package discover

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
)

// This file offers the rules of a search to dst hunt, which tries them on a module's tests.

// A SchemaFile is a directory of migrations or a file of SQL.
type SchemaFile struct {
	Path  string
	IsDir bool
}

// A Command is the main package in a directory, and its arguments.
type Command struct {
	Dir  string
	Args []string
}

// SchemaSources returns the files and the commands in a module's directory that may create the tables
// of a server, the most likely first.
func SchemaSources(module string, server customary.Server) (files []SchemaFile, commands []Command) {
	tool, schemas := FindSchemas(programs.Location{ModuleDir: module}, server)
	for _, path := range schemas {
		files = append(files, SchemaFile{path, gocmd.IsDir(path)})
	}
	if tool != nil {
		return files, []Command{{tool.Dir, nil}, {tool.Dir, []string{"up"}}}
	}
	dirs, _ := filepath.Glob(filepath.Join(module, "cmd", "*")) // the module's path may be a bad pattern
	for _, dir := range append([]string{module, filepath.Join(module, "cmd")}, dirs...) {
		if isMain(dir) {
			for _, args := range surveyDirs(module, dir, filepath.Join(module, "cmd")).migrateCommands(nil) {
				commands = append(commands, Command{dir, args})
			}
		}
	}
	return files, first(commands, maxSchemas)
}

// goFiles returns the names of the Go files in a directory, other than tests.
func goFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // it need not exist
	for _, e := range entries {
		if name := e.Name(); e.Type().IsRegular() && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			names = append(names, name)
		}
	}
	return names
}

func isMain(dir string) bool {
	return slices.ContainsFunc(goFiles(dir), func(name string) bool {
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.PackageClauseOnly)
		return err == nil && f.Name.Name == "main"
	})
}

// surveyDirs reads the packages in some directories of a module.
func surveyDirs(module string, dirs ...string) *Survey {
	var packages []programs.Sources
	for _, dir := range dirs {
		packages = append(packages, programs.Sources{Dir: dir, Files: goFiles(dir)})
	}
	return NewSurvey(programs.Location{Dir: dirs[0], ModuleDir: module}, packages)
}

// A Way is a set of variables, as NAME=value, that may lead tests to a server.
type Way struct {
	Variables []string
	Doubtful  bool // their names say nothing of a server
}

// Addresses returns the ways in which some variables, which tests have read, may lead to a server.
// With vague, it also tries names such as STORE_URL and TEST_DB, one at a time.
func Addresses(names []string, a customary.Address, vague bool) (ways []Way) {
	const mostVague = 2
	add := func(w Way) {
		if !slices.ContainsFunc(ways, func(old Way) bool { return slices.Equal(old.Variables, w.Variables) }) {
			ways = append(ways, w)
		}
	}
	for _, st := range styles {
		var all Way
		locates := false // the other parts mostly have defaults
		for _, name := range names {
			// Drivers read their own variables, whatever the test needs.
			if value := valueFor(withoutTest(name), a, st); value != "" && !driverVariable.MatchString(name) {
				_, part := customary.Variable(name)
				all.Variables, locates = append(all.Variables, name+"="+value), locates || locatesServer(part)
			}
		}
		if locates {
			add(all)
		}
	}
	for _, name := range names {
		part, ok := vagueAddress(name)
		if ok && vague && a.Kind.SQL() && len(ways) < len(styles)+mostVague && part != customary.Host {
			add(Way{[]string{name + "=" + a.Value(part)}, true})
		}
	}
	return ways
}

var driverVariable = regexp.MustCompile(`^PG[A-Z]+$`)

func locatesServer(part customary.Part) bool {
	return part == customary.URL || part == customary.DSN || part == customary.HostPort || part == customary.Host
}

// withoutTest removes the words that would keep a service from getting a variable.
func withoutTest(name string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(name, "_"), func(w string) bool { return w == "TEST" || w == "TESTS" }), "_")
}
