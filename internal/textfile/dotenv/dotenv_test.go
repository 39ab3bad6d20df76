package dotenv

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func read(t *testing.T, content string) ([]string, error) {
	path := filepath.Join(t.TempDir(), "vars")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return Read(path)
}

func TestRead(t *testing.T) {
	t.Setenv("SHELL_ONLY", "leaked")
	for _, c := range []struct{ content, want string }{
		{"", ""},
		{"# note\n\n  B = 1 \nexport\tA=x=y\nexport=2\nc.d-e: f", "B=1|A=x=y|export=2|c.d-e=f"},
		{"A=1\nB=2\nA=3", "A=3|B=2"},
		{"A=\nB= # note\nC=''\nD=#fff", "A=|B=|C=|D=#fff"},
		{"A=v # note # more\nB=v# text\nC=\"v # text\" # note", "A=v|B=v# text|C=v # text"},
		{`A='Let\'s $B ${B} \t'`, `A=Let's $B ${B} \t`},
		{`A="{\"a\": 1}\t\n\\n\d\\"`, "A={\"a\": 1}\t\n\\n\\d\\"},
		{`A=C:\temp\new it's`, `A=C:\temp\new it's`},
		{"A=\"one \n# two\n\"\nB='x\ny'", "A=one \n# two\n|B=x\ny"},
		{"A='{\n a: \"b\",\n}'", "A={\n a: \"b\",\n}"},
		{"A=1\nB=$A-${A}x\nC=\"$B\"\nA=$A$A", "A=11|B=1-1x|C=1-1x"},
		{"E=\nA=${E:-a}${E-b}${U-c}${E:+d}${E+e}${U+f}${E?g}", "E=|A=ace"},
		{"A=1\nB=${U:-${V:-<$A>}}!", "A=1|B=<1>!"},
		{`A="\$B $$B $ $1 $(date) pa\$word$"`, "A=$B $B $ $1 $(date) pa$word$"},
		{"a=1\nB=$a${b}${b:-2}", "a=1|B=12"},
		{"A=v\t# it's\nB=\t# note\nC=\"v\t# text\"\nD=<$B>", "A=v|B=|C=v\t# text|D=<>"},
		{"SHELL_ONLY\nA=$SHELL_ONLY${SHELL_ONLY}\nexport SHELL_ONLY", "A="},
		{"\ufeffA=1\r\nB=\"x\r\ny\"\r\n", "A=1|B=x\ny"},
		{"\xff\xfeA\x00=\x00\xe9\x00\r\x00\n\x00", "A=é"},
	} {
		if env, err := read(t, c.content); err != nil || strings.Join(env, "|") != c.want {
			t.Errorf("%q: got %q, %v; want %q", c.content, env, err, c.want)
		}
	}
}

func TestErrors(t *testing.T) {
	for _, c := range []struct{ content, want string }{
		{"A=1\n\nthe hunter2", "vars:3: expected NAME=value"},
		{"=hunter2", "vars: expected one NAME=value on each line"},
		{"A=1\nB=\"hunter2\nC=3", "vars:2: expected a closing quote"},
		{"A='x\ny' B=hunter2", "vars:2: expected the end of the line after a closing quote"},
		{"A=1\nB=\"Acme\" hunter2", "vars:2: expected the end of the line after a closing quote"},
		{`A="a"hunter2`, "vars:1: expected the end of the line after a closing quote"},
		{"A=${hunter2", "expected ${NAME}"},
		{"A=${B:-hunter2", "expected ${NAME}"},
		{"A=${B:?hunter2}", "expected an earlier line to set B"},
		{"A\x00=\x00", "found a NUL byte"},
		{`A=my\$hunter2`, `vars:1: expected quotes around a value with \$`},
		{"A=1\nB=my$hunter2", "vars:2: expected a variable of the file after $"},
		{strings.Repeat("#", int(maxFile)+1), "expected at most 1MiB"},
	} {
		if _, err := read(t, c.content); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.40q: got %v; want %q, and no value", c.content, err, c.want)
		}
	}
	if env, _ := read(t, "A=pa$word"); env != nil {
		t.Errorf("got %q; want no part of an ambiguous value", env)
	}
	if env, err := read(t, "A=1\nnot valid\nB=2"); err == nil || !slices.Equal(env, []string{"A=1"}) {
		t.Errorf("got %q, %v; want the earlier lines and an error", env, err)
	}
}

func TestExamples(t *testing.T) {
	dir := t.TempDir()
	want := []string{"example.env", ".env.example", ".env.local.example", "env-sample", ".env.dist", ".env.test"}
	for _, name := range append([]string{".env", ".env.local", ".env.production", ".env.test.local", "app.env", "env_example.go", "env_test.go", "..."}, want...) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(".env", filepath.Join(dir, ".env.template")); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, path := range Examples(dir, filepath.Join(dir, "none"), dir) {
		got = append(got, filepath.Base(path))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
