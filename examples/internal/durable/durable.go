// Package durable has the workarounds that several examples need for storage libraries.
package durable

import (
	"errors"
	"io/fs"
	"os"
)

// Sync calls fsync on each file or directory that exists. Before a store is opened, that saves what a
// crashed process has left in the page cache.
func Sync(paths ...string) error {
	for _, path := range paths {
		f, err := os.Open(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			return err
		}
	}
	return nil
}
