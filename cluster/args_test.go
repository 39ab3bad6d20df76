package cluster

import (
	"slices"
	"strings"
	"testing"
)

func TestSplitArgs(t *testing.T) {
	for text, want := range map[string][]string{
		"":                               nil,
		"\t-a\t1\r\n -b\r\n":             {"-a", "1", "-b"},
		"-a \\\n -b \\ \r\n -c\\\nd \\":  {"-a", "-b", "-cd"},
		`-a "x y" -b='$z "' ""`:          {"-a", "x y", `-b=$z "`, ""},
		`http://"a":80 x\ y "\"\$x\d"`:   {"http://a:80", "x y", `"$x\d`},
		"-a # it's $x\n-b #channel":      {"-a", "-b", "#channel"},
		`-p=["a","b"] {"id":{"x":"\""}}`: {`-p=["a","b"]`, `{"id":{"x":"\""}}`},
		`^\d+$ [::1]:80 a?b&c it's é à`:  {`^\d+$`, "[::1]:80", "a?b&c", "it's", "é", "à"},
		`{\"a\":[1]} pa\$s a\&b`:         {`{"a":[1]}`, "pa$s", "a&b"},
		`$2a$10$abc orders.>`:            {"$2a$10$abc", "orders.>"},
	} {
		got, err := splitArgs(text)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestSplitArgsRefuses(t *testing.T) {
	for want, texts := range map[string][]string{
		"closing quote":   {`-a "x`, `-a='x`, `"x\"`},
		"closing bracket": {`-c={"id": 1}`},
		"needs a shell":   {"-a $HOME", `-a="$HOME/x"`, "node${ID}", "$(hostname)", "`id`", "-a &", "-a >log", "2>&1", "-a | tee", `"$@"`, "$1", "~/x"},
		"single quotes":   {`d\?a=1`},
	} {
		for _, text := range texts {
			got, err := splitArgs(text)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %q, %v; want an error with %q", text, got, err, want)
			}
		}
	}
}
