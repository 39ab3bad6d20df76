package migration

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A flywayFile has a name such as V1.2__add_index.sql.
type flywayFile struct {
	path        string
	prefix      string   // "V", "B", "U", "R", or the event of a callback
	version     []string // without trailing zeros
	description string
}

func compareVersions(a, b flywayFile) int {
	return slices.CompareFunc(a.version, b.version, compareNatural)
}

// parseFlyway parses a name, and reports whether it is that of a migration.
func parseFlyway(name string) (f flywayFile, migration bool) {
	stem, description, separated := strings.Cut(strings.TrimSuffix(path.Base(name), path.Ext(name)), "__")
	f = flywayFile{path: name, prefix: stem, description: strings.ReplaceAll(description, "_", " ")}
	if len(stem) < 2 || !strings.Contains("VBU", stem[:1]) {
		return f, stem == "R" && separated
	}
	version := strings.Split(strings.ReplaceAll(stem[1:], "_", "."), ".")
	if slices.ContainsFunc(version, func(n string) bool { return n == "" || digits(n) != n }) {
		return f, false
	}
	for len(version) > 0 && strings.Trim(version[len(version)-1], "0") == "" {
		version = version[:len(version)-1]
	}
	f.prefix, f.version = stem[:1], version
	return f, true
}

func isSQL(name string) bool { return strings.EqualFold(path.Ext(name), ".sql") }

// findFlyway returns all files if the directory is Flyway's, and otherwise nil. Only Flyway searches
// subdirectories.
func (r *reader) findFlyway() (names []string, err error) {
	isMigration := func(name string) bool {
		_, ok := parseFlyway(name)
		return ok && isSQL(name)
	}
	numbered := func(name string) bool { return isSQL(name) && digits(name) != "" }
	if slices.ContainsFunc(r.names, numbered) && !slices.ContainsFunc(r.names, isMigration) {
		return nil, nil
	}
	err = fs.WalkDir(r.dir, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("reading Migrations: %w", err)
		case !e.IsDir():
			names = append(names, name)
		case name != "." && strings.HasPrefix(e.Name(), "."):
			return fs.SkipDir
		}
		return nil
	})
	if !slices.ContainsFunc(names, isMigration) {
		names = nil
	}
	return names, err
}

// readFlyway appends the steps of "flyway migrate".
func (r *reader) readFlyway(names []string) error {
	byPrefix, err := groupFlyway(names)
	if err != nil {
		return err
	}
	versioned := byPrefix["V"]
	if baselines := byPrefix["B"]; len(baselines) > 0 {
		latest := baselines[len(baselines)-1]
		versioned = slices.DeleteFunc(versioned, func(f flywayFile) bool { return compareVersions(f, latest) <= 0 })
		versioned = slices.Insert(versioned, 0, latest)
	}
	for _, event := range []string{"beforeEachMigrateStatement", "afterEachMigrateStatement"} {
		if callbacks := byPrefix[event]; len(callbacks) > 0 {
			return refuse(callbacks[0].path, "only Flyway can run a callback for each statement")
		}
	}
	all := slices.Concat(byPrefix["afterConnect"], byPrefix["beforeValidate"], byPrefix["afterValidate"], byPrefix["beforeMigrate"])
	for i, f := range slices.Concat(versioned, byPrefix["R"]) {
		if i == len(versioned) {
			all = slices.Concat(all, byPrefix["afterVersioned"], byPrefix["beforeRepeatables"])
		}
		all = append(append(append(all, byPrefix["beforeEachMigrate"]...), f), byPrefix["afterEachMigrate"]...)
	}
	for _, f := range slices.Concat(all, byPrefix["afterMigrateApplied"], byPrefix["afterMigrate"]) {
		if err := r.readFlywayFile(f, slices.Contains(names, f.path+".conf")); err != nil {
			return err
		}
		if f.prefix != "beforeEachMigrate" && f.prefix != "afterConnect" {
			r.reset(f.path, "RESET ROLE; RESET search_path")
		}
	}
	return nil
}

// groupFlyway returns the SQL files for each prefix, in order.
func groupFlyway(names []string) (map[string][]flywayFile, error) {
	byPrefix := map[string][]flywayFile{}
	for _, name := range names {
		f, migration := parseFlyway(name)
		switch base := path.Base(name); {
		case migration && f.prefix != "U" && isCode(path.Ext(name)):
			return nil, refuse(name, "expected SQL, found a program")
		case !isSQL(name):
		case !migration && digits(strings.TrimLeft(base, "Vv")) != "":
			return nil, refuse(name, "expected a name such as V1__title.sql, as the other files have; Flyway would skip it")
		default:
			byPrefix[f.prefix] = append(byPrefix[f.prefix], f)
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(byPrefix)) {
		compare := func(a, b flywayFile) int { return strings.Compare(a.description, b.description) }
		if prefix == "V" || prefix == "B" {
			compare = compareVersions
		}
		files := byPrefix[prefix]
		slices.SortStableFunc(files, compare)
		for i, f := range files[1:] {
			if slices.Contains([]string{"V", "B", "R"}, prefix) && compare(files[i], f) == 0 {
				return nil, refuse(f.path, "%s has the same version or description, which Flyway does not allow", files[i].path)
			}
		}
	}
	return byPrefix, nil
}

// readFlywayFile appends the step of a migration or a callback, which may have a configuration file.
func (r *reader) readFlywayFile(f flywayFile, configured bool) error {
	text, err := r.text(f.path)
	var conf string
	if err == nil && configured {
		conf, err = r.text(f.path + ".conf")
	}
	if err != nil {
		return err
	}
	if t := annotatedFor(text); t == goose || t == sqlMigrate || t == dbmate {
		return r.readSections(file{name: f.path, text: text}, t)
	}
	sql := r.dialect.scan(Query{1, text})
	transaction, placeholders := !sql.refusesTransaction, true
	for line := range strings.Lines(conf) {
		switch setting := strings.ToLower(strings.Join(strings.Fields(line), "")); setting {
		case "executeintransaction=true", "executeintransaction=false":
			transaction = strings.HasSuffix(setting, "true")
		case "placeholderreplacement=true", "placeholderreplacement=false":
			placeholders = strings.HasSuffix(setting, "true")
		case "shouldexecute=false":
			return nil
		case "", "shouldexecute=true", "encoding=utf-8":
		default:
			if setting[0] != '#' {
				return refuse(f.path, "only Flyway can apply %q of its configuration file", strings.TrimSpace(line))
			}
		}
	}
	if p := placeholder(text); placeholders && p != "" {
		return refuse(f.path, "the value of the placeholder %s is unknown", p)
	}
	if f.prefix == "beforeEachMigrate" && sql.needsTransaction {
		return refuse(f.path, "only Flyway can run it in the transaction of each migration")
	}
	if transaction {
		r.add(f.path, inTransaction, entire(text))
	} else {
		r.add(f.path, oneByOne, entire(text))
	}
	return nil
}

// placeholder returns the first placeholder outside of comment lines, or "".
func placeholder(text string) string {
	if !strings.Contains(text, "${") {
		return ""
	}
	pattern := regexp.MustCompile(`\$\{[\w.:-]+\}`)
	for line := range strings.Lines(text) {
		if p := pattern.FindString(line); p != "" && !blank(line) {
			return p
		}
	}
	return ""
}
