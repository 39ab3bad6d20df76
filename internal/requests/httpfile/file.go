// Package httpfile reads and writes lists of requests in the .http format of VS Code's REST Client
// and JetBrains' HTTP client, and fills in their variables. See docs/request-files.md.
//
// A name refers to its last definition before the request that uses it. So a request means the
// same in whatever order the list is sent.
package httpfile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/service"
)

const (
	MaxRequests = 500      // in one file
	MaxSize     = 16 << 20 // bytes in a file, and in a request with its variables filled in
)

// A File is a list of requests. Importers fill in its exported fields, except for the lines.
type File struct {
	Path      string
	Comment   string // Format writes it first; Parse discards comments
	Variables []Variable
	Requests  []*Request
	Responses []service.FixedResponse

	Strict, Harmless []string // the words of the lines "# @strict" and "# @harmless"
	Durable          bool     // it has a line "# @durable"

	responseFiles  map[int]string    // the files that hold the bodies of Responses, by index
	included       map[string][]byte // the files that bodies include
	environment    map[string]string // from the editors' settings
	environmentErr error             // matters only if a variable is undefined
}

// A Variable is a line such as "@token = {{login.response.body.$.token}}".
type Variable struct {
	Name, Value string
	Before      int // the index of the next request in the file
}

// A Request is a request as written, with {{variables}}. See Quote for text that is literal.
type Request struct {
	Name    string // of "# @name", else of "### title", or ""
	Comment string // Format writes it above the request
	Line    int    // of the request line

	Method, URL string
	Header      []Field
	Body        string // with its lines "< ./file"
	Captures    []Capture

	NoRedirect, NoCookieJar bool
	Read, NotAtomic         bool // it has a line "# @read", or "# @not-atomic"

	bodyLines []int // the line in the file of each line of Body
}

// A Field is a header line.
type Field struct {
	Name, Value string
	Line        int
}

// A Capture defines a variable for later requests. It is a comment "# @capture NAME FROM [PATTERN]",
// or a call of client.global.set in a response handler.
type Capture struct {
	Name    string
	From    string // such as response.body.$.id or response.headers.Location, without spaces
	Pattern string // if set, a regular expression whose first group is the value
}

// Read reads and parses a file.
func Read(path string) (*File, error) {
	data, err := readFile(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return Parse(path, data)
}

func readFile(path string) ([]byte, error) {
	var data []byte
	f, err := os.Open(path)
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(f, MaxSize+1))
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return nil, expected("a readable file", fmt.Sprintf("the error %q", err), "correct the path")
	}
	if len(data) > MaxSize {
		return nil, errTooLarge
	}
	return data, nil
}

// beside resolves a path that is written in f.
func (f *File) beside(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(f.Path), path)
}

// nearest is like beside, but if no such file exists, it tries the parent directories.
func (f *File) nearest(path string) string {
	dir, _ := filepath.Abs(filepath.Dir(f.Path))
	for !filepath.IsAbs(path) && dir != filepath.Dir(dir) {
		_, err := os.Stat(filepath.Join(dir, path))
		if err == nil {
			return filepath.Join(dir, path)
		}
		dir = filepath.Dir(dir)
	}
	return f.beside(path)
}

var errTooLarge = expected(fmt.Sprintf("at most %d MiB", MaxSize>>20), "more", "use smaller bodies")

func expected(what, found, remedy string) error {
	return fmt.Errorf("expected %s, found %s; %s", what, found, remedy)
}
