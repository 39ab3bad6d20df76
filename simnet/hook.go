package simnet

import "github.com/dstkit/dst/internal/hook"

// hooks are the simulator's counterparts of the fields of [Network] with the same names.
type hooks struct {
	Observe       func(PacketEvent)
	Severed       func(from, to string, severed bool)
	ObserveStream func(StreamEvent)
	Told          func(format string, args ...any)
	RuleAdded     func(name string)
	Transferred   func(Transfer)
	Twice         func() bool

	Muted bool // suppresses both Told hooks, during changes that the test has not requested

	Faulty func() bool // set by the network: see [Network.faulty]

	Router hook.Router // for the kernel; nil if no port is published
}

type privateHooks = hook.Private[hooks]

func (n *Network) own() *hooks { return hook.In(&n.privateHooks) }

func (n *Network) observesPackets() bool { return n.own().Observe != nil || n.Observe != nil }

func (n *Network) observesStreams() bool {
	return n.own().ObserveStream != nil || n.ObserveStream != nil
}

func (n *Network) observesTransfers() bool { return n.own().Transferred != nil || n.Transferred != nil }

func (n *Network) mayRepeat() bool { return n.own().Twice != nil || n.Twice != nil }

// twice asks both Twice hooks, and reports whether either wants the datagram to arrive twice.
func (n *Network) twice() bool {
	own := n.own().Twice != nil && n.own().Twice()
	return n.Twice != nil && n.Twice() || own
}

func (n *Network) ruleAdded(name string) { hook.Call(n.own().RuleAdded, n.RuleAdded, name) }

func (n *Network) tell(format string, args ...any) {
	for _, told := range [...]func(string, ...any){n.own().Told, n.Told} {
		if told != nil && !n.own().Muted {
			told(format, args...)
		}
	}
}

// tellSevered calls the Severed hooks if the path has become blocked or clear.
func (p *path) tellSevered() {
	if p.told == !p.clear {
		return
	}
	p.told = !p.clear
	for _, severed := range [...]func(string, string, bool){p.n.own().Severed, p.n.Severed} {
		if severed != nil {
			severed(p.from.name, p.to.name, p.told)
		}
	}
}
