//go:build dstsim

package docker

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
)

// A network only decides which names its containers have for each other. All hosts reach each other.
type network struct {
	ID string `json:"Id"`
	networkConfig
	builtin bool
}

type networkConfig struct {
	Name, Driver         string
	Internal, Attachable bool
	Labels               labels
}

// An endpoint is a container's membership in a network.
type endpoint struct {
	network *network
	aliases []string
}

type endpointConfig struct {
	Aliases, Links []string
	IPAMConfig     struct{ IPv4Address, IPv6Address string }
}

const addressing = "choosing the addresses of a network or a container"

func (e *engine) checkEndpoint(config endpointConfig) error {
	if config.IPAMConfig.IPv4Address+config.IPAMConfig.IPv6Address != "" {
		return e.lacks(addressing)
	} else if len(config.Links) > 0 {
		return e.lacks("links of a network; use aliases")
	}
	return nil
}

type endpointSettings struct {
	Aliases            []string
	NetworkID          string
	IPAddress, Gateway string
}

func (e *engine) addNetwork(config networkConfig) *network {
	config.Driver = cmp.Or(config.Driver, "bridge")
	n := &network{ID: e.newID(), networkConfig: config}
	e.networks = append(e.networks, n)
	return n
}

// network finds a network by its name, its ID or a prefix of that.
func (e *engine) network(key string) (*network, error) {
	if key == "default" {
		key = "bridge"
	}
	for _, match := range []func(*network) bool{
		func(n *network) bool { return n.Name == key },
		func(n *network) bool { return key != "" && strings.HasPrefix(n.ID, key) },
	} {
		if i := slices.IndexFunc(e.networks, match); i >= 0 {
			return e.networks[i], nil
		}
	}
	return nil, fail(http.StatusNotFound, "network %s not found", key)
}

// joinNetworks connects a new container to the networks of its request.
func (e *engine) joinNetworks(c *container, endpoints map[string]endpointConfig) error {
	mode := cmp.Or(c.hostConfig.NetworkMode, "default")
	keys := slices.Sorted(maps.Keys(endpoints))
	if mode != "default" || len(keys) == 0 {
		keys = append(keys, mode)
	}
	for _, key := range keys {
		n, err := e.network(key)
		if err = cmp.Or(err, e.checkEndpoint(endpoints[key])); err != nil {
			return err
		} else if !c.in(n) {
			c.endpoints = append(c.endpoints, endpoint{n, endpoints[key].Aliases})
		}
	}
	c.hostConfig.NetworkMode = mode
	return nil
}

func (c *container) in(n *network) bool {
	return slices.ContainsFunc(c.endpoints, func(end endpoint) bool { return end.network == n })
}

// isolated reports whether no network of the container can publish its ports.
func (c *container) isolated() bool {
	return !slices.ContainsFunc(c.endpoints, func(end endpoint) bool { return !end.network.Internal && end.network.Name != "none" })
}

// gateway returns the address at which containers reach the test's host.
func (e *engine) gateway() netip.Addr { return e.stage.Test.Addr() }

func (e *engine) endpointsOf(c *container) map[string]endpointSettings {
	settings := map[string]endpointSettings{}
	for _, end := range c.endpoints {
		s := endpointSettings{Aliases: end.aliases, NetworkID: end.network.ID}
		if c.alive() {
			s.IPAddress, s.Gateway = c.host.Addr().String(), e.gateway().String()
		}
		settings[end.network.Name] = s
	}
	return settings
}

// hostsFile returns a container's /etc/hosts, which takes the place of Docker's name server.
func (e *engine) hostsFile(c *container) []byte {
	text := fmt.Appendf(nil, "127.0.0.1 localhost\n::1 localhost\n%v %s %s\n%v host.docker.internal\n", c.host.Addr(), c.host.Name(), c.config.Hostname, e.gateway())
	for _, extra := range c.hostConfig.ExtraHosts {
		name, addr, _ := strings.Cut(extra, ":")
		text = fmt.Appendf(text, "%s %s\n", strings.Replace(addr, "host-gateway", e.gateway().String(), 1), name)
	}
	for _, other := range e.containers {
		var names []string
		for _, end := range other.endpoints {
			if !end.network.builtin && c.in(end.network) {
				names = append(append(names, other.name, other.config.Hostname), end.aliases...)
			}
		}
		for _, link := range c.hostConfig.Links {
			key, alias, _ := strings.Cut(link, ":")
			if linked, _ := e.container(key); linked == other {
				names = append(names, other.name, path.Base(cmp.Or(alias, key)))
			}
		}
		if len(names) > 0 && other.alive() {
			text = fmt.Appendf(text, "%v %s\n", other.host.Addr(), strings.Join(names, " "))
		}
	}
	return text
}

