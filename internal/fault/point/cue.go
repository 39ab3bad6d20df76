package point

import "time"

// A Cue is a step whose hosts and visit are left to the run. After a fault is removed, another replica
// may lead, so an exact step would wait on the wrong host.
//
// The cue first lets its delay pass, counted from the previous fault. Then it takes the Nth visit of its
// place by any target of Chaos. That target plays the part of the step's host from then on. A cue
// without a place happens when the delay ends.
type Cue struct {
	Step
	Caller uint64        // if not 0, only the visits from this stack count: see track.Tracker.Caller
	Wait   time.Duration // if not 0, the cue gives way to the next one this long after its delay

	Delay time.Duration
	Share float64 // of the duration of Chaos, added to Delay
	Fresh bool    // the parts are assigned anew, starting with this cue
	Shift int     // with Fresh: by how many targets each part moves on
}

// Renamed returns the action with other names for its hosts.
func (a Action) Renamed(rename func(host string) string) Action {
	renamed := a
	renamed.Hosts = nil
	renamed.Links = nil
	for _, host := range a.Hosts {
		renamed.Hosts = append(renamed.Hosts, rename(host))
	}
	for _, l := range a.Links {
		renamed.Links = append(renamed.Links, [2]string{rename(l[0]), rename(l[1])})
	}
	return renamed
}

// Victim returns the host that the action singles out, or "".
func (a *Action) Victim() string {
	switch {
	case len(a.Hosts) == 1:
		return a.Hosts[0]
	case len(a.Links) > 0:
		return a.Links[0][0]
	}
	return ""
}
