package gocmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// An Overlay lists the files that the go command reads in place of others.
type Overlay struct {
	dir     string
	replace map[string]string
	written int  // number of files in dir
	saved   bool // Write has saved all changes
}

// overlayFile is the format of the file that -overlay names.
type overlayFile struct{ Replace map[string]string }

// NewOverlay returns an empty overlay that stores its files in dir.
func NewOverlay(dir string) *Overlay { return &Overlay{dir: dir, replace: map[string]string{}} }

// Add sets the contents of a file, which need not exist.
func (o *Overlay) Add(file, text string) error {
	path := filepath.Join(o.dir, fmt.Sprintf("%d_%s", o.written, filepath.Base(file)))
	o.written++
	o.replace[file], o.saved = path, false
	return os.WriteFile(path, []byte(text), 0o666)
}

// Include adds the replacements of the user's overlay file, for a go command that runs in dir.
func (o *Overlay) Include(dir, file string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	var user overlayFile
	data, err := os.ReadFile(Absolute(dir, file))
	if err = cmp.Or(err, json.Unmarshal(data, &user)); err != nil {
		return fmt.Errorf("cannot read -overlay=%s: %w", file, err)
	}
	for _, from := range slices.Sorted(maps.Keys(user.Replace)) {
		to := user.Replace[from]
		if to != "" { // "" deletes the file
			to = Absolute(dir, to)
		}
		o.replace[Absolute(dir, from)], o.saved = to, false
	}
	return nil
}

// ReadFile returns the contents of a file's replacement, or of the file if it has none.
func (o *Overlay) ReadFile(file string) ([]byte, error) {
	return os.ReadFile(cmp.Or(o.replace[file], file))
}

// Write saves the overlay and returns the value for the -overlay flag. Unless the overlay has changed,
// it leaves the file alone, so go commands may be reading it.
func (o *Overlay) Write() (string, error) {
	file := filepath.Join(o.dir, "overlay.json")
	if o.saved {
		return file, nil
	}
	data, err := json.Marshal(overlayFile{o.replace})
	err = cmp.Or(err, os.WriteFile(file, data, 0o666))
	o.saved = err == nil
	return file, err
}

// Absolute resolves a path that may be relative to dir.
func Absolute(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}
