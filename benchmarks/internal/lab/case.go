package lab

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// heldOutDir is the subdirectory for cases that were not used to improve dst.
const heldOutDir = "heldout"

// A Case is a directory with a description and, once measured, results.json.
type Case struct {
	Name string `json:"-"` // relative to the directory of all cases
	Path string `json:"-"`
}

// HeldOut reports whether the case was not used to improve dst.
func (c Case) HeldOut() bool { return path.Dir(c.Name) == heldOutDir }

// ResultsFile returns the path of the case's results.
func (c Case) ResultsFile() string { return filepath.Join(c.Path, "results.json") }

// LoadCases loads the directories in root that have a certain file, followed by the held-out ones.
func LoadCases[T any](root, file string, load func(Case) (T, error)) (list []T, err error) {
	for _, pattern := range []string{"*/" + file, heldOutDir + "/*/" + file} {
		files, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are valid
		for _, file := range files {
			c, err := load(Case{path.Dir(file), filepath.Join(root, path.Dir(file))})
			if err != nil {
				return nil, fmt.Errorf("case %s: %w", path.Dir(file), err)
			}
			list = append(list, c)
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("expected cases in %s, found none; run from the repository root", root)
	}
	return list, nil
}
