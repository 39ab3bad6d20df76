package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// drawSeverity makes the first draws of every packet fault.
func drawSeverity(f *fault, d *sched.Stream) (percent float64, delay time.Duration) {
	longest := max(min(f.e.profile.long, maxPacketDelay), time.Millisecond)
	return 50 / float64(int(1)<<d.N(7)), between(d, time.Millisecond, longest)
}

// rule makes f apply a simnet rule to all packets or to one host's, and describes those packets.
func (f *fault) rule(d *sched.Stream, action string) (packets string) {
	from, to := [2]string{f.order[0].String(), ""}, [2]string{"", f.order[0].String()}
	return f.addRule(action, [5][][2]string{{from}, {to}, {from, to}}[d.N(5)])
}

// addRule is rule for the packets on some links, as in [point.Rule].
func (f *fault) addRule(action string, links [][2]string) (packets string) {
	a := point.Action{Kind: point.Rule, Rule: action, Links: links, For: f.duration}
	net, rules := f.e.net, a.Rules()
	var directions []string
	for _, l := range links {
		f.Hosts, directions = []string{l[0] + l[1]}, append(directions, pick(l[0] != "", "from", "to"))
	}
	if packets = "all packets"; links != nil {
		packets = "packets " + strings.Join(directions, " and ") + " " + f.Hosts[0]
	}
	label := func(fault uint64, i int) string {
		return fmt.Sprintf("chaos: fault %d%s", fault, pick(i == 0, "", ", back"))
	}
	// A rule's name is hashed into the keys of its decisions, so it must not change when faults are omitted.
	name := func(i int) string { return label(f.index, i) }
	f.begin = func() {
		f.acted(a)
		for i, rule := range rules {
			net.Rule(name(i), rule)
			net.LabelRule(name(i), label(uint64(f.Number), i)) //nolint:gosec // it is positive
		}
	}
	f.end = func() {
		for i := range rules {
			if slices.Contains(net.Rules(), name(i)) { // the test may have healed the network
				net.RemoveRule(name(i))
			}
		}
	}
	return packets
}

func somePackets(action, participle string) func(*fault, *sched.Stream) {
	return func(f *fault, d *sched.Stream) {
		percent, _ := drawSeverity(f, d)
		packets := f.rule(d, fmt.Sprintf("%s %v%%", action, percent))
		f.describe("%.3g%% of %s were %s", percent, packets, participle)
	}
}

func reorder(f *fault, d *sched.Stream) {
	percent, delay := drawSeverity(f, d)
	packets := f.rule(d, fmt.Sprintf("delay 0s-%v %v%%", delay, percent))
	f.describe("%.3g%% of %s were delayed by up to %v", percent, packets, text.Span(delay))
}

func slowLink(f *fault, d *sched.Stream) {
	_, delay := drawSeverity(f, d)
	packets := f.rule(d, fmt.Sprintf("delay %v", delay/2))
	f.describe("%s were delayed by %v", packets, text.Span(delay/2))
}

func damagePackets(f *fault, d *sched.Stream) {
	somePackets("corrupt", "silently corrupted")(f, d)
	f.resource, f.claimed = uplink, f.e.targets()[:1] // one at a time, because Mangle is global
	add, remove := f.begin, f.end
	f.begin = func() { add(); f.e.net.Mangle(true) }
	f.end = func() { remove(); f.e.net.Mangle(false) }
}

func narrowLink(f *fault, d *sched.Stream) {
	host := f.claim(uplink).String()
	rate, previous := simnet.Rate{Bandwidth: 50_000 << d.N(8)}, f.e.net.Uplink(host)
	f.Slows = true
	f.describe("%s's uplink was limited to %v", host, rate)
	f.begin = func() { f.e.net.SetUplink(host, rate) }
	f.end = func() { f.e.net.SetUplink(host, previous) }
}

func rebind(f *fault, d *sched.Stream) {
	gateways := f.e.net.Gateways()
	g := gateways[d.N(len(gateways))]
	f.Text, f.duration, f.begin = "NAT "+g.Name()+" dropped its mappings", time.Nanosecond, g.Rebind
}

func failDNS(f *fault, d *sched.Stream) {
	if !f.e.net.Named() { // no host has used the server
		return
	}
	mode, delay := d.N(5), min(f.e.profile.long, 8*time.Second)
	bad := [...]simnet.DNSFault{
		{Answer: simnet.DNSServFail}, {Answer: simnet.DNSRefused}, {Answer: simnet.DNSSilent},
		{Answer: simnet.DNSTruncated}, {Delay: simnet.Constant(delay)},
	}[mode]
	result := [...]string{"got SERVFAIL", "were refused", "got no response", "got truncated responses", "were delayed by " + text.Span(delay)}[mode]
	bad.Chance = 0.5 * float64(d.N(2)) // zero means always
	f.describe("%sDNS queries %s", pick(bad.Chance > 0, "50% of ", ""), result)
	f.begin = func() { f.e.net.DNS().Fail(bad) }
	f.end = func() { f.e.net.DNS().Recover() }
}
