package limit

import (
	"bytes"
	"fmt"
	"io"
	"os"
)

// A Size is the most bytes that dst reads of some kind of input.
type Size int64

// The sizes are far above those of real files. README.md lists them.
const (
	Results       Size = 16 << 30  // which are read line by line
	ResultsLine   Size = 32 << 20  // one entry
	ResultsDetail Size = 128 << 20 // of one file, apart from the lines that only count a seed
	Report        Size = 32 << 20
	Recording     Size = 256 << 20 // a trace, or events
	TraceStep     Size = 256       // in addition, for each step of the run
	SavedFailure  Size = 16 << 20
	Calibration   Size = 16 << 20
	Baseline      Size = 16 << 20
)

// Exceeded returns the error for input that is larger than s.
func (s Size) Exceeded() error {
	return fmt.Errorf("too large: expected at most %s, found more; check that this is the right file", Disk.Format(int64(s)))
}

// A Reader fails once it has read more than a Size, which also ends pipes and devices.
type Reader struct {
	from io.Reader
	size Size
	read int64
}

// Reader returns a reader of r that is limited to s.
func (s Size) Reader(r io.Reader) *Reader { return &Reader{from: r, size: s} }

func (r *Reader) Read(p []byte) (int, error) {
	if r.read > int64(r.size) {
		return 0, r.size.Exceeded()
	}
	n, err := r.from.Read(p[:min(int64(len(p)), int64(r.size)+1-r.read)])
	r.read += int64(n)
	return n, err
}

// Open is like [os.Open], but refuses a file that is known to be larger than s.
func (s Size) Open(path string) (*os.File, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > int64(s) {
		return nil, fmt.Errorf("cannot read %s: %w", path, s.Exceeded())
	}
	return os.Open(path) //nolint:gosec // the user's own file
}

// ReadFile is like [os.ReadFile], but refuses a file that is larger than s.
func (s Size) ReadFile(path string) ([]byte, error) {
	f, err := s.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it is only read
	// In pieces, since a single buffer needs several times the limit while it grows.
	var pieces [][]byte
	for r := s.Reader(f); ; {
		piece, err := io.ReadAll(io.LimitReader(r, 1<<20))
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, err)
		}
		if len(piece) == 0 {
			return bytes.Join(pieces, nil), nil
		}
		pieces = append(pieces, piece)
	}
}
