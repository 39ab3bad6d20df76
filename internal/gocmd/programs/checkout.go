package programs

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/modcopy"
)

// checkout returns a directory in dst's cache with the files of a commit.
func (r repository) checkout(commit string) (string, error) {
	parts, err := r.parts(commit)
	if err != nil {
		return "", err
	}
	// The files also depend on where the repository is, and on which submodules are available.
	key := sha256.Sum256(fmt.Append(nil, parts))
	return cache.Fill(cache.Revisions, fmt.Sprintf("%.12s-%.6x", commit, key), func(tree string) error {
		for _, p := range parts {
			if err := p.extract(filepath.Join(tree, relative(string(r), string(p.repo)))); err != nil {
				return err
			}
		}
		return filepath.WalkDir(tree, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return err
			}
			return r.relocate(tree, file)
		})
	})
}

// A part is a commit of a repository or of one of its git submodules.
type part struct {
	repo   repository
	commit string
}

var submoduleEntry = regexp.MustCompile(`(?s)^160000 commit (\w+)\t(.*)$`)

// parts returns a commit, followed by the commits of its submodules that the user has fetched.
func (r repository) parts(commit string) ([]part, error) {
	entries, err := r.git("ls-tree", "-r", "-d", "-z", commit)
	if err != nil {
		return nil, err
	}
	list := []part{{r, commit}}
	for entry := range strings.SplitSeq(entries, "\x00") {
		if m := submoduleEntry.FindStringSubmatch(entry); m != nil {
			nested, _ := repository(filepath.Join(string(r), m[2])).parts(m[1]) // most builds do not need it
			list = append(list, nested...)
		}
	}
	return list, nil
}

// extract writes the files of p to dir. It uses an index of its own, because git archive omits the
// files marked export-ignore and git worktree writes to the repository.
func (p part) extract(dir string) error {
	index := dir + ".dst-index"
	cmd := p.repo.command("-c", "core.sparseCheckout=false", "-c", "core.splitIndex=false", "-c", "core.fsmonitor=",
		"-c", "core.hooksPath="+os.DevNull, "--work-tree="+dir, "read-tree", "--reset", "-u", "--no-recurse-submodules", p.commit)
	cmd.Env = append(cmd.Env, "GIT_INDEX_FILE="+index)
	_, err := gocmd.Output(cmd)
	return errors.Join(err, os.RemoveAll(index))
}

// relocate edits an extracted go.mod or go.work file, so that relative directories outside of the
// repository are those that the working tree refers to. It ignores other files and invalid ones.
func (r repository) relocate(tree, file string) error {
	dir, moved := filepath.Dir(file), false
	move := func(path string) string {
		if filepath.IsAbs(path) || gocmd.Within(filepath.Join(dir, path), tree) {
			return path
		}
		moved = true
		path = filepath.Join(string(r), relative(tree, dir), path)
		if gocmd.Within(path, string(r)) { // it leaves the repository and enters it again
			return "./" + relative(dir, filepath.Join(tree, relative(string(r), path)))
		}
		return path
	}
	var syntax *modfile.FileSyntax
	switch filepath.Base(file) {
	case "go.mod":
		// With a vendor directory, replacements are not read and must match vendor/modules.txt.
		if mod, err := modcopy.Parse(file, modfile.Parse); err == nil && !modcopy.Vendors(file, "") {
			modcopy.MoveDirs(nil, mod.Replace, move)
			syntax = mod.Syntax
		}
	case "go.work":
		if work, err := modcopy.Parse(file, modfile.ParseWork); err == nil {
			modcopy.MoveDirs(work.Use, work.Replace, move)
			syntax = work.Syntax
		}
	}
	if !moved {
		return nil
	}
	return modcopy.Write(file, syntax)
}
