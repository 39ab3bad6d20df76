package chaos

import (
	"fmt"
	"slices"
)

// resolve returns the hosts with the names in a field of the configuration.
func (e *Engine) resolve(field string, wanted []string) (found []Host, err error) {
	for _, name := range wanted {
		h := e.host(name)
		switch {
		case h == nil:
			return nil, fmt.Errorf("there is no host %q; declare it first, or leave %s unset for the default; known hosts: %s", name, field, list(e.world.Hosts()))
		case slices.Contains(found, h):
			return nil, fmt.Errorf("host %q is named twice", name)
		case slices.Contains(e.named, h):
			return nil, fmt.Errorf("host %q is in both Hosts and %s; keep it in Hosts only if it may crash", name, field)
		}
		found = append(found, h)
	}
	return found, nil
}

// admitManaged keeps managed services from going down. They are targets only if Clients has no other
// server.
func (e *Engine) admitManaged() error {
	if i := slices.IndexFunc(e.named, Host.Managed); i >= 0 {
		return fmt.Errorf("host %q is a managed service, which never goes down; remove it from Hosts", e.named[i])
	}
	if len(e.targets()) == 0 && len(e.clients) > 0 {
		e.named = slices.DeleteFunc(e.world.Hosts(), func(h Host) bool { return !h.Managed() })
		e.namedNetworkOnly = slices.DeleteFunc(e.namedNetworkOnly, Host.Managed)
		e.config.Down = -1
	}
	return nil
}

// isExposed reports whether all connections of h, which may be nil, get faults, whatever their other end.
func (e *Engine) isExposed(h Host) bool {
	if h == nil {
		return false
	}
	return e.IsTarget(h) || h.Managed() || slices.Contains(e.clients, h)
}

// targets returns the hosts that all kinds of faults apply to.
func (e *Engine) targets() []Host {
	if e.named != nil {
		return e.named
	}
	return slices.DeleteFunc(e.world.Hosts(), func(h Host) bool { return !e.IsTarget(h) })
}

// IsTarget reports whether all kinds of faults apply to h.
func (e *Engine) IsTarget(h Host) bool {
	if e.named != nil {
		return slices.Contains(e.named, h)
	}
	return h != nil && h.HasMain() && !h.Managed() && !slices.Contains(e.namedNetworkOnly, h) && !slices.Contains(e.clients, h)
}

// networkOnly returns the hosts that may be partitioned from the targets, but never go down. Hosts
// without a main often run the test's checks, so they are the default only for a lone target.
func (e *Engine) networkOnly() []Host {
	if e.config.NetworkOnly != nil {
		listed := func(h Host) bool { return slices.Contains(e.namedNetworkOnly, h) }
		return slices.Concat(e.namedNetworkOnly, slices.DeleteFunc(slices.Clone(e.clients), listed))
	}
	others := slices.DeleteFunc(e.world.Hosts(), e.IsTarget)
	if severalTargets(e) || len(e.clients) > 0 || slices.ContainsFunc(others, Host.HasMain) {
		return slices.DeleteFunc(others, func(h Host) bool { return !h.HasMain() && !slices.Contains(e.clients, h) })
	}
	return others
}

// spares reports whether the test has exempted a host's connections by omitting it from NetworkOnly.
func (e *Engine) spares(host string) bool {
	listed := e.config.NetworkOnly
	return listed != nil && !slices.Contains(listed, host) && !slices.Contains(e.config.Clients, host) && !e.IsTarget(e.host(host))
}

// mayIsolate reports whether a partition may separate a target from the other targets.
func (e *Engine) mayIsolate() bool { return severalTargets(e) && (e.config.Split || oneMayFail(e)) }

// involveNetworkOnly turns half of the network faults, and the partitions that are impossible among
// the targets, on a network-only host. That host leads the order, followed by one target or all.
func (f *fault) involveNetworkOnly() {
	others, d := f.e.networkOnly(), f.e.draws("network only", f.index)
	forced := f.kind.affects == cuttable && !f.e.mayIsolate()
	if len(others) == 0 || d.N(2) == 0 && !forced {
		return
	}
	if d.N(2) == 0 {
		f.order = f.order[:1]
	}
	f.order = slices.Insert(f.order, 0, others[d.N(len(others))])
}
