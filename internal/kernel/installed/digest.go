package installed

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
)

// A Digest is the first 16 hexadecimal digits of a SHA-256 sum.
type Digest string

// DigestSize is the length of a Digest.
const DigestSize = 16

// DigestOf abbreviates a SHA-256 sum.
func DigestOf(sum []byte) Digest { return Digest(hex.EncodeToString(sum)[:DigestSize]) }

var digests struct {
	sync.Mutex
	known map[Version]Digest
}

// Digest returns the digest of a regular file.
func (v Version) Digest() (Digest, error) {
	digests.Lock()
	defer digests.Unlock()
	if d, ok := digests.known[v]; ok {
		return d, nil
	}
	file, err := os.Open(v.path)
	if err != nil {
		return "", err
	}
	defer file.Close() //nolint:errcheck // it was only read
	h := sha256.New()
	if _, err := io.Copy(h, file); err != nil {
		return "", err
	}
	if digests.known == nil {
		digests.known = map[Version]Digest{}
	}
	digests.known[v] = DigestOf(h.Sum(nil))
	return digests.known[v], nil
}

// watchers holds the digests of the inputs, by path, for each active call of Inputs.
var watchers struct {
	sync.Mutex
	sets []map[string]Digest
}

// Use adds an input to each active call of [Inputs] that lacks it. Only those call digest.
func Use(path string, digest func() Digest) {
	watchers.Lock()
	defer watchers.Unlock()
	for _, set := range watchers.sets {
		if _, known := set[path]; !known {
			set[path] = digest()
		}
	}
}

// Inputs calls f, and returns the real files that programs have read meanwhile and whatever else was
// passed to [Use], sorted by path. Calls may nest, but must not otherwise overlap.
func Inputs(f func()) (inputs []Binary) {
	set := map[string]Digest{}
	watchers.Lock()
	watchers.sets = append(watchers.sets, set)
	watchers.Unlock()
	f()
	watchers.Lock()
	watchers.sets = watchers.sets[:len(watchers.sets)-1]
	watchers.Unlock()
	for _, path := range slices.Sorted(maps.Keys(set)) {
		inputs = append(inputs, Binary{path, set[path]})
	}
	return inputs
}

// A Binary is an executable, a library or a cached directory that a run has used.
type Binary struct {
	Path   string `json:"path"`
	Digest Digest `json:"digest"`
}

// Name returns the last element of the path, which is the same wherever the file is installed.
func (b Binary) Name() string { return path.Base(b.Path) }

// A Manifest is a set of binaries.
type Manifest []Binary

// Add adds a binary, and keeps the manifest sorted by name.
func (m *Manifest) Add(b Binary) {
	compare := func(a, b Binary) int {
		return cmp.Or(strings.Compare(a.Name(), b.Name()), cmp.Compare(a.Digest, b.Digest))
	}
	if i, found := slices.BinarySearchFunc(*m, b, compare); !found {
		*m = slices.Insert(*m, i, b)
	}
}

// Digest returns a digest of all names and contents.
func (m Manifest) Digest() Digest {
	h := sha256.New()
	for _, b := range m {
		fmt.Fprintln(h, b.Name(), b.Digest)
	}
	return DigestOf(h.Sum(nil))
}

// Changed returns the names that both manifests have, but with different contents. Two runs need not
// load the same files, so a name that only one has is no difference. The version in the name of a
// library does not count as part of that name.
func (m Manifest) Changed(other Manifest) (names []string) {
	stem := func(b Binary) string {
		name, _, _ := strings.Cut(b.Name(), ".so.")
		return name
	}
	for _, b := range m {
		sameName := func(o Binary) bool { return stem(o) == stem(b) }
		sameContent := func(o Binary) bool { return o.Digest == b.Digest }
		if slices.ContainsFunc(other, sameName) && !slices.ContainsFunc(other, sameContent) {
			names = append(names, b.Name())
		}
	}
	return slices.Compact(names)
}
