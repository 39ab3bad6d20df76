//go:build dst

package gogit

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchBranch(t *testing.T) {
	finding.Search(t, `^after a kill: open: Head: reference not found`, workload)
}

func TestSearchIndex(t *testing.T) {
	finding.Search(t, `^after a kill: open: Index: .*EOF`, workload)
}

const repoDir = finding.Dir + "/repo"

// workload commits and reads at random. It has one client, since a repository is not safe for
// concurrent use.
func workload(w *dst.World) error {
	m := &model{w: w}
	return finding.Service{Clients: 1, Open: m.open}.Run(w)
}

// A model records what go-git has acknowledged.
type model struct {
	w                  *dst.World
	created, committed bool
}

func (m *model) open(bool) (finding.Session, error) {
	if !m.created { // an interrupted creation starts again
		if err := os.RemoveAll(repoDir); err != nil {
			return finding.Session{}, err
		}
		if _, err := git.PlainInit(repoDir, false); err != nil {
			return finding.Session{}, err
		}
		m.created = true
	}
	r, err := git.PlainOpen(repoDir)
	if err != nil {
		return finding.Session{}, err
	}
	step := func(int) error {
		if m.w.Rand().IntN(2) == 0 {
			return m.read(r)
		}
		return m.commit(r)
	}
	return finding.Session{Step: step, Close: func() error { return nil }}, m.read(r)
}

// read checks that the index and the latest commit are readable.
func (m *model) read(r *git.Repository) error {
	if _, err := r.Storer.Index(); err != nil {
		return fmt.Errorf("Index: %w", err)
	}
	head, err := r.Head()
	if !m.committed && errors.Is(err, plumbing.ErrReferenceNotFound) {
		return nil
	} else if err != nil {
		return fmt.Errorf("Head: %w", err)
	}
	if _, err := r.CommitObject(head.Hash()); err != nil {
		return fmt.Errorf("CommitObject: %w", err)
	}
	return nil
}

// commit changes one of eight files and commits it.
func (m *model) commit(r *git.Repository) error {
	tree, err := r.Worktree()
	if err != nil {
		return err
	}
	name := fmt.Sprint("file", m.w.Rand().IntN(8))
	if err := os.WriteFile(repoDir+"/"+name, []byte(finding.Value(m.w)), 0o644); err != nil {
		return err
	}
	if _, err := tree.Add(name); err != nil {
		return fmt.Errorf("Add: %w", err)
	}
	author := &object.Signature{Name: "author", When: time.Now()}
	if _, err := tree.Commit(name, &git.CommitOptions{Author: author}); err != nil {
		return fmt.Errorf("Commit: %w", err)
	}
	m.committed = true
	return nil
}
