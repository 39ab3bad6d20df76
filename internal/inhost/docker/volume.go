//go:build dstsim

package docker

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/server"
)

// A mount is an element of HostConfig.Mounts.
type mount struct {
	Type           mountType
	Source, Target string
	ReadOnly       bool
	VolumeOptions  *volumeOptions `json:",omitempty"`
}

type volumeOptions struct {
	Labels       labels
	Subpath      string
	DriverConfig struct {
		Name    string
		Options map[string]string
	}
}

const (
	localDriver   = "local"
	volumeDrivers = "volume drivers and their options"
)

// plainDriver reports whether a driver with these options gives an ordinary, empty volume.
func plainDriver(name string, options map[string]string) bool {
	return (name == "" || name == localDriver) && len(options) == 0
}

type mountType string

const (
	bindMount   mountType = "bind"
	volumeMount mountType = "volume"
	tmpfsMount  mountType = "tmpfs"
)

// A volume has no files of its own: they are on the disk of the container that has mounted it last.
// A directory of the test that is mounted over a server's data is such a volume too.
type volume struct {
	Name, Driver, Scope string
	Labels              labels

	anonymous bool       // its name is generated
	bound     bool       // it is such a directory, and Name is its path
	holder    *container // or nil
	dir       string     // on the holder's disk
}

// mounts returns the container's mounts of both notations, parents first.
func (c *container) mounts() []mount {
	list := slices.Clone(c.hostConfig.Mounts)
	for _, text := range c.hostConfig.Binds {
		parts := strings.Split(text, ":")
		if len(parts) == 1 {
			parts = []string{"", text}
		}
		m := mount{Type: volumeMount, Source: parts[0], Target: parts[1], ReadOnly: len(parts) > 2 && slices.Contains(strings.Split(parts[2], ","), "ro")}
		if path.IsAbs(m.Source) {
			m.Type = bindMount
		}
		list = append(list, m)
	}
	slices.SortStableFunc(list, func(a, b mount) int { return strings.Compare(a.Target, b.Target) })
	return list
}

func (e *engine) checkMounts(c *container) error {
	for _, m := range c.mounts() {
		switch options := cmp.Or(m.VolumeOptions, new(volumeOptions)); {
		case options.Subpath != "":
			return e.lacks("mounting a part of a volume")
		case !plainDriver(options.DriverConfig.Name, options.DriverConfig.Options):
			return e.lacks(volumeDrivers)
		case m.Type != bindMount && m.Type != volumeMount && m.Type != tmpfsMount:
			return e.lacks(fmt.Sprintf("mounts of the type %q", m.Type))
		case !path.IsAbs(m.Target) || path.Clean(m.Target) == "/":
			return fmt.Errorf("invalid mount path %q: expected an absolute path other than /", m.Target)
		case m.Type == volumeMount && strings.Contains(m.Source, "/"):
			return fmt.Errorf("invalid volume name %q: use an absolute path for a directory of the host", m.Source)
		case m.Type == volumeMount && m.Source != "":
			e.ensureVolume(m.Source, options.Labels)
		case m.Type == bindMount && slices.Contains(c.hostConfig.Mounts, m) && !c.image.reaper():
			if _, err := e.stage.Test.Disk().Stat(m.Source); err != nil {
				return fmt.Errorf("invalid mount config for type \"bind\": bind source path does not exist: %s", m.Source)
			}
		}
	}
	return nil
}

// mount copies the files of a container's mounts to its disk, before it starts.
func (e *engine) mount(c *container, dataDir string) error {
	c.clearTmpfs()
	for _, m := range c.mounts() {
		if m.Type == tmpfsMount || m.Source == "" {
			continue
		}
		target := path.Clean(m.Target)
		from, name := e.stage.Test.Disk(), m.Source
		if holdsData := strings.HasPrefix(dataDir+"/", target+"/"); holdsData || m.Type == volumeMount {
			v := e.ensureVolume(m.Source, nil)
			last, dir := v.holder, v.dir
			if last != nil && last != c && last.alive() && holdsData {
				return e.lacks("one data directory in two running containers")
			}
			v.bound, v.holder, v.dir = m.Type == bindMount, c, target
			if last == c || last == nil && !v.bound {
				continue
			} else if last != nil {
				from, name = last.host.Disk(), dir
			}
		}
		t, err := readTree(from, name)
		switch {
		case errors.Is(err, fs.ErrNotExist): // Docker creates a directory
			err = c.host.Disk().MkdirAll(target)
		case err != nil:
		case len(t) > 1 && from != e.stage.Test.Disk() && c.host.Disk().Import(target, t) == nil: // with their owners
		default:
			err = t.write(c.host.Disk(), target)
		}
		if err != nil {
			return fail(http.StatusInternalServerError, "cannot mount %s at %s: %v", m.Source, m.Target, err)
		}
	}
	return nil
}

