// Package image caches directories that are expensive to build, such as a database's initial files.
package image

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/kernel/image/dirtree"
	"github.com/dstkit/dst/internal/kernel/installed"
)

// An Image is the content of a directory.
type Image struct {
	Files    []dirtree.File     // parents first
	Binaries installed.Manifest // that built it
	Digest   installed.Digest   // of Files
	Notices  notice.List        // of the world that built it

	inputs []installed.Binary // what else the build has used: see installed.Inputs
}

// A header is the first line of a cache file. The distinct contents of the files follow.
type header struct {
	Simulator string
	Binaries  installed.Manifest
	Inputs    []installed.Binary
	Digest    installed.Digest
	Checksum  uint32
	Notices   notice.List
	Entries   []entry
}

type entry struct {
	dirtree.File // without Data
	Offset, Size int
}

// inputsOf maps the digest of each image that this process has loaded to its inputs. An image that
// is built from another one inherits them. Images are loaded one at a time, as worlds are run.
var inputsOf = map[installed.Digest][]installed.Binary{}

func (im *Image) noteInputs() {
	inputsOf[im.Digest] = slices.Concat(im.inputs, im.Binaries.Only(installed.Layout...))
}

// Get returns the image for a key from dst's cache. It calls build if there is none, or if that one
// is damaged or was built by another simulator or with other installed files. Without a writable
// cache, it always calls build, which sets Files, Binaries and Notices. After an error, the image is only
// good for [Image.Outdated].
func Get(key string, build func(*Image) error) (*Image, error) {
	// The workers of a sweep start together, and one build is enough.
	file, err := cache.Open(cache.Images, fmt.Sprintf("%x", sha256.Sum256([]byte(key))))
	if err == nil {
		defer file.Close() //nolint:errcheck // a damaged file is built again
		if im := read(file.Name()); im != nil {
			im.noteInputs()
			return im, cache.Trim()
		}
	}
	im := new(Image)
	im.inputs = installed.Inputs(func() { err = build(im) })
	if err != nil {
		return im, err
	}
	for _, b := range im.Binaries {
		im.inputs = append(im.inputs, inputsOf[b.Digest]...)
	}
	im.Digest = digest(im.Files)
	im.noteInputs()
	if file != nil {
		_ = file.Replace(im.write) // a damaged file is built again
	}
	return im, cache.Trim()
}

func digest(files []dirtree.File) installed.Digest {
	h := sha256.New()
	hashFiles(h, files)
	return installed.DigestOf(h.Sum(nil))
}

// checksum detects damage to a cached image, many times faster than its digest would.
func (im *Image) checksum() uint32 {
	h := crc32.NewIEEE()
	fmt.Fprintln(h, im.Digest)
	hashFiles(h, im.Files)
	return h.Sum32()
}

func hashFiles(h hash.Hash, files []dirtree.File) {
	for _, f := range files {
		fmt.Fprintf(h, "%q %d %d %d %d %d %d\n", f.Path, f.Kind, f.Mode, f.UID, f.GID, len(f.Data), f.Hole)
		h.Write(f.Data)
	}
}

func (im *Image) write(w io.Writer) error {
	h := header{Simulator: simulator(), Binaries: im.Binaries, Inputs: im.inputs, Digest: im.Digest, Checksum: im.checksum(), Notices: im.Notices}
	var data []byte
	offsets := map[string]int{}
	for _, f := range im.Files {
		offset, known := offsets[string(f.Data)]
		if !known {
			offset, offsets[string(f.Data)], data = len(data), len(data), append(data, f.Data...)
		}
		size := len(f.Data)
		f.Data = nil
		h.Entries = append(h.Entries, entry{f, offset, size})
	}
	if err := json.NewEncoder(w).Encode(h); err != nil {
		return err
	}
	_, err := w.Write(data)
	return err
}

// read returns the image in a cache file, or nil if it cannot be used.
func read(path string) *Image {
	content, err := os.ReadFile(path)
	line, data, _ := bytes.Cut(content, []byte("\n"))
	var h header
	if err != nil || json.Unmarshal(line, &h) != nil || h.Simulator != simulator() || slices.ContainsFunc(slices.Concat(h.Binaries, h.Inputs), findCheckout().changed) {
		return nil
	}
	im := &Image{Binaries: h.Binaries, Digest: h.Digest, Notices: h.Notices, inputs: h.Inputs}
	for _, e := range h.Entries {
		if e.Offset < 0 || e.Size < 0 || e.Size > len(data)-e.Offset {
			return nil
		}
		e.Data = slices.Clip(data[e.Offset:][:e.Size])
		im.Files = append(im.Files, e.File)
	}
	if im.checksum() != h.Checksum {
		return nil
	}
	return im
}

// changed reports whether a real file is no longer the one that b describes.
func (c checkout) changed(b installed.Binary) bool {
	if b.Path == testBinary {
		return b.Digest == "" || b.Digest != executable()
	}
	if inCheckout(b.Path) {
		return c.observe(b.Path) != b.Digest
	}
	if !filepath.IsAbs(b.Path) {
		return false // another image, whose own binaries are listed too
	}
	return b.Outdated()
}
