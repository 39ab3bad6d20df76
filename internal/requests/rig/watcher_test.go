package rig

import (
	"testing"

	"github.com/dstkit/dst/internal/requests/wire"
)

func TestHidesWrite(t *testing.T) {
	w := watcher{routines: []string{"add_item"}}
	for _, c := range []struct {
		label, sql string
		want       bool
	}{
		{"CALL", "CALL other(1)", true},
		{"COPY items", "COPY items FROM STDIN", true},
		{"TRUNCATE items", "TRUNCATE items", true},
		{"SELECT", "SELECT count(shop.Add_Item($1))", true},
		{"SELECT FROM add_item", `SELECT id FROM "add_item" ($1)`, true},
		{"SELECT FROM items", "SELECT count(*), add_item FROM items", false},
		{"SELECT", "SELECT can_add_item($1)", false},
		{"SELECT FROM add_item", "SELECT id FROM add_item", false},
	} {
		if got := w.hidesWrite(wire.Step{Label: c.label, SQL: c.sql}); got != c.want {
			t.Errorf("%s: got %v, want %v", c.sql, got, c.want)
		}
	}
}
