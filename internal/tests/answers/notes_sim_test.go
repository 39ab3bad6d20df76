//go:build dst

package answers

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/httpcall"
	"github.com/dstkit/dst/selfspec"
)

// notes keeps a file for each note. Its answers have all that may vary: random IDs as values, as keys and within
// text, times, the order of a map, a counter of requests, the duration of the call, and a header that is rarely different.
type notes struct {
	variant  string
	requests atomic.Int64

	mu    sync.RWMutex
	cache sync.Map // of "stale cache"
}

type note struct {
	Text    string
	Changed time.Time
}

const notesDir = "/var/lib"

func (n *notes) store(id, text string) error {
	data, err := json.Marshal(note{text, time.Now()})
	if err != nil {
		return err
	}
	defer n.cache.Delete(id)
	name := filepath.Join(notesDir, id+".note")
	if n.variant == "in place" {
		return os.WriteFile(name, data, 0o600)
	}
	temporary := filepath.Join(notesDir, rand.Text())
	err = os.WriteFile(temporary, data, 0o600)
	if err != nil && n.variant == "panics" {
		var unset *note
		return errors.New(unset.Text)
	}
	if err != nil {
		return err
	}
	return os.Rename(temporary, name)
}

func (n *notes) load(id string) (found note, err error) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	data, err := os.ReadFile(filepath.Join(notesDir, id+".note"))
	if err != nil {
		return found, err
	}
	return found, json.Unmarshal(data, &found)
}

func (n *notes) get(id string) (note, error) {
	if cached, ok := n.cache.Load(id); ok {
		return cached.(note), nil
	}
	found, err := n.load(id)
	if err == nil && n.variant == "stale cache" {
		n.cache.Store(id, found)
	}
	return found, err
}

func (n *notes) all() (map[string]note, error) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	all := map[string]note{}
	entries, err := os.ReadDir(notesDir)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".note" {
			var found note
			data, readErr := os.ReadFile(filepath.Join(notesDir, entry.Name()))
			err = errors.Join(err, readErr, json.Unmarshal(data, &found))
			all[entry.Name()] = found
		}
	}
	return all, err
}

// change calls f under the lock, if a note exists.
func (n *notes) change(id string, f func() error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, err := os.Stat(filepath.Join(notesDir, id+".note"))
	if err != nil {
		return err
	}
	return f()
}

func serveNotes(variant string) error {
	n, mux, booted := &notes{variant: variant}, http.NewServeMux(), time.Now()
	handle := func(pattern string, f func(w io.Writer, id, body string) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Requests", fmt.Sprint(n.requests.Add(1)))
			w.Header().Set("Uptime", fmt.Sprint(int(time.Since(booted).Seconds())))
			w.Header().Set("Sampled", strconv.FormatBool(mathrand.IntN(4) == 0)) //nolint:gosec // it is simulated
			body, _ := io.ReadAll(r.Body)
			began := time.Now()
			var result bytes.Buffer
			err := f(&result, r.PathValue("id"), string(body))
			w.Header().Set("Took", time.Since(began).Round(50*time.Microsecond).String())
			if errors.Is(err, fs.ErrNotExist) {
				http.NotFound(w, r)
			} else if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
			_, _ = result.WriteTo(w)
		})
	}
	handle("POST /notes", func(w io.Writer, _, body string) error {
		n.mu.Lock()
		defer n.mu.Unlock()
		id := rand.Text()[:6]
		err := n.store(id, body)
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(map[string]string{"id": id, "message": "created " + id})
	})
	handle("PUT /notes/{id}", func(_ io.Writer, id, body string) error {
		return n.change(id, func() error { return n.store(id, body) })
	})
	handle("DELETE /notes/{id}", func(_ io.Writer, id, _ string) error {
		defer n.cache.Delete(id)
		return n.change(id, func() error { return os.Remove(filepath.Join(notesDir, id+".note")) })
	})
	handle("GET /notes/{id}", func(w io.Writer, id, _ string) error {
		found, err := n.get(id)
		if err == nil {
			_, err = fmt.Fprintf(w, "note %s of %s says: %s\n", id, found.Changed.Format(time.DateOnly), found.Text)
		}
		return err
	})
	handle("GET /notes.json", func(w io.Writer, _, _ string) error {
		all, err := n.all()
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(all)
	})
	handle("GET /notes.xml", func(w io.Writer, _, _ string) error {
		all, err := n.all()
		if err != nil {
			return err
		}
		for id, found := range all {
			_, err = fmt.Fprintf(w, `<note id="%s"><text>%s</text></note>`, id, found.Text)
		}
		return err
	})
	return serve(mux)
}

func notesCalls(w *dst.World, variant string) *selfspec.Service {
	s := &selfspec.Service{Host: w.Host("server", func() error { return serveNotes(variant) })}
	onNote := func(method, creator string) func(*selfspec.Call) (any, error) {
		return func(c *selfspec.Call) (any, error) {
			return httpcall.Do(c, method, address+"/notes/"+c.Part(creator, "Body.id"), fmt.Sprint("text-", c.ID))
		}
	}
	s.Setup("create a", send("POST", "/notes", "first"))
	s.Write("create b", send("POST", "/notes", "second"))
	for _, name := range []string{"a", "b"} {
		s.Write("update "+name, onNote("PUT", "create "+name))
		s.Write("delete "+name, onNote("DELETE", "create "+name))
		s.Read("get "+name, onNote("GET", "create "+name))
	}
	s.Read("list as JSON", send("GET", "/notes.json", ""))
	s.Read("list as XML", send("GET", "/notes.xml", ""))
	return s
}
