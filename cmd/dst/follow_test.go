package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/tests/manual"
)

// launcherSettings start a rerun command if the reader has asked for a container.
var launcherSettings = regexp.MustCompile(`DST_CONTAINER\w*=\S+ `)

// followCmd does what a reader of a page does: follow PAGE [SECTION...]. It runs the commands,
// creates the files, and compares the output, as package manual describes. The shell's directory
// and environment carry over from one block to the next, and to the next call.
func followCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: follow page [section...]")
	}
	page, err := manual.Read(filepath.Join(ts.Getenv("REPO"), args[0]))
	ts.Check(err)
	blocks := page.Blocks
	if sections := args[1:]; len(sections) > 0 {
		blocks = nil
		for _, section := range sections {
			more := slices.DeleteFunc(slices.Clone(page.Blocks), func(b manual.Block) bool { return b.Section != section })
			if len(more) == 0 {
				ts.Fatalf("%s has no code in a section %q", args[0], section)
			}
			blocks = append(blocks, more...)
		}
	}
	var output string
	for _, b := range blocks {
		switch b.Language {
		case manual.Shell:
			output = shell(ts, b.Text, b.Status())
		case manual.Go:
			if name := b.File(); name != "" { // package manual tests the excerpts
				dir := strings.TrimSpace(shell(ts, "pwd", 0))
				ts.Check(os.WriteFile(filepath.Join(dir, name), []byte(b.Text), 0o666))
			}
		case manual.Output:
			ts.Check(b.Match(launcherSettings.ReplaceAllString(output, "")))
		default:
			ts.Fatalf("%s#%s: expected a block of sh, go or text, found %q:\n%s", args[0], b.Section, b.Language, b.Text)
		}
	}
}

// shell runs commands in the reader's shell, expects an exit status, and returns the output.
func shell(ts *testscript.TestScript, commands string, status int) string {
	const session = `exec 2>&1
		[ ! -f "$WORK/shell" ] || . "$WORK/shell"
		finish() {
			{ export -p; printf 'cd %q\n' "$PWD"; } >"$WORK/shell"
			[ "$1" = "$2" ] || { echo "exit status $1, want $2"; exit 1; }
			exit 0
		}
		trap 'finish $? "$2"' EXIT
		set -e
		eval "$1"`
	ts.Logf("$ %s", commands)
	ts.Check(ts.Exec("bash", "-c", session, "bash", commands, strconv.Itoa(status)))
	return ts.ReadFile("stdout")
}

// readerCmd prepares a script for follow. The reader has a new home directory and GOPATH, and the
// variable repo holds the git URL of a commit of this working tree. With -download, the reader
// also has a new module cache.
func readerCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 && !slices.Equal(args, []string{"-download"}) {
		ts.Fatalf("usage: reader [-download]")
	}
	home, repo := ts.MkAbs(".home"), ts.MkAbs(".dst.git")
	ts.Check(os.Mkdir(home, 0o777))
	ts.Setenv("HOME", home)
	ts.Setenv("GOPATH", filepath.Join(home, "go"))
	ts.Setenv("GOFLAGS", "-modcacherw") // so that the test can remove what it downloads
	ts.Setenv("GOPROXY", ts.Getenv("PROXY"))
	ts.Setenv("GONOSUMDB", "*")
	ts.Setenv("repo", "file://"+repo)
	if len(args) > 0 {
		ownModuleCache(ts)
	}
	ts.Check(ts.Exec("git", "init", "-q", "--bare", repo))
	git := []string{"--git-dir", repo, "--work-tree", ts.Getenv("REPO"), "-c", "user.name=Test", "-c", "user.email=test@example.com"}
	ts.Check(ts.Exec("git", append(git, "add", "-A")...))
	ts.Check(ts.Exec("git", append(git, "commit", "-q", "-m", "Snapshot")...))
}
