package service

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// A FixedResponse is what another host, such as a payment API, returns to the service.
type FixedResponse struct {
	Method string // "" for any
	URL    string // absolute; its path matches itself and all below it, and its query is ignored

	Status      int
	ContentType string
	Body        []byte
}

// OutsideHost stands for all hosts that are not the service's own.
const OutsideHost = "dst-outside"

// OutsideNames returns the names of the hosts that have fixed responses.
func (d Description) OutsideNames() (names []string) {
	for _, r := range d.Responses {
		u, err := url.Parse(r.URL)
		if err != nil {
			continue
		}
		name := strings.ToLower(u.Hostname())
		if _, err := netip.ParseAddr(name); err != nil && name != "localhost" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
