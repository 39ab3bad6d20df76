package main

import (
	"bytes"
	"io"

	"github.com/dstkit/dst/internal/handover"
)

// warnings is the standard error of tests that run with -json. It begins each line with [handover.Warning].
type warnings struct {
	to     io.Writer
	inLine bool
}

func (w *warnings) Write(text []byte) (int, error) {
	var marked []byte
	for line := range bytes.Lines(text) {
		if !w.inLine {
			marked = append(marked, handover.Warning...)
		}
		marked = append(marked, line...)
		w.inLine = !bytes.HasSuffix(line, []byte("\n"))
	}
	if _, err := w.to.Write(marked); err != nil {
		return 0, err
	}
	return len(text), nil
}