type (
	networkDetails struct {
		*network
		Scope      string
		IPAM       struct{ Config []subnet }
		Containers map[string]member
	}
	subnet struct{ Subnet, Gateway string }
	member struct{ Name, IPv4Address string }
)

func (e *engine) details(n *network) networkDetails {
	const bits = 16
	d := networkDetails{network: n, Scope: "local", Containers: map[string]member{}}
	d.IPAM.Config = []subnet{{netip.PrefixFrom(e.gateway(), bits).Masked().String(), e.gateway().String()}}
	for _, c := range e.containers {
		if c.in(n) && c.alive() {
			d.Containers[c.id] = member{c.name, netip.PrefixFrom(c.host.Addr(), bits).String()}
		}
	}
	return d
}

// dangling reports whether a network of the tests has no running container.
func (e *engine) dangling(n *network) bool { return !n.builtin && len(e.details(n).Containers) == 0 }

func (e *engine) inspectNetwork(r *call, n *network) error {
	return r.reply(http.StatusOK, e.details(n))
}

func (e *engine) listNetworks(r *call, f filters) error {
	list := []networkDetails{}
	for _, n := range e.networks {
		p := properties{"id": {n.ID}, "name": {n.Name}, "driver": {n.Driver}, "scope": {"local"}, "type": {"custom"}, "dangling": spellings(e.dangling(n))}
		if n.builtin {
			p["type"] = []string{"builtin"}
		}
		if match, err := f.match(e, n.Labels, p); err != nil {
			return err
		} else if match {
			list = append(list, e.details(n))
		}
	}
	return r.reply(http.StatusOK, list)
}

func (e *engine) createNetwork(r *call) error {
	var config struct {
		networkConfig
		IPAM struct{ Config []subnet }
	}
	if err := decode(r, &config); err != nil {
		return err
	} else if config.Driver != "" && config.Driver != "bridge" {
		return e.lacks(fmt.Sprintf("the network driver %q", config.Driver))
	} else if len(config.IPAM.Config) > 0 {
		return e.lacks(addressing)
	} else if config.Labels.composed() {
		return e.lacks(compose)
	} else if config.Name == "" {
		return fail(http.StatusBadRequest, "expected the name of a network")
	} else if n, err := e.network(config.Name); err == nil && n.Name == config.Name {
		return fail(http.StatusConflict, "network with name %s already exists", config.Name)
	}
	return r.reply(http.StatusCreated, struct {
		ID string `json:"Id"`
	}{e.addNetwork(config.networkConfig).ID})
}

func (e *engine) removeNetwork(r *call, n *network) error {
	if n.builtin {
		return fail(http.StatusForbidden, "%s is a pre-defined network and cannot be removed", n.Name)
	} else if len(e.details(n).Containers) > 0 {
		return fail(http.StatusForbidden, "error while removing network: network %s has active endpoints", n.Name)
	}
	e.networks = slices.DeleteFunc(e.networks, func(other *network) bool { return other == n })
	return r.done(http.StatusNoContent)
}

// A membership is the request to connect or disconnect a container.
type membership struct {
	Container      string
	EndpointConfig endpointConfig
}

func (e *engine) member(r *call) (c *container, req membership, err error) {
	if err = decode(r, &req); err == nil {
		c, err = e.container(req.Container)
	}
	return c, req, err
}

func (e *engine) connect(r *call, n *network) error {
	c, req, err := e.member(r)
	if err = cmp.Or(err, e.checkEndpoint(req.EndpointConfig)); err != nil {
		return err
	} else if c.in(n) && c.alive() {
		return fail(http.StatusForbidden, "endpoint with name %s already exists in network %s", c.name, n.Name)
	}
	c.leave(n)
	c.endpoints = append(c.endpoints, endpoint{n, req.EndpointConfig.Aliases})
	e.updateInterface(c)
	return r.done(http.StatusOK)
}

func (e *engine) disconnect(r *call, n *network) error {
	c, _, err := e.member(r)
	if err != nil {
		return err
	} else if !c.in(n) {
		return fail(http.StatusInternalServerError, "container %s is not connected to network %s", c.id, n.Name)
	}
	c.leave(n)
	e.updateInterface(c)
	return r.done(http.StatusOK)
}

func (c *container) leave(n *network) {
	c.endpoints = slices.DeleteFunc(c.endpoints, func(end endpoint) bool { return end.network == n })
}

// updateInterface cuts a container off while it is in no network.
func (e *engine) updateInterface(c *container) {
	if offline := len(c.endpoints) == 0; offline && !c.offline {
		e.stage.World.Net().Down(c.host.Name())
	} else if !offline && c.offline {
		e.stage.World.Net().Up(c.host.Name())
	}
	c.offline = len(c.endpoints) == 0
}
