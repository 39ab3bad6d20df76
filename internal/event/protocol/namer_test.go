package protocol

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/google/go-cmp/cmp"
)

// A payload is a write. Like the kernel, it has only the first 64 KiB.
type payload struct{ data []byte }

func (p *payload) Peek(limit int) []byte { return prefix(p.data, min(limit, 64<<10)) }

// show formats labels: "<-" marks a response, "!" a push, "~" a text that is not fixed, and "…" a
// continuation.
func show(labels ...Label) string {
	var texts []string
	for _, l := range labels {
		text := map[point.Role]string{point.Response: "<-", point.Push: "!"}[l.Role]
		if !l.Fixed {
			text += "~"
		}
		if text += l.Text; l.Continued {
			text += "…"
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

// label passes the first chunks to Keep, and returns the labels of each of the others.
func label(n *Namer, chunks []chunk, kept int) (labels []string) {
	more := true
	for i, c := range chunks {
		if p := (&payload{data: c.data}); i >= kept {
			labels = append(labels, show(n.Name(c.stream == clientStream, len(c.data), p)...))
		} else if more {
			more = n.Keep(c.stream == clientStream, len(c.data), p)
		}
	}
	return labels
}

func TestLabelsOfCaptures(t *testing.T) {
	const golden = "testdata/labels.golden"
	var got strings.Builder
	eachCapture(t, func(_ *testing.T, c capture) {
		fmt.Fprintln(&got, "#", c.path[len("testdata/"):])
		for i, labels := range label(new(Namer), c.chunks, 0) {
			fmt.Fprintln(&got, strings.TrimSpace(" ><"[c.chunks[i].stream:][:1]+" "+labels))
		}
	})
	if *update {
		if err := os.WriteFile(golden, []byte(got.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if diff := cmp.Diff(string(want), got.String()); err != nil || diff != "" {
		t.Errorf("labels (-want +got), error %v:\n%s", err, diff)
	}
}

func TestLabelsOfDamagedStreams(t *testing.T) {
	eachCapture(t, func(t *testing.T, c capture) {
		for seed := range uint64(300) {
			r := rand.New(rand.NewPCG(seed, 0))
			chunks := damage(r, c.chunks)
			if seed%3 == 0 {
				chunks = resplit(r, chunks)
			}
			n, kept := new(Namer), r.IntN(2)*r.IntN(len(chunks))
			label(n, chunks[:kept], kept)
			for _, c := range chunks[kept:] {
				labels := n.Name(c.stream == clientStream, len(c.data), &payload{data: c.data})
				if len(labels) > maxLabels || slices.ContainsFunc(labels, func(l Label) bool {
					return l.Text == "" || len(l.Text) > maxLabel || l.Role == "" || strings.ContainsAny(l.Text, "\x00\r\n?")
				}) {
					t.Fatalf("seed %d: invalid labels %+v", seed, labels)
				}
			}
		}
	})
}

// resplit cuts all writes but the first two, by which protocols are recognized, into short pieces.
func resplit(r *rand.Rand, chunks []chunk) (pieces []chunk) {
	for i, c := range chunks {
		for len(c.data) > 0 {
			piece := c.data
			if i >= 2 {
				piece = prefix(piece, 1+r.IntN(40))
			}
			pieces, c.data = append(pieces, chunk{c.stream, piece}), c.data[len(piece):]
		}
	}
	return pieces
}
