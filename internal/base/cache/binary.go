package cache

import (
	"bytes"
	"cmp"
	"errors"
	"hash/crc32"
	"io"
	"os"
	"syscall"
)

// An entry of the kind Binaries is an executable followed by its checksum. A process that is killed
// while it writes one leaves an entry that fails the check.

// KeepBinary copies an executable to the entry with a name.
func KeepBinary(name, from string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close() //nolint:errcheck // it was only read
	entry, err := Open(Binaries, name)
	if err != nil {
		return err
	}
	err = entry.Replace(func(w io.Writer) error {
		sum := crc32.NewIEEE()
		if _, err := io.Copy(io.MultiWriter(w, sum), source); err != nil {
			return err
		}
		_, err := w.Write(sum.Sum(nil))
		return err
	})
	return errors.Join(err, entry.Close())
}

var errNoBinary = errors.New("the cache has no intact binary")

// RestoreBinary copies the executable that [KeepBinary] has kept under a name to a new file. If it
// fails, it leaves no file.
func RestoreBinary(name, to string) error {
	entry, err := Open(Binaries, name)
	if err != nil {
		return err
	}
	defer entry.Close() //nolint:errcheck // it was only read
	info, err := entry.Stat()
	if err != nil || info.Size() <= crc32.Size {
		return cmp.Or(err, errNoBinary)
	}
	// A child process would have the file open until its exec, and so long nobody could run the file.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	f, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o777)
	if err != nil {
		return err
	}
	sum := crc32.NewIEEE()
	_, copyErr := io.CopyN(io.MultiWriter(f, sum), entry, info.Size()-crc32.Size)
	want, sumErr := io.ReadAll(entry)
	if err = errors.Join(copyErr, sumErr, f.Close()); err == nil && bytes.Equal(want, sum.Sum(nil)) {
		return nil
	}
	return errors.Join(cmp.Or(err, errNoBinary), os.Remove(to))
}
