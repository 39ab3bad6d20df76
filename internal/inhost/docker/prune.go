//go:build dstsim

package docker

import (
	"net/http"
	"slices"
)

// pruned returns the unused objects that the filters select. It removes nothing.
func pruned[T any](e *engine, f filters, objects []T, describe func(T) (l labels, unused bool)) (list []T, err error) {
	for _, object := range objects {
		l, unused := describe(object)
		if match, err := f.match(e, l, nil); err != nil {
			return nil, err
		} else if match && unused {
			list = append(list, object)
		}
	}
	return list, nil
}

func (e *engine) pruneContainers(r *call, f filters) error {
	list, err := pruned(e, f, e.containers, func(c *container) (labels, bool) { return c.config.Labels, !c.alive() })
	if err != nil {
		return err
	}
	var response struct{ ContainersDeleted []string }
	for _, c := range list {
		e.forget(c)
		response.ContainersDeleted = append(response.ContainersDeleted, c.id)
	}
	return r.reply(http.StatusOK, response)
}

func (e *engine) pruneNetworks(r *call, f filters) error {
	list, err := pruned(e, f, e.networks, func(n *network) (labels, bool) { return n.Labels, e.dangling(n) })
	if err != nil {
		return err
	}
	var response struct{ NetworksDeleted []string }
	for _, n := range list {
		response.NetworksDeleted = append(response.NetworksDeleted, n.Name)
	}
	e.networks = slices.DeleteFunc(e.networks, func(n *network) bool { return slices.Contains(list, n) })
	return r.reply(http.StatusOK, response)
}

func (e *engine) pruneVolumes(r *call, f filters) error {
	const keepsNamed = 42 // the version of the API from which a named volume needs the filter
	all := f.take("all", r.version < keepsNamed)
	list, err := pruned(e, f, e.volumes, func(v *volume) (labels, bool) {
		return v.Labels, !v.bound && (all || v.anonymous) && e.userOfVolume(v.Name) == nil
	})
	if err != nil {
		return err
	}
	var response struct{ VolumesDeleted []string }
	for _, v := range list {
		response.VolumesDeleted = append(response.VolumesDeleted, v.Name)
	}
	e.volumes = slices.DeleteFunc(e.volumes, func(v *volume) bool { return slices.Contains(list, v) })
	return r.reply(http.StatusOK, response)
}

func (e *engine) pruneImages(r *call, f filters) error {
	onlyUntagged := f.take("dangling", true) // there are none
	list, err := pruned(e, f, e.images, func(reference string) (labels, bool) {
		return nil, !onlyUntagged && e.userOfImage(reference) == nil
	})
	if err != nil {
		return err
	}
	var response struct{ ImagesDeleted []untagged }
	for _, reference := range list {
		response.ImagesDeleted = append(response.ImagesDeleted, untagged{reference})
	}
	e.images = slices.DeleteFunc(e.images, func(reference string) bool { return slices.Contains(list, reference) })
	return r.reply(http.StatusOK, response)
}

// pruneBuilds has nothing to remove, since builds are refused.
func (*engine) pruneBuilds(r *call) error { return r.reply(http.StatusOK, struct{}{}) }
