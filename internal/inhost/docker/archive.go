//go:build dstsim

package docker

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/kernel/image/dirtree"
	"github.com/dstkit/dst/simfs"
)

// A tree is a file or a directory with its contents, parents first. The path of its top is ".".
type tree []dirtree.File

func readTree(disk *simfs.Disk, name string) (tree, error) {
	info, err := disk.Stat(name)
	if err != nil {
		return nil, err
	} else if info.IsDir() {
		return disk.Export(name)
	}
	data, err := disk.ReadFile(name)
	return tree{{Path: ".", Mode: uint32(info.Mode().Perm()), Data: data}}, err
}

// write adds the files to a disk, or replaces those that it has.
func (t tree) write(disk *simfs.Disk, top string) error {
	for _, f := range t {
		name := path.Join(top, f.Path)
		var err error
		switch f.Kind {
		case dirtree.Link:
			disk.AddSymlink(name, string(f.Data))
		case dirtree.Directory:
			err = disk.MkdirAll(name)
		case dirtree.Regular:
			if err = disk.WriteFile(name, f.Data); err == nil {
				err = errors.Join(disk.Truncate(name, int64(len(f.Data))+f.Hole), disk.Chmod(name, fs.FileMode(f.Mode).Perm()))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// untar reads an archive that may be compressed with gzip. No path leads above its top.
func untar(data []byte) (t tree, err error) {
	var in io.Reader = bytes.NewReader(data)
	if bytes.HasPrefix(data, []byte("\x1f\x8b")) {
		if in, err = gzip.NewReader(in); err != nil {
			return nil, err
		}
	}
	for archive := tar.NewReader(io.LimitReader(in, largestBody)); ; {
		h, err := archive.Next()
		if err == io.EOF {
			return t, nil
		} else if err != nil && !errors.Is(err, tar.ErrInsecurePath) { // which depends on GODEBUG
			return nil, err
		}
		f := dirtree.File{Path: path.Join("/", h.Name), Mode: uint32(h.Mode)}
		switch h.Typeflag {
		case tar.TypeDir:
			f.Kind = dirtree.Directory
		case tar.TypeSymlink:
			f.Kind, f.Data = dirtree.Link, []byte(h.Linkname)
		case tar.TypeReg:
			if f.Data, err = io.ReadAll(io.LimitReader(archive, largestBody)); err != nil {
				return nil, err
			}
		default:
			return nil, fmt.Errorf("expected a file, a directory or a symbolic link, found %s of type %q", h.Name, h.Typeflag)
		}
		t = append(t, f)
	}
}

func (t tree) tar(top string, modified time.Time) ([]byte, error) {
	var out bytes.Buffer
	archive := tar.NewWriter(&out)
	for _, f := range t {
		h := &tar.Header{Name: path.Join(top, f.Path), Mode: int64(f.Mode & 0o7777), ModTime: modified, Typeflag: tar.TypeReg}
		switch f.Kind {
		case dirtree.Directory:
			h.Typeflag, h.Name = tar.TypeDir, h.Name+"/"
		case dirtree.Link:
			h.Typeflag, h.Linkname = tar.TypeSymlink, string(f.Data)
		case dirtree.Regular:
			f.Data = append(slices.Clip(f.Data), make([]byte, f.Hole)...)
			h.Size = int64(len(f.Data))
		}
		if err := archive.WriteHeader(h); err != nil {
			return nil, err
		}
		_, _ = archive.Write(f.Data[:h.Size]) // Close reports an error
	}
	err := archive.Close()
	return out.Bytes(), err
}

// copyTo creates a directory that is missing, since the real image may have it.
func (e *engine) copyTo(r *call, c *container) error {
	t, err := untar(r.body)
	if err != nil {
		return fmt.Errorf("invalid archive: %w", err)
	} else if err := t.write(c.host.Disk(), path.Join("/", r.query.Get("path"))); err != nil {
		return err
	}
	return r.done(http.StatusOK)
}

func (e *engine) copyFrom(r *call, c *container) error {
	name := path.Join("/", r.query.Get("path"))
	info, err := c.host.Disk().Stat(name)
	if err != nil {
		return fail(http.StatusNotFound, "Could not find the file %s in container %s", name, r.name)
	}
	stat, _ := json.Marshal(struct { // plain data always encodes
		Name     string      `json:"name"`
		Size     int64       `json:"size"`
		Mode     fs.FileMode `json:"mode"`
		Modified time.Time   `json:"mtime"`
	}{path.Base(name), info.Size(), info.Mode(), info.ModTime().UTC()})
	r.headers += "X-Docker-Container-Path-Stat: " + base64.StdEncoding.EncodeToString(stat) + "\r\n"
	if r.method == http.MethodHead {
		return r.done(http.StatusOK)
	}
	t, err := readTree(c.host.Disk(), name)
	if err != nil {
		return err
	}
	data, err := t.tar(path.Base(name), info.ModTime())
	if err != nil {
		return err
	}
	return r.send(http.StatusOK, "application/x-tar", data)
}
