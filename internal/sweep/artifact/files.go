// Package artifact names and writes the files about a run: reports, traces, packet captures and
// events.
package artifact

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// Write writes a file atomically and without secrets, and creates its directory if needed.
func Write(path string, mode fs.FileMode, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".dst-*")
	if err != nil {
		return err
	}
	_ = f.Chmod(mode) // some file systems have no modes
	if err = errors.Join(writeFiltered(f, filepath.Ext(path), write), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// writeFiltered applies the filter for a file's extension.
func writeFiltered(w io.Writer, extension string, write func(io.Writer) error) error {
	switch extension {
	case ".trace": // it has no data of the program, and is compared line by line
		return write(w)
	case ".html":
		return secret.Document(w, secret.Set.Markup, write)
	case ".pcapng":
		return secret.Document(w, secret.Set.Binary, write)
	}
	return secret.Document(w, secret.Set.Text, write)
}

// WriteString is like [Write] for content that is in memory.
func WriteString(path string, mode fs.FileMode, content string) error {
	return Write(path, mode, func(w io.Writer) error {
		_, err := io.WriteString(w, content)
		return err
	})
}

// WritePackets writes the packets of a run to a file in dir, and returns its path.
func (t Test) WritePackets(dir string, o *trial.Outcome) (string, error) {
	path := filepath.Join(dir, fmt.Sprintf("%s_seed=%d.pcapng", inPackage(t.StoredName()), o.Seed()))
	if err := WriteString(path, 0o600, o.Packets.String()); err != nil {
		return "", fmt.Errorf("the packets cannot be written: %w", err)
	}
	return path, nil
}

// ReportDir returns the directory for this package's reports. Each checkout has its own.
var ReportDir = sync.OnceValues(func() (string, error) {
	return cache.ReportDir(fmt.Sprintf("%s-%08x", FileName(testbin.Package()), crc32.ChecksumIEEE([]byte(testbin.Dir))))
})
