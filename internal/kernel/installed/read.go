package installed

import (
	"bytes"
	"io"
	"os"
	"sync"
)

// Programs read the headers of their libraries and the same small files at each start, so the
// beginnings of up to maxHeads files stay in memory.
const headSize, maxHeads = 32 << 10, 512

var heads struct {
	sync.Mutex
	known map[Version][]byte
}

// ReadAt reads from a regular file.
func (f *File) ReadAt(b []byte, off int64) (int, error) {
	f.Use()
	if min(off+int64(len(b)), f.size) > headSize {
		return f.readAt(b, off)
	}
	head, err := f.head()
	if err != nil {
		return 0, err
	}
	return bytes.NewReader(head).ReadAt(b, off)
}

func (v Version) head() ([]byte, error) {
	heads.Lock()
	defer heads.Unlock()
	if head, ok := heads.known[v]; ok {
		return head, nil
	}
	head := make([]byte, min(v.size, headSize))
	n, err := v.readAt(head, 0)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if heads.known == nil || len(heads.known) == maxHeads {
		heads.known = map[Version][]byte{}
	}
	heads.known[v] = head[:n]
	return head[:n], nil
}

func (v Version) readAt(b []byte, off int64) (int, error) {
	file, err := os.Open(v.path)
	if err != nil {
		return 0, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return file.ReadAt(b, off)
}
