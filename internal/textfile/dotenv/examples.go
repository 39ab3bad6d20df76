package dotenv

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
)

// Examples returns the paths of the example files of variables in some directories, such as
// .env.example. They are in the order of the directories, and in each the best comes first. A
// developer's own files, such as .env and .env.local, may hold secrets and are never among them.
func Examples(dirs ...string) (paths []string) {
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // a directory that cannot be read has none
		entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !e.Type().IsRegular() || rank(e.Name()) < 0 })
		slices.SortStableFunc(entries, func(a, b os.DirEntry) int {
			return cmp.Or(rank(a.Name())-rank(b.Name()), len(a.Name())-len(b.Name()))
		})
		for _, e := range entries {
			if path := filepath.Join(dir, e.Name()); !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

// rank returns a lower number for a better example, and -1 for any other file.
func rank(name string) int {
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return strings.ContainsRune("._-", r) })
	isEnv := func(word string) bool { return word == "env" || word == "envrc" || word == "dotenv" }
	if !slices.ContainsFunc(words, isEnv) {
		return -1
	}
	if last := words[len(words)-1]; isEnv(last) || slices.Contains(secret.ExampleWords, last) { // unlike env_example.go
		if i := slices.IndexFunc(secret.ExampleWords, func(word string) bool { return slices.Contains(words, word) }); i >= 0 {
			return i
		}
	}
	if len(words) == 2 && slices.ContainsFunc(words, func(word string) bool { return word == "test" || word == "testing" || word == "ci" }) {
		return len(secret.ExampleWords)
	}
	return -1
}
