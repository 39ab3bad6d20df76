package hunt

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/service"
)

// A Copy is a value of the flag -copy: a real file or directory, and its path on the tests' disk.
type Copy struct{ From, To string }

// ParseCopy parses FILE:PATH.
func ParseCopy(value string) (Copy, error) {
	i := strings.LastIndexByte(value, ':')
	if i < 1 || i == len(value)-1 {
		return Copy{}, fmt.Errorf("expected FILE:PATH, such as .env.example:.env, found %q", value)
	}
	return Copy{value[:i], value[i+1:]}, nil
}

func (c Copy) String() string { return c.From + ":" + c.To }

// resolve returns the copy with absolute paths. Dir is that of a downloaded module, or "".
func (c Copy) resolve(dir string) (abs service.Copy, err error) {
	if abs.From, err = filepath.Abs(userFile(dir, c.From)); err == nil {
		abs.From, err = filepath.EvalSymlinks(abs.From)
	}
	if abs.To = filepath.Clean(c.To); err == nil && !filepath.IsAbs(c.To) {
		abs.To, err = filepath.Abs(filepath.Join(dir, c.To))
	}
	if err != nil {
		return abs, fmt.Errorf("-copy: expected a file or directory: %w", err)
	}
	return abs, nil
}

// userFile returns the path of a file that a flag names. It may be in dir, that of a downloaded module.
func userFile(dir, name string) string {
	if inModule := filepath.Join(dir, name); !gocmd.Exists(name) && gocmd.Exists(inModule) {
		return inModule
	}
	return name
}

var exampleWord = regexp.MustCompile(`[._-](` + strings.Join(secret.ExampleWords, "|") + `)($|\.)`)

// missingFiles returns a copy for each example in some directories whose original does not exist, as
// in a fresh clone. The paths are relative to base.
func missingFiles(base string, dirs ...string) (list []Copy) {
	for _, dir := range extend(nil, dirs) {
		entries, _ := os.ReadDir(dir) // it need not exist
		for _, e := range entries {
			name := exampleWord.ReplaceAllString(e.Name(), "$2")
			if name == "env" || slices.Contains(secret.ExampleWords, strings.TrimSuffix(name, ".env")) {
				name = ".env"
			}
			if original := filepath.Join(dir, name); e.Type().IsRegular() && filepath.Ext(name) != ".go" && !gocmd.Exists(original) {
				list = append(list, Copy{relativeTo(base, filepath.Join(dir, e.Name())), relativeTo(base, original)})
			}
		}
	}
	return list
}
