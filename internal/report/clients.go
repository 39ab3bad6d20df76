package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// A Client is a type through which the tests of a package call a service.
// When points are merged, only the clients that all shards have are kept.
type Client struct {
	Package   string   `json:"package"`
	Type      string   `json:"type"`                // such as "client.RPCClient"
	Methods   int      `json:"methods"`             // the number of exported ones
	Used      bool     `json:"used,omitempty"`      // a seed called one; if not, the client may be another test's
	Uncalled  []string `json:"uncalled,omitempty"`  // the methods that certainly no seed called, sorted
	Uncovered []string `json:"uncovered,omitempty"` // the packages that -coverpkg lacks, without which calls cannot be counted
}

// mergeClients must precede the addition of the other seeds to p. It drops a client that only one side
// has, since the seeds of the other side may have called any method.
func (p *Points) mergeClients(other *Points) {
	if len(other.Seeds) == 0 {
		return
	}
	if len(p.Seeds) == 0 {
		p.Clients = other.Clients
		return
	}
	var merged []Client
	for _, c := range p.Clients {
		i := slices.IndexFunc(other.Clients, func(o Client) bool { return o.Package == c.Package && o.Type == c.Type })
		if i < 0 {
			continue
		}
		o := other.Clients[i]
		c.Used = c.Used || o.Used
		c.Uncalled = slices.DeleteFunc(slices.Clone(c.Uncalled), func(name string) bool { return !slices.Contains(o.Uncalled, name) })
		c.Uncovered = slices.Concat(c.Uncovered, o.Uncovered)
		slices.Sort(c.Uncovered)
		c.Uncovered = slices.Compact(c.Uncovered)
		merged = append(merged, c)
	}
	p.Clients = merged
}

// ClientLines returns a line for each client with methods that no seed called.
func (p *Points) ClientLines() (lines []string) {
	for _, c := range p.Clients {
		switch {
		case len(c.Uncovered) > 0:
			packages := strings.Join(c.Uncovered, ",")
			lines = append(lines, fmt.Sprintf("%s: to list the methods that no seed called, add %s to -coverpkg", c.Type, packages))
		case c.Used && len(c.Uncalled) > 0:
			lines = append(lines, fmt.Sprintf("%s: %d of %d methods never called: %s", c.Type, len(c.Uncalled), c.Methods, text.List(c.Uncalled)))
		}
	}
	return lines
}
