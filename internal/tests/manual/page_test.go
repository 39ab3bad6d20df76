package manual

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	source := strings.ReplaceAll(`# The 'dst' command: flags & more

| a |
|---|
| [in a table](b.md#c) |

![image](d.png) '[no link](e.md)'

## Limits

'''sh
dstvet . # exits with status 3
'''

## Limits

    # no heading
`, "'", "`")
	want := &Page{
		Anchors: []string{"the-dst-command-flags--more", "limits", "limits-1"},
		Links:   []string{"b.md#c", "d.png"},
		Blocks:  []Block{{"limits", Shell, "dstvet . # exits with status 3\n"}, {"limits-1", "", "# no heading\n"}},
	}
	for _, source := range []string{source, strings.ReplaceAll(source, "\n", "\r\n")} {
		if diff := cmp.Diff(want, parse([]byte(source))); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
	if first, second := want.Blocks[0].Status(), want.Blocks[1].Status(); first != 3 || second != 0 {
		t.Errorf("the statuses are %d and %d, want 3 and 0", first, second)
	}
}

func TestMatch(t *testing.T) {
	const output = "seed 12 failed (a.go:34)\nnoise 0x1a2\nok  \tm\t0.25s\n"
	for shown, want := range map[string]bool{
		"seed 2 failed (a.go:34)\n   ok m 1s\n": true,
		"seed … (a.go:34)\n":                    true,
		"noise 0x1a2\n":                         true,
		"noise 0x1a3\n":                         false,
		"seed 12 passed\n":                      false,
		"seed 12 failed (a.go:3\n":              false,
		"ok m\nnoise\n":                         false,
		"seed … noise\n":                        false,
	} {
		if err := (Block{Text: shown}).Match(output); (err == nil) != want {
			t.Errorf("%q: got %v, want a match: %v", shown, err, want)
		}
	}
}