// clearTmpfs removes what an earlier start has left in memory.
func (c *container) clearTmpfs() {
	if c.workload == nil {
		return
	}
	dirs := slices.Sorted(maps.Keys(c.hostConfig.Tmpfs))
	for _, m := range c.hostConfig.Mounts {
		if m.Type == tmpfsMount {
			dirs = append(dirs, m.Target)
		}
	}
	for _, dir := range dirs {
		server.RemoveAll(c.host, dir)
		_ = c.host.Disk().MkdirAll(dir) // the server reports a directory that it needs
	}
}

func (e *engine) holdsVolume(c *container) bool {
	return slices.ContainsFunc(e.volumes, func(v *volume) bool { return v.holder == c })
}

type mountPoint struct {
	Type                mountType
	Name                string `json:",omitempty"`
	Source, Destination string
	RW                  bool
}

func (c *container) mountPoints() []mountPoint {
	list := []mountPoint{}
	for _, m := range c.mounts() {
		p := mountPoint{Type: m.Type, Source: m.Source, Destination: m.Target, RW: !m.ReadOnly}
		if m.Type == volumeMount {
			p.Name = m.Source
		}
		list = append(list, p)
	}
	return list
}

func (e *engine) volume(name string) (*volume, error) {
	if i := slices.IndexFunc(e.volumes, func(v *volume) bool { return v.Name == name }); i >= 0 {
		return e.volumes[i], nil
	}
	return nil, fail(http.StatusNotFound, "get %s: no such volume", name)
}

// ensureVolume returns a volume. If it is new, it gets the labels.
func (e *engine) ensureVolume(name string, l labels) *volume {
	v, err := e.volume(name)
	if err != nil {
		v = &volume{Name: name, Driver: localDriver, Scope: "local", Labels: l}
		e.volumes = append(e.volumes, v)
	}
	return v
}

func (e *engine) createVolume(r *call) error {
	var req struct {
		Name, Driver string
		DriverOpts   map[string]string
		Labels       labels
	}
	if err := decode(r, &req); err != nil {
		return err
	} else if !plainDriver(req.Driver, req.DriverOpts) {
		return e.lacks(volumeDrivers)
	}
	v := e.ensureVolume(cmp.Or(req.Name, e.newID()), req.Labels)
	v.anonymous = v.anonymous || req.Name == ""
	return r.reply(http.StatusCreated, v)
}

func (*engine) inspectVolume(r *call, v *volume) error { return r.reply(http.StatusOK, v) }

func (e *engine) listVolumes(r *call, f filters) error {
	list := []*volume{}
	for _, v := range e.volumes {
		p := properties{"name": {v.Name}, "driver": {v.Driver}, "dangling": spellings(e.userOfVolume(v.Name) == nil)}
		if match, err := f.match(e, v.Labels, p); err != nil {
			return err
		} else if match && !v.bound {
			list = append(list, v)
		}
	}
	return r.reply(http.StatusOK, struct{ Volumes []*volume }{list})
}

// userOfVolume returns a container that mounts a volume, or nil.
func (e *engine) userOfVolume(name string) *container {
	for _, c := range e.containers {
		if slices.ContainsFunc(c.mounts(), func(m mount) bool { return m.Source == name }) {
			return c
		}
	}
	return nil
}

func (e *engine) removeVolume(r *call) error {
	v, err := e.volume(r.name)
	if err != nil && !r.flag("force") {
		return err
	}
	if c := e.userOfVolume(r.name); c != nil {
		return fail(http.StatusConflict, "remove %s: volume is in use - [%s]", r.name, c.id)
	}
	e.volumes = slices.DeleteFunc(e.volumes, func(other *volume) bool { return other == v })
	return r.done(http.StatusNoContent)
}
