package rig

import (
	"fmt"
	"hash/fnv"
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A place is where the service sends a statement.
type place struct {
	site  wire.Site
	stack []event.Frame
}

type placeKey struct {
	label string
	pcs   [160]uintptr
}

// place returns the place of a statement that the calling goroutine sends. Frames of libraries are
// left out, since they differ with the state of a connection.
func (w *watcher) place(s protocol.Statement) *place {
	key := placeKey{label: s.Label}
	depth := runtime.Callers(1, key.pcs[:])
	if p := w.places[key]; p != nil {
		return p
	}
	p, hash := &place{stack: ownFrames(event.ProgramStack(slices.Clone(key.pcs[:depth])))}, fnv.New64()
	if p.stack == nil {
		fmt.Fprint(hash, point.Mask(s.SQL))
	} else {
		w.places[key] = p
	}
	for _, f := range p.stack {
		fmt.Fprint(hash, f.Function, f.Line)
	}
	fmt.Fprint(hash, s.Label)
	p.site = wire.Site(hash.Sum64())
	return p
}

// writeLabels has the start of a label for each verb that writes.
var writeLabels = map[event.Verb]string{
	event.Insert: "INSERT INTO ",
	event.Update: "UPDATE ",
	event.Delete: "DELETE FROM ",
	event.Merge:  "MERGE INTO ",
}

// nameTables adds the tables of a query to its step. A statement that writes only in its WITH clause
// is named after its first write.
func nameTables(step *wire.Step, q *event.Query) {
	for i, statement := range q.Statements {
		for _, a := range statement.Tables {
			step.Tables = append(step.Tables, a.Table)
			if writeLabels[a.Verb] == "" {
				continue
			}
			isFirstWrite := i == 0 && step.Written == nil
			if isFirstWrite && writeLabels[statement.Verb] == "" {
				step.OuterLabel = step.Label
				step.Label = writeLabels[a.Verb] + point.Mask(a.Table)
			}
			step.Written = append(step.Written, a.Table)
		}
	}
}
