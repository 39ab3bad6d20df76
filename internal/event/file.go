package event

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
)

// fileVersion is the format of event files. The heads of version 1 have no version field, and
// neither a package, a call nor a count of events. Version 3 adds messages, file operations and
// scripted faults.
const fileVersion = 3

// WriteJSON writes the run as lines of JSON: its head, and each event.
func (r *Run) WriteJSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	head := r.Head
	head.Version, head.Events = fileVersion, len(r.Events)
	err := enc.Encode(Event{Kind: Start, Hosts: r.Hosts, Head: &head})
	for i := 0; err == nil && i < len(r.Events); i++ {
		err = enc.Encode(r.Events[i])
	}
	return err
}

// ParseRuns returns the runs in an event file. There is at least one.
func ParseRuns(data []byte) ([]*Run, error) {
	const expected = "expected a file that -dst.events has written"
	data, err := text.Normalize(data)
	if err != nil {
		return nil, err
	}
	var runs []*Run
	for d := json.NewDecoder(bytes.NewReader(data)); ; {
		var e Event
		err := d.Decode(&e)
		if errors.Is(err, io.EOF) {
			break
		}
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: %w", expected, err)
		case e.Head != nil && e.Head.Version > fileVersion:
			return nil, fmt.Errorf("expected format version %d or older, found version %d; update dst", fileVersion, e.Head.Version)
		case e.Head != nil:
			runs = append(runs, &Run{Head: *e.Head, Hosts: e.Hosts, older: e.Head.Version < fileVersion})
		case len(runs) > 0:
			r := runs[len(runs)-1]
			r.Events = append(r.Events, &e)
		}
	}
	for _, r := range runs {
		if len(r.Events) < r.Head.Events {
			return nil, fmt.Errorf("expected %d events of %s, found %d: the file is truncated; record it again", r.Head.Events, r.Head.Label(), len(r.Events))
		}
	}
	if len(runs) == 0 {
		return nil, errors.New(expected + ", found no run in it")
	}
	return runs, nil
}

// FindRun returns the run to compare with the one that h describes: a run of the same test, and of
// the same seed if there is one.
func FindRun(runs []*Run, h Head) (*Run, error) {
	same := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool {
		return r.Head.Test != h.Test || r.Head.Version > 0 && (r.Head.Package != h.Package || r.Head.Call != h.Call)
	})
	if len(same) == 0 {
		other := runs[0].Head
		if other.Test == h.Test {
			other.Test = other.Package + " " + other.Test
		}
		return nil, fmt.Errorf("expected a run of %s, found %s; record this test with -dst.events, or leave it out with -run", h.Test, other.Label())
	}
	return same[max(0, slices.IndexFunc(same, func(r *Run) bool { return r.Head.Seed == h.Seed && !r.Head.Saved }))], nil
}

// Label distinguishes a run from the others in its file.
func (h Head) Label() string {
	Label := fmt.Sprintf("%s seed %d", h.Test, h.Seed)
	if h.Call > 0 {
		Label += fmt.Sprintf(", call %d of Run", h.Call+1)
	}
	if h.Saved {
		Label += ", minimized"
	}
	return Label
}
