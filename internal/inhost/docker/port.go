//go:build dstsim

package docker

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/server/entrypoint"
)

// A port is a port of a container, such as "5432/tcp".
type port string

func tcpPort(n uint16) port { return port(fmt.Sprint(n, "/tcp")) }

// split returns the number, which is 0 if the port is invalid.
func (p port) split() (n uint16, protocol string) {
	number, protocol, _ := strings.Cut(string(p), "/")
	return parsePort(number), cmp.Or(protocol, "tcp")
}

func parsePort(text string) uint16 {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(n)
}

type (
	portSet map[port]struct{}
	portMap map[port][]binding
)

type binding struct {
	HostIP   string `json:"HostIp"`
	HostPort string // "" or "0" for any, or a range such as "8000-8010"
}

// Ports that Docker chooses are above those that the test's own sockets get.
const firstPort, lastPort = 61000, 65535

// candidates returns the range of host ports that a binding accepts. It is empty if that is invalid.
func (b binding) candidates() (first, last int) {
	if b.HostPort == "" || b.HostPort == "0" {
		return firstPort, lastPort
	}
	from, to, _ := strings.Cut(b.HostPort, "-")
	if first = int(parsePort(from)); first == 0 {
		return 1, 0
	}
	return first, int(parsePort(cmp.Or(to, from)))
}

// completePorts checks the ports, adds their protocol, and exposes those of the image.
func (c *container) completePorts() error {
	exposed, bindings := c.image.exposed(), portMap{}
	for _, p := range slices.Concat(slices.Sorted(maps.Keys(c.config.ExposedPorts)), slices.Sorted(maps.Keys(c.hostConfig.PortBindings))) {
		n, protocol := p.split()
		if n == 0 {
			return fmt.Errorf("invalid port specification: %q", p)
		}
		full := port(fmt.Sprint(n, "/", protocol))
		exposed[full] = struct{}{}
		for _, b := range c.hostConfig.PortBindings[p] {
			if first, last := b.candidates(); first > last {
				return fmt.Errorf("invalid port specification: %q", b.HostPort)
			}
		}
		if list, bound := c.hostConfig.PortBindings[p]; bound {
			bindings[full] = list
		}
	}
	c.config.ExposedPorts, c.hostConfig.PortBindings, c.ports = exposed, bindings, portMap{}
	return nil
}

// publish assigns the host ports of a container that starts. As in Docker, each start chooses anew.
// In the network "host", each port is also the test's.
func (e *engine) publish(c *container) error {
	for _, p := range slices.Sorted(maps.Keys(c.config.ExposedPorts)) {
		inner, protocol := p.split()
		wanted, bound := c.hostConfig.PortBindings[p]
		if c.hostConfig.NetworkMode == "host" {
			wanted = []binding{{HostPort: fmt.Sprint(inner)}}
		} else if c.isolated() {
			wanted = nil
		} else if len(wanted) == 0 && (bound || c.hostConfig.PublishAllPorts) {
			wanted = []binding{{}}
		}
		c.ports[p] = nil
		for _, b := range wanted {
			outer, err := e.allocate(c, p, b)
			if err != nil {
				e.unpublish(c)
				return err
			}
			c.ports[p] = append(c.ports[p], binding{cmp.Or(b.HostIP, "0.0.0.0"), fmt.Sprint(outer)})
			if protocol == "tcp" {
				e.stage.Publish(route.Endpoint{Port: outer}, e.route(c, inner))
			}
		}
	}
	return nil
}

// allocate returns a free host port. A port p of c may have the same one at several addresses.
func (e *engine) allocate(c *container, p port, b binding) (uint16, error) {
	_, protocol := p.split()
	taken := func(n int) bool {
		for _, other := range e.containers {
			for _, s := range other.ports.summary() {
				if own := other == c && port(fmt.Sprint(s.PrivatePort, "/", s.Type)) == p; int(s.PublicPort) == n && s.Type == protocol && !own {
					return true
				}
			}
		}
		return n == apiPort || slices.ContainsFunc(e.stage.Test.Listeners(), func(l dst.Listener) bool { return l.Network == protocol && int(l.Addr.Port()) == n })
	}
	first, last := b.candidates()
	for i := range last - first + 1 {
		if n := first + (e.allocated+i)%(last-first+1); !taken(n) {
			e.allocated++
			return uint16(n), nil
		}
	}
	return 0, fail(http.StatusInternalServerError, "Bind for 0.0.0.0:%s failed: port is already allocated", b.HostPort)
}

func (e *engine) unpublish(c *container) {
	for _, s := range c.ports.summary() {
		if s.PublicPort != 0 && s.Type == "tcp" {
			e.stage.Publish(route.Endpoint{Port: s.PublicPort}, nil)
		}
	}
	c.ports = portMap{}
}

// route returns the route to a port of a container. Like Docker's proxy, it accepts a connection that
// the container would refuse, and closes it.
func (e *engine) route(c *container, inner uint16) stage.Route {
	return func(func()) route.Route {
		if c.listens(inner) {
			return route.Route{Host: c.host.Name(), To: route.Endpoint{Port: inner}}
		} else if c.hostConfig.NetworkMode == "host" {
			return route.Route{}
		}
		hangUp := route.Route{Host: e.host.Name(), To: route.Endpoint{Port: hangUpPort}}
		if protocol := c.feigns(inner); protocol != "" {
			hangUp.Screen = func([]byte, func()) route.Passage {
				_ = e.lacks(protocol) // the client sees only that the connection is closed
				return route.Open
			}
		}
		return hangUp
	}
}

// open reports whether the container runs, and has finished its initialization.
func (c *container) open() bool { return c.alive() && c.workload.Phase() == entrypoint.Open }

// listens reports whether the container is open, and listens on a TCP port.
func (c *container) listens(n uint16) bool {
	return c.open() && slices.ContainsFunc(c.host.Listeners(), func(l dst.Listener) bool { return l.Network == "tcp" && l.Addr.Port() == n })
}

// feigns returns the protocol that the image would now serve at a port, if its imitation lacks that.
// Tests wait for such a port to learn that the server is ready.
func (c *container) feigns(n uint16) string {
	if c.image.reaper() || !c.open() {
		return ""
	}
	return c.image.Lacks(n)
}

type portSummary struct {
	IP          string `json:",omitempty"`
	PrivatePort uint16
	PublicPort  uint16 `json:",omitempty"`
	Type        string
}

func (m portMap) summary() []portSummary {
	list := []portSummary{}
	for _, p := range slices.Sorted(maps.Keys(m)) {
		n, protocol := p.split()
		if len(m[p]) == 0 {
			list = append(list, portSummary{PrivatePort: n, Type: protocol})
		}
		for _, b := range m[p] {
			list = append(list, portSummary{b.HostIP, n, parsePort(b.HostPort), protocol})
		}
	}
	return list
}
