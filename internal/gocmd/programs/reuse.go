package programs

import (
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
)

// recordVariable names a file to which [Serve] writes a record.
const recordVariable = "DST_LINK_RECORD"

// A record describes the sources of a binary that the go command's build ID does not cover.
type record struct {
	Request  Request
	Response string // a digest
}

// recordMark precedes the record at the end of a binary that is kept.
const recordMark = "\ndst link record: "

func digestOf(r Response) string {
	h := sha256.New()
	_ = json.NewEncoder(h).Encode(r) // neither the type nor the writer can fail
	return fmt.Sprintf("%x", h.Sum(nil))
}

// writeRecord writes the record of a link, if [Reuse] has asked for it. The binary then keeps its build ID.
func writeRecord(req Request, response *Response) error {
	file := os.Getenv(recordVariable)
	if file == "" {
		return nil
	}
	data, err := json.Marshal(record{Request: req, Response: digestOf(*response)})
	if err != nil {
		return err
	}
	response.KeepID = true
	return os.WriteFile(file, append([]byte(recordMark), data...), 0o600) //nolint:gosec // dst's own file
}

// Reuse is like [Swap] for a command that writes a test binary to a new file. Linking takes most of
// its time, so Reuse first puts the previous binary there, if its programs and twins are unchanged.
// The go command checks the rest.
func Reuse(path string) gocmd.Wrapper {
	return func(inv *gocmd.Invocation, stderr io.Writer, run func(flags, env []string) error) error {
		name := cache.Key{}.With(inv.Dir, fmt.Sprint(inv.Flags)).With(inv.Packages...).Name()
		if cache.RestoreBinary(name, path) == nil && !isCurrent(inv, path) {
			if err := os.Remove(path); err != nil {
				return err
			}
		}
		restored, _ := os.Stat(path) // there may be none
		recordFile := path + ".record"
		err := Swap(inv, stderr, func(flags, env []string) error {
			if restored != nil { // little is left to compile, so memory is no concern
				env = append(env, "GOGC=400")
			}
			return run(flags, append(env, recordVariable+"="+recordFile))
		})
		if err != nil {
			return err
		}
		linked, err := os.Stat(path)
		if err == nil && !os.SameFile(linked, restored) && !linksC(path) {
			_ = keep(name, path, recordFile) // it only saves time
		}
		return err
	}
}

// isCurrent reports whether the linker would get the response that a binary has recorded, if any.
func isCurrent(inv *gocmd.Invocation, path string) bool {
	binary, err := os.ReadFile(path) //nolint:gosec // dst's own file
	if err != nil {
		return false
	}
	at := bytes.LastIndex(binary, []byte(recordMark))
	if at < 0 {
		return true
	}
	var r record
	if json.Unmarshal(binary[at+len(recordMark):], &r) != nil {
		return false
	}
	response, err := build(inv, r.Request) // the linker will report an error
	return err == nil && digestOf(response) == r.Response
}

// linksC reports whether a C toolchain may have linked a binary. No build ID covers its libraries.
func linksC(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return true
	}
	defer f.Close() //nolint:errcheck // it was only read
	return f.Section(".comment") != nil
}

// keep appends the record to a binary, if there is one, and stores both in the cache.
func keep(name, path, recordFile string) error {
	data, err := os.ReadFile(recordFile) //nolint:gosec // dst's own file
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0) //nolint:gosec // dst's own file
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return cache.KeepBinary(name, path)
}
