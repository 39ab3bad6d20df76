package simnet

import (
	"strings"
	"testing"
)

func TestZoneFileLines(t *testing.T) {
	const x = "x.sim.internal. 60 IN "
	for _, c := range []struct{ line, want string }{
		{"x A 10.0.0.9\r", x + "A 10.0.0.9"},
		{"x CNAME b\r", x + "CNAME b.sim.internal."},
		{"x CNAME b\n", x + "CNAME b.sim.internal."},
		{"\r\n \r\nx TXT a ; c\r\n\r\n", x + `TXT "a"`},
		{"\ufeffx A 10.0.0.9", x + "A 10.0.0.9"},
		{"\tx A 10.0.0.9", x + "A 10.0.0.9"},
		{"\ta A 10.0.0.9", "a.sim.internal. 60 IN A 10.0.0.9"},
		{"@ A 10.0.0.9", "sim.internal. 60 IN A 10.0.0.9"},
		{"x MX 10 @", x + "MX 10 sim.internal."},
		{`\@ A 10.0.0.9`, "@.sim.internal. 60 IN A 10.0.0.9"},
		{`\$\(a\)\ b A 10.0.0.9`, `\$\(a\)\032b.sim.internal. 60 IN A 10.0.0.9`},
		{`a\.b A 10.0.0.9`, `a\.b.sim.internal. 60 IN A 10.0.0.9`},
		{`x TXT "(é)" @`, x + `TXT "(\195\169)" "@"`},
	} {
		r, err := parseRecord(c.line)
		if err != nil || r.String() != c.want {
			t.Errorf("%q: got %v, %v; want %s", c.line, r, err, c.want)
		} else if again, err := parseRecord(c.want); err != nil || again != r {
			t.Errorf("%q: read back as %v, %v", c.want, again, err)
		}
	}
}

func TestZoneFileLinesRefused(t *testing.T) {
	for _, c := range []struct{ line, cause string }{
		{"  300 IN A 10.0.0.9", "no name"},
		{"\tIN A 10.0.0.9", "no name"},
		{"\n\t1h A 10.0.0.9", "no name"},
		{" CH TXT a", "no name"},
		{" TXT A 10.0.0.9", "no name"},
		{" A 10.0.0.9", "no name"},
		{"x TXT a\ny TXT b", "one line"},
		{"x TXT a\ry TXT b", "one line"},
		{"x TXT a ; c\ny TXT b", "one line"},
		{"x TXT a(b)", "one line"},
		{"x CNAME b)", "one line"},
		{"x\u00a0IN A 10.0.0.9", "U+00A0"},
		{"x CNAME b\u200b", "U+200B"},
		{"x CNAME b\x1a", "U+001A"},
		{"$INCLUDE txt a", "directive"},
		{"$TTL 60", "directive"},
		{`"" A 10.0.0.9`, "empty"},
		{`x CNAME ""`, "empty"},
		{"x 1h A 10.0.0.9", "want seconds"},
		{"x 30 60 A 10.0.0.9", `"60"`},
		{`x TXT \# 2 0161`, "usual form"},
	} {
		if r, err := parseRecord(c.line); err == nil || !strings.Contains(err.Error(), c.cause) {
			t.Errorf("%q: got %v, %v; want an error with %q", c.line, r, err, c.cause)
		}
	}
}

// Remove, Records, Asked and Fail take names, which would silently match nothing.
func TestInvisibleCharactersInNames(t *testing.T) {
	for _, name := range []string{"db\r", "db\n", "db ", "\ufeffdb"} {
		if n, err := absolute(name); err == nil {
			t.Errorf("%q is accepted as %v", name, n)
		}
	}
}
