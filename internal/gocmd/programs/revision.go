package programs

import (
	"cmp"
	"errors"
	"fmt"
	gobuild "go/build"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/dstkit/dst/internal/gocmd"
)

// A notInGitError explains why a name is not a revision. It may still be a module version.
type notInGitError struct{ error }

// revision finds a package in a commit of the current repository; see [builder.resolveVersion].
func (b *builder) revision(pkg, dir, rev string) (target, error) {
	from := gocmd.Physical(cmp.Or(dir, b.parent.Dir))
	dotGit := nearest(from, ".git")
	if dotGit == "" {
		return target{}, notInGitError{fmt.Errorf("expected a git repository with revision %s, found none in %s or above; run the test in a clone", rev, from)}
	}
	repo := repository(filepath.Dir(dotGit))
	if gobuild.IsLocalImport(pkg) {
		pkg = "./" + relative(string(repo), from)
	}
	commit, subdir, err := repo.search(pkg, rev)
	if err != nil {
		return target{}, notInGitError{err}
	}
	tree, err := repo.checkout(commit)
	if err != nil {
		return target{}, fmt.Errorf("cannot extract commit %.12s of %s: %w", commit, repo, err)
	}
	dir = filepath.Join(tree, subdir)
	if !hasGoFiles(dir) {
		err := fmt.Errorf("expected a main package, found no Go files in %s at revision %s (commit %.12s); use the path that it had there", subdir, rev, commit)
		if semver.IsValid(rev) && !gobuild.IsLocalImport(pkg) { // another repository may have a longer module path
			err = notInGitError{err}
		}
		return target{}, err
	}
	root, path := importPath(dir)
	s := source{dir: root, version: commit}
	if work := nearest(root, "go.work"); b.parent.Getenv("GOWORK") != "off" && slices.Contains(members(work), root) {
		s.work = work
	}
	return target{source: s, path: path}, nil
}

// A repository is the top directory of a git working tree.
type repository string

func (r repository) command(args ...string) *exec.Cmd { return gocmd.Git(string(r), args...) }

// git runs a command and returns its output, which is empty if a query has no match.
func (r repository) git(args ...string) (string, error) {
	out, err := gocmd.Output(r.command(args...))
	if failed, ok := errors.AsType[*gocmd.CommandError](err); ok && failed.Silent(1) {
		return "", nil
	}
	if errors.Is(err, exec.ErrNotFound) {
		err = errors.New("expected git in PATH to look up the revision, found none; install git")
	}
	return strings.TrimSpace(string(out)), err
}

// search returns the commit that rev names and the directory of a package in it. Pkg is an import
// path, or a directory relative to the repository that starts with "./".
func (r repository) search(pkg, rev string) (commit, dir string, err error) {
	// The tags of a module in a subdirectory start with that directory, and take precedence.
	tags, err := r.git("for-each-ref", "--format=%(refname:strip=2)", "refs/tags/*/**/"+rev)
	if err != nil {
		return "", "", err
	}
	for tag := range strings.FieldsSeq(tags) {
		if commit, m, err := r.moduleAt("refs/tags/"+tag, pkg); err == nil && tag == m.tagPrefix()+"/"+rev {
			return commit, m.packageDir(pkg), nil
		}
	}
	commit, m, err := r.moduleAt(rev, pkg)
	return commit, m.packageDir(pkg), err
}

// commit returns the hash of the commit that rev names.
func (r repository) commit(rev string) (string, error) {
	hash, err := r.git("rev-parse", "--quiet", "--verify", rev+"^{commit}")
	if err != nil || hash != "" && hash[0] != '^' { // ^REV excludes a commit
		return hash, err
	}
	advice := "check the name, or run git fetch --tags"
	if remote, _ := r.git("for-each-ref", "--count=1", "--format=%(refname:strip=2)", "refs/remotes/*/"+rev); remote != "" {
		advice = "for the remote branch, write @" + remote
	} else if shallow, _ := r.git("rev-parse", "--is-shallow-repository"); shallow == "true" {
		advice = "the clone is shallow, so run git fetch --unshallow --tags (in GitHub Actions, set fetch-depth: 0)"
	}
	return "", fmt.Errorf("expected a tag, branch or commit of %s, found no revision %s; %s", r, rev, advice)
}

// moduleAt returns the commit that rev names and the module that has pkg in that commit.
func (r repository) moduleAt(rev, pkg string) (commit string, best committedModule, err error) {
	if commit, err = r.commit(rev); err != nil {
		return "", best, err
	}
	lines, err := r.git("grep", "--null", "--text", "--no-color", "--no-line-number", "--no-column", "--no-recurse-submodules",
		"-E", "^[[:space:]]*module[[:space:]]", commit, "--", ":(glob)**/go.mod", ":(glob,exclude)**/vendor/**")
	for line := range strings.Lines(lines) {
		file, directive, _ := strings.Cut(strings.TrimPrefix(line, commit+":"), "\x00")
		m := committedModule{path: modfile.ModulePath([]byte(directive)), dir: path.Dir(file)}
		// The longest match wins. Of two modules with one path, the deeper is probably a fixture.
		if m.path != "" && m.packageDir(pkg) != "" &&
			(best.path == "" || cmp.Or(len(m.prefix(pkg))-len(best.prefix(pkg)), len(best.dir)-len(m.dir)) > 0) {
			best = m
		}
	}
	if err == nil && best.path == "" {
		err = fmt.Errorf("expected a module with %s at revision %s of %s, found no go.mod for it; use the path that it had there", pkg, rev, r)
	}
	return commit, best, err
}

// A committedModule is a module in a commit.
type committedModule struct {
	path string
	dir  string // relative to the repository
}

// prefix returns the module's root in the same form as pkg: an import path or a directory.
func (m committedModule) prefix(pkg string) string {
	if gobuild.IsLocalImport(pkg) {
		return strings.TrimSuffix("./"+m.dir, "/.")
	}
	return m.path
}

// packageDir returns the directory of pkg in the repository, or "" if it lies outside of m.
func (m committedModule) packageDir(pkg string) string {
	if !gocmd.Within(pkg, m.prefix(pkg)) {
		return ""
	}
	return path.Join(m.dir, strings.TrimPrefix(pkg, m.prefix(pkg)))
}

// tagPrefix returns the module's directory without a subdirectory for its major version.
func (m committedModule) tagPrefix() string {
	_, major, _ := module.SplitPathVersion(m.path)
	return strings.TrimSuffix(m.dir, major)
}
