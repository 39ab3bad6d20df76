package sweep

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"
)

// storedName returns the name for the stored files of one call of Run, counted from 0. Different
// calls get different names, and the names are valid in a Go module.
func storedName(test string, call int) string {
	var b strings.Builder
	for _, c := range test {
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
	if call > 0 {
		fmt.Fprintf(&b, "@%d", call+1)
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

// outputName returns the name of a report or capture of one call of Run. Scripts may rely on the
// result of [fileName], so a test keeps it unless it loses more than the slashes.
func outputName(test string, call int) string {
	if name := fileName(test); call == 0 && name == strings.ReplaceAll(test, "/", "_") {
		return name
	}
	return storedName(test, call)
}

// inPackage qualifies a name for a directory that the tests of several packages share.
func inPackage(name string) string { return shortName(fileName(PackagePath()) + "_" + name) }

// fileName makes a name of a test or package one of a file. Different names may have one result.
func fileName(name string) string { return spacedName(strings.ReplaceAll(name, " ", "_")) }

// spacedName is like fileName, but keeps spaces, as the names of the oldest traces do.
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
