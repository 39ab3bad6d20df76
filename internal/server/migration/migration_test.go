package migration

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

type files = map[string]string

// plan returns the steps in short: {a} is a request, <a> a script, and tx marks a transaction.
func plan(dir files, dialect Dialect) (string, error) {
	fsys := fstest.MapFS{}
	for name, text := range dir {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	steps, err := Read(fsys, dialect)
	var list []string
	for _, s := range steps {
		var b strings.Builder
		if s.Transaction {
			b.WriteString("tx")
		}
		if s.Script != "" {
			fmt.Fprintf(&b, "<%s>", strings.Join(strings.Fields(s.Script), " "))
		}
		for _, q := range s.Queries {
			fmt.Fprintf(&b, "{%s}", strings.Join(strings.Fields(q.Text), " "))
		}
		list = append(list, b.String())
	}
	return strings.NewReplacer("{RESET ROLE; RESET search_path}", "-", "{RESET ALL}", "=").Replace(strings.Join(list, " ")), err
}

const concurrently = "CREATE INDEX CONCURRENTLY ON t (a);"

var directories = []struct {
	name string
	dir  files
	want string
}{
	{"golang-migrate", files{
		"10_c.up.pgsql": "c", "002_b.up.SQL": "b", "002_b.down.sql": "undo", "1_a.up.sql": "BEGIN; a; COMMIT;", "3_empty.up.sql": "",
		"10_c.down.pgsql": "undo", "seed.sql": "skipped", "old/4_d.up.sql": "nested", "README.md": "text", "embed.go": "package m",
	}, "{BEGIN; a; COMMIT;} {b} {c}"},
	{"golang-migrate, concurrently", files{"1_a.up.sql": "a;\n" + concurrently}, "{a;}{" + concurrently + "}"},
	{"goose", files{
		"10_b.sql": "--+goose up\nb;\n--  +goose DOWN\nundo;\n",
		"9_a.sql":  "-- why\n-- +goose Up\n-- +goose StatementBegin\na; a;\n-- +goose StatementEnd\n-- +goose Down\n-- +goose StatementBegin\nundo;\n-- +goose StatementEnd\n",
		"11_c.sql": "-- +goose Up\nc;\nc;\n-- +goose StatementBegin\nd; d;\n-- +goose StatementEnd\n-- +goose Down\nundo;\n-- +goose NO TRANSACTION\n",
		"12_e.sql": "-- +goose Up\n-- +goose ENVSUB ON\ne;\n-- +goose ENVSUB OFF\n$$f$$;\n", "schema.sql": "skipped", "1_x_test.go": "package m",
	}, "tx{a; a;} tx{b;} {c;}{c;}{d; d;} tx{e;}{$$f$$;}"},
	{"sql-migrate", files{
		"z.sql": "-- +migrate Up\nz;\n", "10.sql": "-- +migrate Down\nundo;\n-- +migrate Up notransaction\nb;\nb;\n", "9.sql": "ignored;\n-- +migrate Up\na;\n",
	}, "tx{a;} {b;}{b;} tx{z;}"},
	{"dbmate", files{
		"10_a.sql": "--migrate:up\na;\n--migrate:down\nundo;\n-- migrate:up transaction:false\nb; b;\n-- migrate:down\nundo;\n",
		"9_c.sql":  "-- migrate:up\nc;\n-- migrate:down transaction:false\n", "schema.sql": "skipped",
	}, "tx{a;} {b; b;} tx{c;}"},
	{"tern", files{
		"001_a.sql": "a;\n---- create above / drop below ----\nundo;\n", "002_b.sql": "b {{- /* why */ -}} ;\n{{ template \"shared/v.sql\" . }}\n",
		"003_c.sql": "---- tern: disable-tx ----\nc;\nc;\n", "shared/v.sql": "v;",
	}, "tx{a;} = tx{b; v;} = {c;}{c;} ="},
	{"atlas", files{
		"atlas.sum": "", "1.sql": "replaced;", "10.sql": "-- atlas:checkpoint\n\na;", "2.sql": "-- atlas:txmode none\n\nb; b;", "3.sql": "-- atlas:delimiter //\n\nc; c//\nd//\n",
	}, "tx{-- atlas:checkpoint a;} {b;}{b;} tx{c; c}{d}"},
	{"flyway", files{
		"V2.10__d.sql": "d", "V2_2__c.SQL": "c", "sub/V2__b.sql": "b", "V1__a.sql": "a", "U1__a.sql": "undo", "R__b.sql": "s", "R__a_z.sql": "r",
		"V3__e.sql": concurrently, "afterMigrate__x.sql": "z", "beforeMigrate.sql": "0", "afterClean.sql": "skipped", ".old/V1__a.sql": "hidden",
	}, "tx{0} - tx{a} - tx{b} - tx{c} - tx{d} - {" + concurrently + "} - tx{r} - tx{s} - tx{z} -"},
	{"flyway, baselines", files{"V1__a.sql": "a", "B1__a.sql": "old", "V2__b.sql": "b", "B2.0__b.sql": "base", "V3__c.sql": "c"}, "tx{base} - tx{c} -"},
	{"flyway, configured", files{
		"x/V1__a.sql": "${a}; b;", "x/V1__a.sql.conf": "# why\nexecuteInTransaction = false\nplaceholderReplacement=false\n", "beforeEachMigrate.sql": "e",
	}, "tx{e} {${a};}{b;} -"},
	{"flyway, copy", files{"V1__a.sql": "COPY t FROM stdin;\nit's\n\\.\nb;\n"}, `tx<COPY t FROM stdin; it's \. b;> -`},
	{"no tool", files{
		"init.sql": "0", "1.sql": "a", "1.10_c.sql": "c", "1.9_b.sql": "b", "2_i.sql": "BEGIN; i; COMMIT;", "2_i_down.sql": "undo", "3_j.do.sql": concurrently,
		"3_j.undo.sql": "undo", "4_thumbs_down.sql": `'{{template "a"}}'`, "5.down.sql": "undo", "._1.sql": "\x00",
	}, "tx<0> tx<a> tx<b> tx<c> <BEGIN; i; COMMIT;> <" + concurrently + `> tx<'{{template "a"}}'>`},
	{"several tools", files{"1.sql": "a", "2.sql": "-- +goose Up\nb;\n", "03_c.up.sql": "c\n-- migrate:down\nundo"}, "tx<a> tx{b;} tx{c}"},
}

func TestRead(t *testing.T) {
	for form, save := range map[string]func(string) string{
		"as typed": func(text string) string { return text },
		"BOM":      func(text string) string { return "\ufeff" + text },
		"CRLF":     strings.NewReplacer("\n", "\r\n").Replace,
		"CR":       strings.NewReplacer("\n", "\r").Replace,
	} {
		for _, c := range directories {
			dir := files{}
			for name, text := range c.dir {
				dir[name] = save(text)
			}
			if got, err := plan(dir, PostgreSQL); got != c.want || err != nil {
				t.Errorf("%s, %s:\n got %s, %v\nwant %s", c.name, form, got, err, c.want)
			}
		}
	}
}

func TestUTF16IsRefused(t *testing.T) {
	const want = "1.sql: expected UTF-8, found UTF-16; save the file as UTF-8"
	if got, err := plan(files{"1.sql": "\xff\xfea\x00"}, PostgreSQL); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %s, %v, want an error with %q", got, err, want)
	}
}

