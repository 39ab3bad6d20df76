package cache

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// A Key is a digest of the inputs from which an entry is made.
type Key [sha256.Size]byte

// With returns a key that also depends on values.
func (k Key) With(values ...string) Key { return sha256.Sum256(fmt.Appendf(k[:], "%q", values)) }

// WithFiles returns a key that also changes whenever one of the files is written, created or
// removed. It descends into directories and follows symbolic links.
func (k Key) WithFiles(paths ...string) Key {
	for _, path := range paths {
		k = k.withFile(path, nil)
	}
	return k
}

func (k Key) withFile(path string, parents []os.FileInfo) Key {
	info, err := os.Stat(path)
	if err != nil {
		return k.With(path)
	}
	if !info.IsDir() {
		return k.With(path, fmt.Sprint(info.Size(), lastChange(info).UnixNano()))
	}
	for _, parent := range parents {
		if os.SameFile(parent, info) {
			return k.With(path, "cycle")
		}
	}
	entries, _ := os.ReadDir(path) // the maker of the entry cannot read it either
	for _, e := range entries {
		k = k.withFile(filepath.Join(path, e.Name()), append(parents, info))
	}
	return k.With(path, "directory")
}

// Name returns the name of the key's entry, which does not reveal the key.
func (k Key) Name() string { return fmt.Sprintf("%.12x", k.With("name")) }

// Seal stores data that may repeat secrets among the inputs. The entry is private to the user, and
// is encrypted with the key.
func Seal(kind Kind, key Key, data []byte) error {
	entry, err := Open(kind, key.Name())
	if err != nil {
		return err
	}
	err = entry.Replace(func(w io.Writer) error {
		if err := entry.Chmod(0o600); err != nil {
			return err
		}
		_, err := w.Write(key.cipher().Seal(nil, nil, data, nil))
		return err
	})
	return errors.Join(err, entry.Close())
}

// Unseal returns the data that [Seal] has stored. It fails if the entry is missing or damaged.
func Unseal(kind Kind, key Key) ([]byte, error) {
	entry, err := Open(kind, key.Name())
	if err != nil {
		return nil, err
	}
	defer entry.Close() //nolint:errcheck // it was only read
	sealed, err := io.ReadAll(entry)
	if err != nil {
		return nil, err
	}
	return key.cipher().Open(nil, nil, sealed, nil)
}

func (k Key) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(k[:])                // the length is valid
	aead, _ := cipher.NewGCMWithRandomNonce(block) // it accepts AES
	return aead
}
