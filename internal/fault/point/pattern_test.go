package point

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestMask(t *testing.T) {
	for name, want := range map[string]string{
		"/data/state.json":    "/data/state.json",
		"/data/000012.log":    "/data/*.log",
		"/db/MANIFEST-000004": "/db/MANIFEST-*",
		"/kv/.tmp3874412":     "/kv/.tmp*",
		"PUT /v1/keys/k17":    "PUT /v1/keys/k*",
		"GET /u/6f1c2a9e-0b7d-4c33-9a01-5d2e8b7c4f10/": "GET /u/*/",
		"/objects/e6/9de29bb2d1d6434b8b29ae775ad8":     "/objects/*/*",
		"/logs/2026-01-02T15":                          "/logs/*",
		"/feed/deadbeefcafe":                           "/feed/*",
	} {
		if got := Mask(name); got != want {
			t.Errorf("Mask(%q) = %q, want %q", name, got, want)
		}
	}
}

// A saved step waits for the name of a point, so that name must select the visits that it stands for.
func TestNamesMatchTheirSubjects(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		subject := []byte("/")
		for range rng.IntN(20) {
			const alphabet = "afkv019/.-_: *é"
			subject = append(subject, alphabet[rng.IntN(len(alphabet))])
		}
		name := Mask(string(subject))
		for _, pattern := range append(slices.Collect(Generalizations(name)), name) {
			if !matchesPath(pattern, string(subject)) || !matchesMessage("PUT "+pattern, "PUT "+string(subject)) {
				t.Fatalf("%q does not match %q", pattern, subject)
			}
		}
	}
}

func TestMatches(t *testing.T) {
	for _, tc := range []struct {
		op               Op
		pattern, subject string
		want             bool
	}{
		{Sync, "state.json", "/data/state.json", true},
		{Sync, "state.json", "/data/old-state.json", false},
		{Sync, "/state.json", "/data/state.json", false},
		{Sync, "data/*.log", "/var/data/17.log", true},
		{Sync, "/*.log", "/data/17.log", false},
		{Sync, "/{path...}.log", "/data/17.log", true},
		{Sync, "*", "/", true},
		{Send, "PUT /{key}", "PUT /17", true},
		{Send, "PUT /[redacted:KEY]/a", "PUT /made/up/a", true},
		{Send, "AUTH [redacted:KEY]", "AUTH made-up", true},
		{Send, "PUT /[redacted:KEY]/a", "PUT /made/up/b", false},
		{Send, "PUT /{key}", "PUT /a/b", false},
		{Send, "PUT /{key}", "GET /17", false},
		{Send, "PUT", "PUT /a/b", true},
		{Send, "PU", "PUT /a", false},
		{Send, "/orders", "POST /orders", true},
		{Send, "PUT /K", "PUT /k", false},
		{Send, "*", "GET /a/b", true},
		{Send, "*", "GET /a" + Continued, false},
		{Send, "GET" + Continued, "GET /a" + Continued, true},
		{Send, "commit", "COMMIT", true},
		{Send, "INSERT", "INSERT INTO orders", true},
		{Send, "INSERT INTO order", "INSERT INTO orders", false},
		{Send, "/kv.KV/*", "/kv.KV/Put", true},
		{Connect, "db*", "db2", true},
		{Connect, "db", "db2", false},
	} {
		place := Place{Op: tc.op, Pattern: tc.pattern}
		if got := place.Matches(&Visit{Op: tc.op, Role: Request, Subject: tc.subject}); got != tc.want {
			t.Errorf("%v on %q: got %v, want %v", place, tc.subject, got, tc.want)
		}
	}
}