func TestRefusals(t *testing.T) {
	const up = "-- +goose Up\na;\n"
	for want, dir := range map[string]files{
		"1_b.up.sql: 01_a.up.sql has the same version":    {"01_a.up.sql": "a", "1_b.up.sql": "b"},
		"1_b.sql: 1_a.sql has the same version":           {"1_a.sql": up, "1_b.sql": up},
		"V1__a.sql: V1.0__b.sql has the same version":     {"V1__a.sql": "a", "V1.0__b.sql": "b"},
		"2_b.sql: expected a name such as 2_title.up.sql": {"1_a.up.sql": "a", "2_b.sql": "b"},
		"V2_b.sql: expected a name such as V1__title.sql": {"V1__a.sql": "a", "V2_b.sql": "b"},
		"2_b.SQL: expected the extension .sql":            {"1_a.sql": up, "2_b.SQL": up},
		"2_b.go: expected SQL, found Go":                  {"1_a.sql": up, "2_b.go": "package m"},
		"V2__b.java: expected SQL":                        {"V1__a.sql": "a", "V2__b.java": "class"},
		"2_b.sh: expected the extension .sql":             {"1_a.sql": "a", "2_b.sh": "psql"},
		"1_a.sql: line 4 depends on the environment":      {"1_a.sql": up + "-- +goose ENVSUB ON\n${B};\n"},
		"1_a.sql: expected StatementEnd":                  {"1_a.sql": up + "-- +goose StatementBegin\nb;\n"},
		`1_a.sql: line 3: goose does not allow`:           {"1_a.sql": up + "-- +goose Dwon\nundo;\n"},
		"1_a.sql: it has SQL before its up annotation":    {"1_a.sql": "z;\n" + up},
		`1_a.sql: "-- Down Migration" seems to start`:     {"1_a.sql": "a;\n-- Down Migration\nundo;\n"},
		"1_undo.sql: it may undo 1_a.sql":                 {"1_a.sql": "a", "1_undo.sql": "undo"},
		"1_a.sql: only tern can expand":                   {"tern.conf": "", "1_a.sql": "GRANT a TO {{.user}}"},
		"2_a.sql: only tern can expand":                   {"2_a.sql": `{{ template "x/b.sql" }}`, "x/b.sql": `{{ template "x/b.sql" }}`},
		"1_a.sql: expected exactly":                       {"tern.conf": "", "1_a.sql": "a;\n---- create\u00a0above / drop below ----\nundo;"},
		"V1__a.sql: the value of the placeholder ${b}":    {"V1__a.sql": "-- ${a}\n'${b}'"},
		"V1__a.sql: only Flyway can apply":                {"V1__a.sql": "a", "V1__a.sql.conf": "shouldExecute=${env}==test"},
		"afterEachMigrateStatement.sql: only Flyway":      {"V1__a.sql": "a", "afterEachMigrateStatement.sql": "b"},
		"1.sql: expected SQL, found an archive":           {"1.sql": "-- atlas:txtar\n\n-- migration.sql --\na;"},
	} {
		if got, err := plan(dir, PostgreSQL); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "Options.Setup") {
			t.Errorf("got %s, %v, want an error with %q", got, err, want)
		}
	}
}

func TestMySQL(t *testing.T) {
	const procedure = "CREATE PROCEDURE p() BEGIN a; 'it\\'s'; END"
	dir := files{"V1__a.sql": procedure + ";\nb;", "V2__b.sql": "DELIMITER //\n" + procedure + "//\n"}
	if got, err := plan(dir, MySQL); got != "tx{"+procedure+"; b;} tx<DELIMITER // "+procedure+"//>" || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestStatements(t *testing.T) {
	want := []string{
		`a 'b;''' "c;" E'\';' 'd\';`, "e $1 f$g$ $h$ $$; $h$ /* /* ; */ ; */ -- ;\n;", "CREATE RULE r DO (a; b);",
		"CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE WHEN a THEN b END; END;", "'unterminated;",
	}
	got := PostgreSQL.scan(Query{1, strings.Join(want, "\n-- it's\n")}).statements
	if len(got) != len(want) {
		t.Fatalf("got %v", got)
	}
	for i, line := range []int{1, 3, 6, 8, 10} {
		if got[i] != (Query{line, want[i]}) {
			t.Errorf("got %v, want %s at line %d", got[i], want[i], line)
		}
	}
}
