package chaos

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// Config holds the fields of dst.Chaos, which documents them.
type Config struct {
	Hosts           []string
	NetworkOnly     []string
	Clients         []string
	Down            int
	Split, Degraded bool
	Ready           func() error
	Until           time.Duration
	Kinds           Kinds
	MaxFaults       int
	SQLErrors       []point.SQLError
	LostDisks       bool
	CountZones      bool
	Custom          custom.Faults

	KeepsDamage bool        // a check looks for damage that a restart would erase
	Mode        trial.Mode  // of the run
	Avoided     point.Needs // those of Mode.Avoid

	repeats *repetition // or nil

	// These are set for a rerun.
	Listed   []sched.Decision // the only faults that its plan keeps; nil if it keeps all
	Scenario *point.Scenario  // or nil
	LoadEnd  time.Duration    // see [trial.Input.LoadEnd], or 0; unlike Until, it leaves the earlier faults alone
}

// configure fills in the configuration's defaults and validates it.
func (e *Engine) configure() (err error) {
	c := &e.config
	c.Until, c.Kinds = cmp.Or(c.Until, 30*time.Second), cmp.Or(c.Kinds, Default()&^pick(len(c.Clients) > 0, badDisks, 0))
	for _, sqlError := range c.SQLErrors {
		if err := sqlError.Check(); err != nil {
			return fmt.Errorf("SQLErrors: %w", err)
		}
		c.Kinds |= 1 << pick(sqlError == point.Timeout, sqlTimeoutsBit, sqlDeadlocksBit)
	}
	if c.LostDisks {
		c.Kinds |= 1 << lostDisksBit
	}
	e.selected = c.Kinds.rows()
	for _, fault := range c.Custom {
		k := customKind(fault)
		c.Kinds |= 1 << k.bit
		e.selected = append(e.selected, k)
	}
	if e.named, err = e.resolve("Hosts", c.Hosts); err != nil {
		return err
	}
	if e.namedNetworkOnly, err = e.resolve("NetworkOnly", c.NetworkOnly); err != nil {
		return err
	}
	if e.clients, err = e.resolve("Clients", c.Clients); err != nil {
		return err
	}
	if err := e.admitManaged(); err != nil {
		return err
	}
	units := pick(c.CountZones, "zones", "hosts")
	switch n := len(e.units(e.targets())); {
	case n == 0 && len(c.Clients) > 0:
		return errors.New("no host outside Clients and NetworkOnly has a main; declare the server first, or list it in Hosts")
	case n == 0 && len(c.NetworkOnly) > 0:
		return errors.New("no host outside NetworkOnly has a main; list a target in Hosts, and set Down to -1 if no host may go down")
	case n == 0:
		return errors.New("no host has a main; declare hosts with w.Host(name, main) first, or list the targets in Hosts")
	case c.CountZones && !hasZones(e):
		return errors.New("CountZones is set, but no target is in a zone; call Host.Zone first")
	case c.LostDisks && c.Down < 0:
		return errors.New("with LostDisks, hosts go down, but a negative Down allows none")
	case c.Down > n:
		return fmt.Errorf("the limit Down is %d, but there are %d %s; it is how many may be down at the same time", c.Down, n, units)
	case c.Until < 0:
		return fmt.Errorf("the duration Until is %v; it counts from the call and must not be negative", c.Until)
	case c.MaxFaults < 0:
		return fmt.Errorf("the limit MaxFaults is %d; expected a positive number, or 0 for no limit", c.MaxFaults)
	case c.Degraded && c.Down < 0:
		return errors.New("with Degraded, Down hosts stay broken, but a negative Down allows none")
	case c.Degraded && 2*e.maxDown(n) >= n:
		return fmt.Errorf("with Degraded, %d of %d %s stay broken, which leaves no majority; Down must be at most %d", e.maxDown(n), n, units, (n-1)/2)
	case len(e.possible()) == 0 && !e.stalls():
		return fmt.Errorf("no selected kind (%v) is possible with Down %d of %d hosts; raise Down or select other Kinds", c.Kinds, c.Down, n)
	}
	return nil
}

// possible returns the selected kinds that can be drawn and whose preconditions hold.
func (e *Engine) possible() []*kind {
	return slices.DeleteFunc(e.rows(), func(k *kind) bool {
		drawable := k.draw != nil || k.aim != nil
		return !drawable || k.needs != nil && !k.needs(e)
	})
}

// SetDefaults gives unconfigured links and disks the behavior of a data center and an SSD.
// Without latency, no crash could happen during a write.
func (e *Engine) SetDefaults() {
	const us = time.Microsecond
	e.acting++
	if !e.net.Linked() {
		e.net.SetDefault(simnet.Link{Latency: simnet.Uniform(100*us, 500*us), Loss: 0.0001})
	}
	for _, h := range e.targets() {
		if !e.seen[h] && !h.Disk().Ruled() {
			h.Disk().SetFaults(simfs.Faults{
				ReadLatency: simnet.Uniform(us, 100*us), WriteLatency: simnet.Uniform(us, 20*us),
				MetadataLatency: simnet.Uniform(us, 50*us), SyncLatency: simnet.Uniform(500*us, 4000*us),
			})
		}
		e.seen[h] = true
	}
	e.acting--
}
