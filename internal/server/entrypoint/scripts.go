//go:build linux

package entrypoint

import (
	"compress/gzip"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/server"
)

// ScriptDir holds the scripts that initialize a new database.
const ScriptDir = "/docker-entrypoint-initdb.d"

// A file is an init script or a configuration file.
type file struct{ path, text string }

// scripts are the SQL files and shell scripts of ScriptDir, in their order and decompressed.
type scripts []file

// readScripts is called in kernel context.
func (c *Container) readScripts() (list scripts, err error) {
	for _, name := range c.list(ScriptDir) {
		text := c.read(name)
		switch {
		case strings.HasPrefix(path.Base(name), "."): // the shell's * does not match it
			continue
		case strings.HasSuffix(name, ".sql.gz"):
			if text, err = gunzip(text); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		case !strings.HasSuffix(name, ".sql") && !isShell(name):
			c.print(stdout, script+": ignoring "+name)
			continue
		}
		if info, err := c.Host.Disk().Stat(name); err != nil || info.IsDir() {
			return nil, fmt.Errorf("%s: expected a file, found a directory or a broken link", name)
		}
		list = append(list, file{name, text})
	}
	return list, nil
}

func isShell(name string) bool { return strings.HasSuffix(name, ".sh") }

// haveShell reports whether a script is a shell script. What that depends on is unknown, so its
// result cannot be cached.
func (list scripts) haveShell() bool {
	return slices.ContainsFunc(list, func(f file) bool { return isShell(f.path) })
}

// runShell runs a shell script with more variables, and returns its exit status. One that is not
// executable is sourced, and can use the function docker_process_sql, which runs the command client.
func (c *Container) runShell(name string, env []string, client ...string) int {
	const source = `set -Eeo pipefail; dst_client=("$@"); set --
docker_process_sql() { "${dst_client[@]}" "$@"; }
if [ -x "$0" ]; then "$0"; else . "$0"; fi`
	server.Atomically(c.linkTools)
	return c.start(c.Output, env, "/bin/sh", append([]string{"-c", `exec bash -c "$@"`, "sh", source, name}, client...)...).Wait()
}

func gunzip(data string) (string, error) {
	r, err := gzip.NewReader(strings.NewReader(data))
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(r)
	return string(text), err
}

// A text is the content of all scripts, in lower case. Its methods run in each seed, so they avoid
// regular expressions, which would take too long for a large dump.
type text string

func (list scripts) text() text {
	var all strings.Builder
	for _, f := range list {
		all.WriteString(f.text + "\n")
	}
	return text(strings.ToLower(all.String()))
}

// mentions reports whether one of the phrases occurs, and not as a part of a longer word.
func (t text) mentions(phrases ...string) bool {
	inWord := func(s string, i int) bool {
		return 0 <= i && i < len(s) && (s[i] == '_' || 'a' <= s[i] && s[i] <= 'z' || '0' <= s[i] && s[i] <= '9')
	}
	for _, phrase := range phrases {
		phrase = strings.ToLower(phrase)
		for s, at := string(t), 0; phrase != ""; at++ {
			i := strings.Index(s[at:], phrase)
			if i < 0 {
				break
			}
			at += i
			joined := inWord(s, at-1) && inWord(phrase, 0) || inWord(s, at+len(phrase)) && inWord(phrase, len(phrase)-1)
			if !joined {
				return true
			}
		}
	}
	return false
}

// largeScripts is the size from which scripts are cached even if they may store the time.
const largeScripts = 256 << 10

// storesTime reports whether the scripts may write the current time to a table. A cached directory
// would have the time of its build.
func (t text) storesTime() bool {
	return len(t) < largeScripts && t.mentions("insert", "copy", "replace into", "load data", "select", "call") &&
		t.mentions("now", "today", "current_timestamp", "current_date", "localtimestamp", "clock_timestamp", "statement_timestamp",
			"transaction_timestamp", "curdate", "sysdate", "utc_timestamp", "utc_date", "unix_timestamp")
}

// cachedName returns the name that a role or database has in the cached directory: a placeholder,
// unless the scripts mention the real one. The result is "" if the scripts cannot be cached, because
// they mention a name that looks different in each seed.
func (t text) cachedName(name, placeholder string) string {
	switch {
	case !t.mentions(name):
		return placeholder
	case strings.ContainsAny(name, "0123456789"):
		return ""
	}
	return name
}
