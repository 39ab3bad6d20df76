package gocmd

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/cache"
)

// executable returns the path of this program.
func executable() string {
	if path, err := os.Executable(); err == nil {
		return path
	}
	return os.Args[0]
}

// cachedExecutable returns a copy of this program that outlives go run and go tool.
func cachedExecutable() (string, error) {
	data, err := os.ReadFile(executable())
	if err != nil {
		return "", err
	}
	name := filepath.Base(executable())
	dir, err := cache.Fill(cache.Executables, fmt.Sprintf("%s-%.10x", name, sha256.Sum256(data)), func(dir string) error {
		return os.WriteFile(filepath.Join(dir, name), data, 0o777)
	})
	return filepath.Join(dir, name), err
}
