package installed

import (
	"os"
	"path"
	"strings"

	"github.com/dstkit/dst/simfs"
)

// A View is what one host sees of the real machine.
type View struct {
	Disk     *simfs.Disk
	Manifest *Manifest // of the run
}

// movedToEtc reports whether a symbolic link stands for a file of a package that the distribution
// has moved into /etc, as Debian does with a JDK's java.security. The files in /etc itself, and
// certificates and keys, describe the machine instead.
func movedToEtc(link, target string) bool {
	rest, inEtc := strings.CutPrefix(path.Clean(target), "/etc/")
	dir, _, below := strings.Cut(rest, "/")
	return strings.HasPrefix(link, "/usr/") && inEtc && below && dir != "alternatives" && dir != "ssl" && dir != "pki"
}

// resolve returns a symbolic link as the host sees it. If its target has been moved to /etc and the
// host has none of its own, a public, regular file takes the link's place. The rest of the real
// /etc stays hidden. An administrator may have edited the file, so the manifest records it.
func (v *View) resolve(link *File) *File {
	target := link.target()
	if !movedToEtc(link.path, target) {
		return link
	}
	if _, errno := v.Disk.Lookup(v.Disk.Root(), target, false); errno == 0 {
		return link
	}
	info, err := os.Lstat(target)
	if err != nil || !info.Mode().IsRegular() || info.Mode()&0o004 == 0 {
		return link
	}
	file := &File{Version: Version{link.path, info.Size(), info.ModTime().UnixNano()}, mode: info.Mode(), used: true}
	digest, err := file.Digest()
	if err != nil {
		return link
	}
	v.Manifest.Add(Binary{Path: target, Digest: digest})
	return file
}
