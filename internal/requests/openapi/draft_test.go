package openapi

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

var update = flag.Bool("update", false, "rewrite the golden file")

// notes is the service of testdata/notes.yaml. Its session is in memory, so Try does not restore it.
type notes struct {
	rows      map[string]string // by path
	sequence  int
	loggedOut bool
}

func newNotes() (World, error) { return &notes{rows: map[string]string{}}, nil }

func (n *notes) Close() {}

func (n *notes) Try(req wire.Request) (wire.Response, bool, error) {
	before := maps.Clone(n.rows)
	defer func() { n.rows = before }()
	return n.Keep(req)
}

func (n *notes) Keep(req wire.Request) (wire.Response, bool, error) {
	before, resp := maps.Clone(n.rows), wire.Response{Status: http.StatusOK, Header: http.Header{}}
	target := strings.TrimPrefix(req.URL, "http://localhost/v1")
	switch route := req.Method + " " + target; {
	case route == "POST /login":
		resp.Body = []byte(`{"token": "secret"}`)
	case n.loggedOut || req.Header.Get("Authorization") != "Bearer secret":
		resp.Status = http.StatusUnauthorized
	case route == "GET /me", route == "GET /notes", route == "POST /ping":
	case route == "POST /logout":
		n.loggedOut, n.rows["logout"] = true, "yes"
	case bytes.Contains(req.Body, []byte("rejected")):
		resp.Status = http.StatusBadRequest
	case req.Method == http.MethodPost:
		n.sequence++
		created := fmt.Sprint(target, "/", n.sequence)
		if n.rows[created] = string(req.Body); target == "/shelves" {
			resp.Header.Set("Location", created)
		} else {
			resp.Body = fmt.Appendf(nil, `{"data": {"id": %d}}`, n.sequence)
		}
	case route == "DELETE /notes":
		maps.DeleteFunc(n.rows, func(key, _ string) bool { return path.Dir(key) == target })
	case path.Base(target) == "hide":
		delete(n.rows, path.Dir(target))
	case n.rows[target] == "":
		resp.Status, resp.Body = http.StatusNotFound, []byte("no such\nobject")
	case req.Method == http.MethodDelete:
		delete(n.rows, target)
	case req.Method == http.MethodPatch:
		n.rows[target] += string(req.Body)
	}
	return resp, !maps.Equal(before, n.rows), nil
}

const login = `# @name login
POST /v1/login

###
GET /v1/me
Authorization: Bearer {{login.response.body.$.token}}
`

func draft(t *testing.T, login string, newWorld func() (World, error)) (*Draft, error) {
	t.Helper()
	spec, err := Read("testdata/notes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file, err := ReadLogin(write(t, "login.http", login))
	if err != nil {
		return nil, err
	}
	return NewDraft(spec, file, newWorld)
}

func TestDraft(t *testing.T) {
	d, err := draft(t, login, newNotes)
	if err != nil {
		t.Fatal(err)
	}
	const golden = "testdata/notes.http"
	if *update {
		if err := os.WriteFile(golden, d.Format(), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, _ := os.ReadFile(golden)
	if diff := cmp.Diff(string(want), string(d.Format())); diff != "" {
		t.Errorf("the draft differs from %s (-want +got):\n%s", golden, diff)
	}
	file, err := httpfile.Parse(golden, d.Format())
	if err != nil {
		t.Fatal(err)
	}
	replay := drafter{file: file, newWorld: newNotes}
	if replay.restart(); replay.err != nil || len(file.Requests) != len(d.File.Requests) {
		t.Errorf("replayed %d of %d requests: %v", len(file.Requests), len(d.File.Requests), replay.err)
	}
}

func TestDraftErrors(t *testing.T) {
	worlds := 0
	onlyOnce := func() (World, error) {
		if worlds++; worlds > 1 {
			return nil, errors.New("interrupted")
		}
		return newNotes()
	}
	for _, c := range []struct {
		login    string
		newWorld func() (World, error)
		want     string
	}{
		{"POST /v1/login\n", newNotes, "login.http:1: expected a GET as the last request"},
		{"GET /v1/me\n", newNotes, "expected GET /v1/me to succeed in a new world, found status 401"},
		{"# nothing\n", newNotes, "expected"},
		{login, onlyOnce, "interrupted"},
	} {
		if _, err := draft(t, c.login, c.newWorld); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("login %q: got %v, want %q", c.login, err, c.want)
		}
	}
}
