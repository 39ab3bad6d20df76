//go:build dstsim

package docker

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
)

// A mount is an element of HostConfig.Mounts.
type mount struct {
	Type           mountType
	Source, Target string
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

	bound  bool       // it is such a directory, and Name is its path
	holder *container // or nil
	dir    string     // on the holder's disk
}

// mounts returns the container's mounts of both notations, parents first.
func (c *container) mounts() []mount {
	list := slices.Clone(c.hostConfig.Mounts)
	for _, text := range c.hostConfig.Binds {
		switch parts := strings.Split(text, ":"); {
		case len(parts) == 1:
			list = append(list, mount{volumeMount, "", parts[0]})
		case path.IsAbs(parts[0]):
			list = append(list, mount{bindMount, parts[0], parts[1]})
		default:
			list = append(list, mount{volumeMount, parts[0], parts[1]})
		}
	}
	slices.SortStableFunc(list, func(a, b mount) int { return strings.Compare(a.Target, b.Target) })
	return list
}

func (e *engine) checkMounts(c *container) error {
	for _, m := range c.mounts() {
		switch {
		case m.Type != bindMount && m.Type != volumeMount && m.Type != tmpfsMount:
			return e.lacks(fmt.Sprintf("mounts of the type %q", m.Type))
		case !path.IsAbs(m.Target) || path.Clean(m.Target) == "/":
			return fmt.Errorf("invalid mount path %q: expected an absolute path other than /", m.Target)
		case m.Type == volumeMount && strings.Contains(m.Source, "/"):
			return fmt.Errorf("invalid volume name %q: use an absolute path for a directory of the host", m.Source)
		case m.Type == volumeMount && m.Source != "":
			e.ensureVolume(m.Source)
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
	for _, m := range c.mounts() {
		if m.Type == tmpfsMount || m.Source == "" {
			continue
		}
		target := path.Clean(m.Target)
		from, name := e.stage.Test.Disk(), m.Source
		if m.Type == volumeMount || strings.HasPrefix(dataDir+"/", target+"/") {
			v := e.ensureVolume(m.Source)
			last, dir := v.holder, v.dir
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
		p := mountPoint{Type: m.Type, Source: m.Source, Destination: m.Target, RW: true}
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

func (e *engine) ensureVolume(name string) *volume {
	v, err := e.volume(name)
	if err != nil {
		v = &volume{Name: name, Driver: "local", Scope: "local"}
		e.volumes = append(e.volumes, v)
	}
	return v
}

func (e *engine) createVolume(r *call) error {
	var req struct {
		Name   string
		Labels labels
	}
	if err := decode(r, &req); err != nil {
		return err
	} else if req.Name == "" {
		req.Name = e.newID()
	}
	v := e.ensureVolume(req.Name)
	if v.Labels == nil {
		v.Labels = req.Labels
	}
	return r.reply(http.StatusCreated, v)
}

func (*engine) inspectVolume(r *call, v *volume) error { return r.reply(http.StatusOK, v) }

func (e *engine) listVolumes(r *call) error {
	f, err := parseFilters(r)
	if err != nil {
		return err
	}
	list := []*volume{}
	for _, v := range e.volumes {
		if match, err := f.match(e, v.Labels, properties{"name": {v.Name}, "driver": {v.Driver}}); err != nil {
			return err
		} else if match && !v.bound {
			list = append(list, v)
		}
	}
	return r.reply(http.StatusOK, struct{ Volumes []*volume }{list})
}

func (e *engine) removeVolume(r *call) error {
	v, err := e.volume(r.name)
	if err != nil && !r.flag("force") {
		return err
	}
	for _, c := range e.containers {
		if slices.ContainsFunc(c.mounts(), func(m mount) bool { return m.Source == r.name }) {
			return fail(http.StatusConflict, "remove %s: volume is in use - [%s]", r.name, c.id)
		}
	}
	e.volumes = slices.DeleteFunc(e.volumes, func(other *volume) bool { return other == v })
	return r.done(http.StatusNoContent)
}
