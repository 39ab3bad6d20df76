package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A link is one direction of the connection between two hosts: the names of its sender and receiver.
type link = [2]string

func oneWay(from, to []Host) (links []link) {
	for _, a := range from {
		for _, b := range to {
			links = append(links, link{a.String(), b.String()})
		}
	}
	return links
}

func twoWay(a, b []Host) []link {
	links := oneWay(a, b)
	for _, l := range links {
		links = append(links, link{l[1], l[0]})
	}
	return links
}

// cutter adds links to the fault and returns idempotent functions that cut and heal them.
// A link stays down as long as any fault cuts it.
func (f *fault) cutter(links []link) (cut, heal func()) {
	f.links = append(f.links, links...)
	var (
		held []link
		act  *track.Act
	)
	cut = func() {
		if len(held) < len(links) {
			act = f.acted(point.Action{Kind: point.Partition, Links: links, For: f.remaining})
		}
		for _, l := range links[len(held):] {
			if f.e.cuts[l]++; f.e.cuts[l] == 1 {
				f.e.net.Cut(l[0], l[1])
			}
		}
		held = links
	}
	heal = func() {
		if held != nil {
			act.For = max(f.e.sim.Elapsed()-act.At, time.Nanosecond)
		}
		for _, l := range held {
			if f.e.cuts[l]--; f.e.cuts[l] == 0 {
				f.e.net.Mend(l[0], l[1])
			}
		}
		held = nil
	}
	return cut, heal
}

// cut makes f cut some links for a while.
func (f *fault) cut(links []link, d time.Duration) {
	for _, l := range links {
		f.Hosts = append(f.Hosts, l[0], l[1])
	}
	f.duration, f.Hosts = d, slices.Compact(slices.Sorted(slices.Values(f.Hosts)))
	switch near, far := point.Sides(links); len(links) {
	case 2 * len(near) * len(far):
		f.describe("%s %s partitioned from %s", f.side(near), pick(len(near) == 1, "was", "were"), f.side(far))
	case len(near) * len(far):
		f.describe("a one-way partition blocked packets from %s to %s", text.List(near), text.List(far))
	default:
		f.describe("some links between %s were cut", text.List(f.Hosts))
	}
	f.begin, f.end = f.cutter(links)
}

// minority draws how many hosts to partition from the rest.
func (f *fault) minority(d *sched.Stream) int {
	if !f.e.IsTarget(f.order[0]) {
		return 1
	}
	most := len(f.order) / 2
	if !f.e.config.Split {
		most = min(most, f.e.maxDown(len(f.order)))
	}
	return 1 + d.N(max(most, 1))
}

// partition splits the hosts in one of several shapes.
func partition(f *fault, d *sched.Stream) {
	hosts, n := f.order, len(f.order)
	if n < 2 { // hosts can lose their main after the mix is drawn
		return
	}
	f.duration = f.partitionDuration(d)
	shape, m, sender, outbound := d.N(8), f.minority(d), d.N(2), d.N(2) == 1
	a, b := hosts[:m], hosts[m:]
	amongTargets := f.e.IsTarget(hosts[0])
	var links []link
	switch {
	case shape == 0 && n > 2 && amongTargets:
		a, b = hosts[1:(n+1)/2], hosts[(n+1)/2:]
		links = twoWay(a, b)
		f.describe("%s, with %v as a bridge,", partitioned(a, b), hosts[0])
	case shape == 1 && n > 3 && amongTargets:
		for i, from := range hosts {
			for j, to := range hosts {
				if distance := (i - j + n) % n; distance > 1 && distance < n-1 {
					links = append(links, link{from.String(), to.String()})
				}
			}
		}
		f.describe("%s were partitioned into a ring", list(hosts))
	case shape == 2 || shape == 3:
		if shape == 2 {
			a, b = []Host{hosts[sender]}, []Host{hosts[1-sender]}
		} else if !outbound {
			a, b = b, a
		}
		links = oneWay(a, b)
		f.describe("a one-way partition blocked packets from %s to %s", list(a), list(b))
	case shape == 4 && f.e.config.Split && amongTargets:
		for i := range hosts {
			links = append(links, twoWay(hosts[i:i+1], hosts[i+1:])...)
		}
		f.describe("%s were partitioned from each other", list(hosts))
	default:
		links = twoWay(a, b)
		f.describe("%s", partitioned(a, b))
	}
	f.Hosts = names(slices.Concat(a, b))
	f.begin, f.end = f.cutter(links)
}

// partitionDuration draws how long hosts are cut off. A UDP service has no connection that breaks, and
// notices only when its retries run out, so a third of its partitions are long.
func (f *fault) partitionDuration(d *sched.Stream) time.Duration {
	duration := f.prolong(between(d, f.e.profile.partition/10, f.e.profile.partition))
	if f.e.adapted.used&datagrams != 0 && d.N(3) == 0 {
		return max(duration, f.e.drawLength(d, longOutages))
	}
	return duration
}

// unplug takes a host's interface down. Unlike in a partition, its sends fail with ENETUNREACH.
// No other fault makes the send of a datagram fail.
func unplug(f *fault, d *sched.Stream) { f.unplug(f.partitionDuration(d)) }

func (f *fault) unplug(d time.Duration) {
	host := f.claim(uplink).String()
	f.duration, f.links = d, twoWay(f.order[:1], f.order[1:])
	f.describe("%s's network interface was down", host)
	f.begin = func() {
		f.acted(point.Action{Kind: point.Unplug, Hosts: f.Hosts, For: d})
		f.e.net.Down(host)
	}
	f.end = func() { f.e.net.Up(host) }
}

// flap repeatedly partitions a host and reconnects it.
func flap(f *fault, d *sched.Stream) {
	if len(f.order) < 2 {
		return
	}
	times := 2 + d.N(10)
	period := f.duration / time.Duration(times)
	var changes []time.Duration
	f.duration = 0
	for range 2*times - 1 {
		changes = append(changes, f.duration)
		f.duration += between(d, period/8, period)
	}
	f.describe("%v was intermittently partitioned from %s", f.order[0], list(f.order[1:]))
	cut, heal := f.cutter(twoWay(f.order[:1], f.order[1:]))
	f.Hosts, f.end = names(f.order), heal
	f.begin = func() {
		for i, at := range changes {
			f.after(at, [...]func(){cut, heal}[i%2])
		}
	}
}

// clog partitions hosts one by one and reconnects them in random order.
func clog(f *fault, d *sched.Stream) {
	if len(f.order) < 2 {
		return
	}
	m := f.minority(d)
	leaving, returning := f.order[:m], shuffled(d, f.order[:m])
	step := f.duration / time.Duration(2*m)
	cut, heal := map[Host]func(){}, map[Host]func(){}
	for i, h := range leaving {
		cut[h], heal[h] = f.cutter(twoWay([]Host{h}, f.order[i+1:])) // earlier hosts are already cut off
	}
	f.Hosts = names(f.order)
	f.Text = pick(m == 1, partitioned(leaving, f.order[m:]), "a rolling partition of "+list(leaving)+" began")
	f.plan = fmt.Sprintf("%s will be partitioned, then %s reconnected, in steps of %v", list(leaving), list(returning), text.Span(step))
	f.begin = func() {
		for i := range m {
			f.after(step*time.Duration(i), cut[leaving[i]])
			f.after(step*time.Duration(m+i), heal[returning[i]])
		}
	}
	f.end = func() {
		for _, h := range leaving {
			heal[h]()
		}
	}
}
