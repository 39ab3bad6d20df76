package requests

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
)

var importDir = flag.String("import", "", "add the fixture and the labels in this `directory`; see testdata/README.md")

// TestImport removes the service's source and its findings about access from a recorded hunt.
func TestImport(t *testing.T) {
	if *importDir == "" {
		t.Skip("needs -import")
	}
	recorded, err := os.ReadFile(filepath.Join(*importDir, "api.http.json"))
	if err != nil {
		t.Fatal(err)
	}
	f := new(Fixture)
	if err := json.Unmarshal(recorded, f); err != nil {
		t.Fatal(err)
	}
	labelsPath := filepath.Join(*importDir, "api.tsv")
	labelled := readLabels(t, labelsPath)
	for _, finding := range f.hunt().Findings {
		if labelled.of(finding) == access {
			f.remove(finding)
		}
	}
	before := f.hunt().ranking(labelled)
	f.scrub()
	if diff := cmp.Diff(before, f.hunt().ranking(labelled)); diff != "" {
		t.Fatalf("the findings differ without the source:\n%s", diff)
	}

	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	text, err := os.ReadFile(labelsPath)
	if err := errors.Join(err, json.NewEncoder(w).Encode(f), w.Close()); err != nil {
		t.Fatal(err)
	}
	lines := slices.DeleteFunc(slices.Collect(strings.Lines(string(text))), func(line string) bool {
		return label(strings.Fields(line)[1]) == access
	})
	name := filepath.Join("testdata", filepath.Base(*importDir))
	writeFile(t, name+".json.gz", compressed.Bytes())
	writeFile(t, name+".tsv", []byte(strings.Join(lines, "")))
}

func (f *Fixture) remove(finding Finding) {
	var kept []FixtureTrial
	for _, t := range f.Trials {
		if slices.ContainsFunc(finding, func(s *Sighting) bool { return s.Trial == t.Trial }) {
			f.Outcomes[t.Outcome] = nil
			f.Outcomes[t.Retry] = nil
		} else {
			kept = append(kept, t)
		}
	}
	f.Trials = kept
}

// scrub removes statements, callers, directories, output and the text of pages.
func (f *Fixture) scrub() {
	for _, o := range f.Outcomes {
		if o == nil {
			continue
		}
		o.Output = nil
		o.SQLError = ""
		o.Background = wire.Background{}
		for i := range o.Steps {
			scrubStep(&o.Steps[i])
		}
		if o.Unended != nil {
			scrubStep(o.Unended)
		}
		if o.Crash != nil {
			o.Crash = &event.Failure{Kind: o.Crash.Kind, Stack: innermostLine(o.Crash.Stack)}
		}
		for i := range o.Replies {
			o.Replies[i].First.Body = nil
			scrubResponse(&o.Replies[i].First)
			scrubResponse(&o.Replies[i].Last)
		}
	}
	for _, t := range f.Trials {
		for i, p := range t.Varying {
			if text, ok := strings.CutPrefix(p.Path, "text "); ok {
				t.Varying[i].Path = "text " + string(scramble([]byte(text)))
			}
		}
	}
}

func scrubStep(s *wire.Step) {
	s.SQL = ""
	s.Stack = innermostLine(s.Stack)
}

func innermostLine(stack []event.Frame) []event.Frame {
	if stack == nil {
		return nil
	}
	return []event.Frame{{Function: stack[0].Func(), File: filepath.Base(stack[0].File), Line: stack[0].Line}}
}

func scrubResponse(r *wire.Response) {
	maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return name != "Location" && name != "Set-Cookie" })
	if !json.Valid(r.Body) {
		r.Body = scramble(r.Body)
	}
}

var word = regexp.MustCompile(`[A-Za-z]{2,32}`)

// scramble replaces each word with one of the same length, so that equal texts stay equal.
func scramble(text []byte) []byte {
	return word.ReplaceAllFunc(text, func(w []byte) []byte {
		letters := sha256.Sum256(w)
		for i := range letters {
			letters[i] = 'a' + letters[i]%26
		}
		return letters[:len(w)]
	})
}
