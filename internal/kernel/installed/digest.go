package installed

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/cache"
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
	d, err := v.cachedDigest()
	if err != nil {
		return "", err
	}
	if digests.known == nil {
		digests.known = map[Version]Digest{}
	}
	digests.known[v] = d
	return d, nil
}

// cachedDigest shares the digests of large files among processes. Hashing a database server with its
// libraries takes longer than booting it.
func (v Version) cachedDigest() (Digest, error) {
	const large = 1 << 20
	if v.size < large {
		return v.computeDigest()
	}
	key := cache.Key{}.WithFiles(v.path)
	entry, err := cache.Open(cache.Digests, key.Name())
	if err != nil {
		return v.computeDigest()
	}
	defer entry.Close() //nolint:errcheck // a damaged entry is written again
	stored, _ := io.ReadAll(entry)
	text, checksum, _ := strings.Cut(string(stored), " ")
	if checksum == key.With(text).Name() {
		return Digest(text), nil
	}
	d, err := v.computeDigest()
	if err != nil {
		return "", err
	}
	_ = entry.Replace(func(w io.Writer) error {
		_, err := io.WriteString(w, string(d)+" "+key.With(string(d)).Name())
		return err
	})
	return d, nil
}

func (v Version) computeDigest() (Digest, error) {
	file, err := os.Open(v.path)
	if err != nil {
		return "", err
	}
	defer file.Close() //nolint:errcheck // it was only read
	h := sha256.New()
	if _, err := io.Copy(h, file); err != nil {
		return "", err
	}
	return DigestOf(h.Sum(nil)), nil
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
		inputs = append(inputs, Binary{Path: path, Digest: set[path]})
	}
	return inputs
}
