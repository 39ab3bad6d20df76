package simpostgres

import (
	"slices"
	"testing"
	"testing/fstest"
)

func TestReadMigrations(t *testing.T) {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"10_c.sql": "\ufeffc\r\n--  +goose DOWN\r\nundo", "002_b.up.sql": "b", "002_b.down.sql": "undo", "V1__a.sql": "a\n-- migrate:down\nundo",
		"README.md": "text", "old/3.sql": "nested",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	want := []script{{"V1__a.sql", "a\n"}, {"002_b.up.sql", "b"}, {"10_c.sql", "c\r\n"}}
	if got, err := readMigrations(files); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}
