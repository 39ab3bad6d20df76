package wire

import "testing"

func TestReportsError(t *testing.T) {
	for body, want := range map[string]bool{
		`{"errors": [{"message": "denied"}]}`: true,
		`{"Error": "denied"}`:                 true,
		`{"ok": false}`:                       true,
		`{"errors": [], "ok": true}`:          false,
		`{"error": {"code": 0, "text": ""}}`:  false,
		`{"job": {"error": "timed out"}}`:     false,
		`[{"error": "timed out"}]`:            false,
		`error denied`:                        false,
	} {
		if got := (Response{Body: []byte(body)}).ReportsError(); got != want {
			t.Errorf("%s: got %v, want %v", body, got, want)
		}
	}
}
