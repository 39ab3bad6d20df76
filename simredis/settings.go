package simredis

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/server"
)

const blanks = " \t\v\f"

// parseSettings returns the configuration file, and the port and the password that the server will
// read from it. Directives are case-insensitive, and the last one counts.
func parseSettings(settings map[string]string) (c config, err error) {
	var lines, auth string
	port := "6379"
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		value := settings[name]
		if name == "" || strings.ContainsAny(name, " \t\r\n#") || strings.ContainsAny(value, "\r\n\x00") {
			return c, fmt.Errorf("expected a setting on one line, such as \"maxmemory\": \"10mb\", found %q: %q", name, value)
		}
		if strings.Trim(value, blanks) == "" {
			value = `""`
		}
		lines += name + " " + value + "\n"
		directive := strings.ToLower(name)
		if directive != "port" && directive != "requirepass" {
			continue
		}
		word, ok := unquote(strings.Trim(value, blanks))
		switch {
		case !ok:
			return c, fmt.Errorf("expected one word as the value of %s, found %s; put spaces and quotes in double quotes, as in \"a \\\"b\"", name, value)
		case directive == "port":
			port = word
		default:
			c.password, auth = word, "masterauth "+value+"\n"
		}
	}
	c.text = baseSettings + auth + lines
	c.port, err = server.ParsePort(port)
	return c, err
}

// unquote returns the word that text stands for in the configuration file, and whether it is
// exactly one word. A quote may open anywhere in a word, but must close at its end.
func unquote(text string) (string, bool) {
	open := strings.IndexAny(text, "\"' \t")
	if open < 0 {
		return text, true
	}
	word, quote := []byte(text[:open]), text[open]
	if quote != '"' && quote != '\'' {
		return "", false
	}
	for i := open + 1; i < len(text); i++ {
		c := text[i]
		switch {
		case c == quote:
			return string(word), i == len(text)-1
		case c != '\\' || i+1 == len(text):
		case quote == '"':
			var n int
			c, n = unescape(text[i+1:])
			i += n
		case text[i+1] == quote:
			c, i = quote, i+1
		}
		word = append(word, c)
	}
	return "", false
}

// unescape decodes what follows a backslash in double quotes, and returns its length.
func unescape(text string) (byte, int) {
	if len(text) >= 3 && text[0] == 'x' {
		if c, err := strconv.ParseUint(text[1:3], 16, 8); err == nil {
			return byte(c), 3
		}
	}
	if i := strings.IndexByte("nrtba", text[0]); i >= 0 {
		return "\n\r\t\b\a"[i], 1
	}
	return text[0], 1
}
