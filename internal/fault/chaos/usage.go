package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simfs"
)

// A usage is a set of facilities that a workload uses. Faults in the others would have no effect.
type usage uint8

const (
	network    usage = 1 << iota
	cuttable         // links that the limits allow a partition to cut
	tcp              // connections
	datagrams        // TCP hides duplicates
	dns              // the name server
	diskAccess       // reads or writes
	diskWrites
	code // lines of a Go program, if they are watched

	everything = ^usage(0)
)

// usage returns what the targets have used so far.
func (e *Engine) usage() (used usage) {
	add := func(u usage, condition bool) {
		if condition {
			used |= u
		}
	}
	targets := e.targets()
	for _, h := range targets {
		begun := e.activityOf(h).done[0]
		add(diskAccess, usesDisk(h) || begun&(point.Read|point.Write|point.Sync) != 0)
		add(diskWrites, writesDisk(h) || begun&(point.Write|point.Sync) != 0)
		add(diskAccess|diskWrites, begun&point.Create != 0)
		add(code, begun&point.Run != 0)
	}
	hosts := e.world.Hosts()
	add(dns, e.net.Named())
	add(network, len(hosts) > 1 || e.net.Named())
	add(cuttable, e.mayIsolate() || len(targets) > 2 || len(e.networkOnly()) > 0)
	for _, h := range hosts {
		add(tcp, e.isExposed(h) && e.usesTCP(h))
		add(datagrams, e.net.HostCounters(h.String()).InDatagrams > 0)
	}
	return used
}

func (e *Engine) usesTCP(h Host) bool {
	c := e.net.HostCounters(h.String())
	return c.ActiveOpens+c.PassiveOpens > 0
}

func usesDisk(h Host) bool { return writesDisk(h) || h.Disk().Used(simfs.ReadCall) }

// writesDisk is also true of a disk that does not track its calls.
func writesDisk(h Host) bool {
	d := h.Disk()
	return !d.Slow() || d.Used(simfs.WriteCall) || d.Used(simfs.SyncCall)
}

// prefer moves the first suitable host, if there is one, to the front of the fault's order.
func (f *fault) prefer(suitable func(Host) bool) {
	if i := slices.IndexFunc(f.order, suitable); i > 0 {
		f.order[0], f.order[i] = f.order[i], f.order[0]
	}
}

// A mixInput is what the selection of kinds depends on, apart from the seed.
type mixInput struct {
	used     usage
	possible []*kind
}

// adaptMix selects the run's kinds among those that can have an effect. The selection changes only
// when the workload starts to use another facility.
func (e *Engine) adaptMix() {
	used, possible := e.usage(), timed(e.possible())
	if e.adapted.possible != nil && used == e.adapted.used && slices.Equal(possible, e.adapted.possible) {
		return
	}
	e.adapted = mixInput{used, possible}
	if e.had == onlyPauses {
		return
	}
	candidates := slices.DeleteFunc(slices.Clone(possible), func(k *kind) bool { return k.affects&^used != 0 })
	if len(candidates) == 0 || e.profile.blind {
		candidates, used = slices.Clone(possible), everything
	}
	selected := e.selectKinds(candidates, used)
	if len(selected.kinds) > 0 && !slices.Equal(selected.kinds, e.selection.kinds) {
		e.world.Logf("chaos: selected %s", join(selected.kinds))
	}
	e.selection = selected
	e.aiming.current = false
}
