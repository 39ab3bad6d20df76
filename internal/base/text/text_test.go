package text

import "testing"

func TestNormalize(t *testing.T) {
	for in, want := range map[string]string{
		"":                 "",
		"a\nb":             "a\nb",
		"\ufeffa\r\nb\r\n": "a\nb\n",
		"a\rb\r":           "a\nb\n",
		"50%\r100%\n":      "50%\r100%\n",
	} {
		if got, err := Normalize([]byte(in)); string(got) != want || err != nil {
			t.Errorf("Normalize(%q) = %q, %v, want %q", in, got, err, want)
		}
	}
	for _, wide := range []string{"\xff\xfea\x00", "\xfe\xff\x00a"} {
		if got, err := Normalize([]byte(wide)); err == nil {
			t.Errorf("UTF-16 was read as %q", got)
		}
	}
}

func TestWithoutColors(t *testing.T) {
	for in, want := range map[string]string{
		"\x1b[1;31mERR\x1b[0m 5m\x1b[m": "ERR 5m",
		"\x1b[2J\x1b[32mok\x1b[3":       "\x1b[2Jok\x1b[3",
	} {
		if got := WithoutColors(in); got != want {
			t.Errorf("WithoutColors(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestPrintable(t *testing.T) {
	for in, want := range map[string]string{
		"写入\t<b>'\\\n":       "写入\t<b>'\\\n",
		"50%\r\x1b[2J\x16":   `50%\r\x1b[2J\x16`,
		"\xff\u009b\u202e\a": `\xff\u009b\u202e\a`,
	} {
		if got := Printable(in); got != want {
			t.Errorf("Printable(%q) = %q, want %q", in, got, want)
		}
	}
	if got, want := OneLine("a\r\nb"), `a\r\nb`; got != want {
		t.Errorf("OneLine = %q, want %q", got, want)
	}
}
