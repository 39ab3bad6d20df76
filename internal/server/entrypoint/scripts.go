//go:build linux

package entrypoint

import (
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/server"
)

// ScriptDir holds the scripts that initialize a new database.
const ScriptDir = "/docker-entrypoint-initdb.d"

// A file is an init script or a configuration file.
type file struct{ path, text string }

// scripts are the SQL files and shell scripts of ScriptDir, in their order.
type scripts []file

// readScripts is called in kernel context. The image's shell sorts the names by its locale.
func (c *Container) readScripts(linguistic bool) (list scripts, err error) {
	names, endings := c.list(ScriptDir), []string{".sh", ".sql", ".sql.gz", ".sql.xz", ".sql.zst"}
	if linguistic {
		slices.SortStableFunc(names, collate)
	}
	if c.Image.product == mySQL {
		endings = append(endings, ".sql.bz2")
	}
	for _, name := range names {
		if strings.HasPrefix(path.Base(name), ".") { // the shell's * does not match it
			continue
		} else if !hasSuffix(name, endings...) {
			c.print(stdout, script+": ignoring "+name)
			continue
		}
		if info, err := c.Host.Disk().Stat(name); err != nil || info.IsDir() {
			return nil, fmt.Errorf("%s: expected a file, found a directory or a broken link", name)
		}
		list = append(list, file{name, c.read(name)})
	}
	return list, nil
}

func hasSuffix(name string, endings ...string) bool {
	return slices.ContainsFunc(endings, func(end string) bool { return strings.HasSuffix(name, end) })
}

// collate compares ASCII names as glibc's en_US does: by their letters and digits, and then with lower
// case first. Names that differ only in punctuation are equal.
func collate(a, b string) int {
	letters := func(s string) string {
		return strings.Map(func(c rune) rune {
			if unicode.IsLetter(c) || unicode.IsDigit(c) {
				return c
			}
			return -1
		}, s)
	}
	a, b = letters(a), letters(b)
	return cmp.Or(strings.Compare(strings.ToLower(a), strings.ToLower(b)), strings.Compare(b, a))
}

// opaque reports whether a script is a shell script, or compressed with another program than gzip.
// What that does and depends on is unknown, so its result cannot be cached.
func (list scripts) opaque() bool {
	return slices.ContainsFunc(list, func(f file) bool { return !hasSuffix(f.path, ".sql", ".sql.gz") })
}

// change reports whether the temporary server may differ from a new one after the scripts, given the
// phrases of SQL that have this effect.
func (list scripts) change(phrases ...string) (changed bool) {
	server.Atomically(func() { changed = list.opaque() || list.text().mentions(phrases...) })
	return changed
}

// commonFunctions are those that the entry points of all databases offer to scripts.
const commonFunctions = `
file_env() {
	local file=${1}_FILE value=${!1:-}
	[[ $value || -z ${!file:-} ]] || value=$(<"${!file}")
	export "$1=${value:-${2:-}}"
	unset "$file"
}
docker_setup_env() { :; }
docker_process_init_files() {
	local f
	for f; do
		if [[ $f == *.sh && ! -x $f ]]; then
			echo "$0: sourcing $f"
			. "$f"
			continue
		fi
		echo "$0: running $f"
		case $f in
		*.sh) "$f" ;;
		*.sql) dst_process_file "$f" ;;
		*.sql.gz) gzip -dc <"$f" | docker_process_sql ;;
		*.sql.xz) xz -dc <"$f" | docker_process_sql ;;
		*.sql.zst) zstd -dc <"$f" | docker_process_sql ;;
		*.sql.bz2) bzip2 -dc <"$f" | docker_process_sql ;;
		esac
	done
}
`

// runScripts runs the scripts and then a command in one shell, so that a sourced script affects the
// later ones. As in the image, a script that ends this shell ends the container, even with status 0.
func (c *Container) runScripts(list scripts, functions, then string, env []string) (status int, done bool) {
	const library, finished = ownDir + "/" + script, ownDir + "/finished"
	if len(list) == 0 {
		return 0, true
	}
	server.Atomically(func() {
		c.linkTools()
		c.write(library, commonFunctions+functions)
		c.Host.Disk().AddSymlink(scriptPath, library) // scripts that run in their own shell source it
		c.removeAll(finished)
	})
	command := "set -Eeo pipefail; . " + library + "\n" + `docker_process_init_files "$@"` + "\n" + then + "\n: >" + finished
	args := []string{"-c", `exec bash -c "$@"`, "sh", command, scriptPath}
	for _, f := range list {
		args = append(args, f.path)
	}
	status = c.start(c.Output, env, "/bin/sh", args...).Wait()
	return status, c.exists(finished)
}

// gunzip returns as much of the content as is intact. Running the script reports the rest.
func gunzip(data string) string {
	r, err := gzip.NewReader(strings.NewReader(data))
	if err != nil {
		return ""
	}
	text, _ := io.ReadAll(r)
	return string(text)
}

// A text is the content of all scripts, in lower case. Its methods run in each seed, so they avoid
// regular expressions, which would take too long for a large dump.
type text string

func (list scripts) text() text {
	var all strings.Builder
	for _, f := range list {
		if strings.HasSuffix(f.path, ".gz") {
			f.text = gunzip(f.text)
		}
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
