package gocmd

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/rerun"
)

// Git returns a git command for a directory, even if the tests run in a hook, for which git sets
// variables that name a repository.
func Git(dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(context.Background(), "git", args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_LITERAL_PATHSPECS"}, name)
	})
	return cmd
}

// recordCommit makes go test link the commit of a directory into the binaries that may write results.
func recordCommit(dir string, line Line, inherited Flags) Line {
	writesResults := line.BinaryFlags().Has("dst.json") || os.Getenv(dialect.Variable("json")) != ""
	if !writesResults && !line.Flags().Has("c", "o") {
		return line
	}
	return addLinkerFlag(line, inherited, commitFlag(dir))
}

// commitFlag returns the linker flag for the commit of a directory, or "" if git finds none.
func commitFlag(dir string) string {
	git := func(args ...string) (string, error) {
		out, err := Output(Git(dir, args...))
		return strings.TrimSpace(string(out)), err
	}
	hash, err := git("rev-parse", "HEAD")
	if err != nil {
		return ""
	}
	// Sweeps write saved failures and results into the checkout, but no code.
	changed, diffErr := git("diff", "--name-only", "HEAD", "--", ":/", ":(top,exclude,glob)**/"+rerun.SavedDir+"/**")
	added, listErr := git("ls-files", "--others", "--exclude-standard", "--", ":/*.go")
	if changed+added != "" || diffErr != nil || listErr != nil {
		return rerun.ModifiedCommitFlag(hash)
	}
	return rerun.CommitFlag(hash)
}
