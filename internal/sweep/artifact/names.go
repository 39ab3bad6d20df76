package artifact

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Test identifies one call of dst.Run.
type Test struct {
	Name string
	Call int // earlier calls by the same test
}

// StoredName returns the name for the test's files. It is unique, and valid in a Go module.
func (t Test) StoredName() string {
	var b strings.Builder
	for _, c := range t.Name {
		switch {
		case c == '/':
			b.WriteByte('+')
		case unicode.IsLetter(c) || strings.ContainsRune("0123456789_-=,#", c):
			b.WriteRune(c)
		default:
			for _, octet := range []byte(string(c)) {
				fmt.Fprintf(&b, "%%%02X", octet)
			}
		}
	}
	if t.Call > 0 {
		fmt.Fprintf(&b, "@%d", t.Call+1)
	}
	return shortName(b.String())
}

// shortName shortens a name to leave room for a suffix within the 255 bytes that file systems allow.
func shortName(name string) string {
	if len(name) <= 200 {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s~%x", strings.ToValidUTF8(name[:160], ""), sum[:8])
}

// inPackage qualifies a name for a directory that the tests of several packages share.
func inPackage(name string) string { return shortName(FileName(testbin.Package()) + "_" + name) }

// FileName converts the name of a test or package to a file name, which may not be unique.
func FileName(name string) string { return spacedName(strings.ReplaceAll(name, " ", "_")) }

// spacedName is like FileName, but keeps spaces, as the names of the oldest traces do.
func spacedName(name string) string {
	name = strings.Map(func(c rune) rune {
		if c < ' ' || c > '~' || strings.ContainsRune(`/\:*?"<>|`, c) {
			return '_'
		}
		return c
	}, name)
	if len(name) > 200 { // file systems take 255 bytes
		name = name[:100] + "…" + name[len(name)-90:]
	}
	return name
}
