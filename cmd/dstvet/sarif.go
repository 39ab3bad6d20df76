package main

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/passes"
)

// printSARIF prints the findings as one SARIF run, with paths relative to the repository.
func (f *findings) printSARIF(w io.Writer) error {
	run := sarif.Run{Tool: "dstvet", Version: version(), URL: "https://github.com/dstkit/dst/blob/main/docs/dstvet.md", Incomplete: f.errors}
	for _, a := range passes.All() {
		title, rest, _ := strings.Cut(a.Doc, "\n")
		title = strings.TrimPrefix(title, a.Name+": ")
		run.Rules = append(run.Rules, sarif.Rule{ID: a.Name, Title: title, Help: cmp.Or(strings.TrimSpace(rest), title), URL: a.URL, Level: sarif.Warning})
	}
	src := &sources{root: sarif.Repository(workDir()), lines: make(map[string][][]byte)}
	times := make(map[string]int)
	for _, x := range f.list {
		loc := src.location(x.Posn, x.End)
		// The line is left out: a finding stays the same when it moves.
		key := x.analyzer + "\x00" + loc.Artifact.URI + "\x00" + x.Message
		sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%d", key, times[key]))
		times[key]++
		r := sarif.Result{
			Rule: x.analyzer, Message: x.Message, Location: loc, Known: x.Known, Level: x.Level,
			Fingerprints: map[string]string{"dstvet/v1": hex.EncodeToString(sum[:16])},
		}
		for _, rel := range x.Related {
			r.Related = append(r.Related, sarif.Related{Location: src.location(rel.Posn, rel.End), Message: rel.Message})
		}
		run.Results = append(run.Results, r)
	}
	return run.Write(w)
}

func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == "github.com/dstkit/dst" && m.Version != "(devel)" {
				return m.Version
			}
		}
	}
	return ""
}

// sources turns positions of package token, whose columns are bytes, into SARIF's.
type sources struct {
	root  sarif.Root
	lines map[string][][]byte
}

func (s *sources) location(posn, end string) sarif.Location {
	file, line, col := split(posn)
	r := sarif.Region{StartLine: line, StartColumn: s.column(file, line, col)}
	if efile, eline, ecol := split(end); efile == file && eline > 0 {
		r.EndLine, r.EndColumn = eline, s.column(file, eline, ecol)
	}
	return sarif.Location{Artifact: s.root.Artifact(file), Region: r}
}

// column counts code points; a file that cannot be read keeps its bytes.
func (s *sources) column(file string, line, col int) int {
	lines, ok := s.lines[file]
	if !ok {
		if data, err := os.ReadFile(file); err == nil {
			lines = bytes.Split(data, []byte("\n"))
		}
		s.lines[file] = lines
	}
	if line < 1 || line > len(lines) || col < 1 || col-1 > len(lines[line-1]) {
		return col
	}
	return utf8.RuneCount(lines[line-1][:col-1]) + 1
}
