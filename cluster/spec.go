package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// A Spec describes a service. C is what a call needs to reach one node: a client, an embedded
// library, or a string with the node's name.
type Spec[C any] struct {
	// Main is each node's program, such as a result of [dst.Main]. If it is nil,
	// the nodes embed a library instead: see Open.
	Main func() error

	// Args is a [text/template] for the program's arguments, which follow those of [dst.Main]. The result
	// is split as by a shell, with quotes, continued lines and comments, but without variables.
	// The template's data is the [Node], and it has three more functions:
	//
	//	{{peers "%s:7000"}}   a:7000,b:7000,c:7000; each %s stands for the name
	//	{{pick 5 50 1000}}    one of the values: the seed chooses, and all nodes get the same
	//	{{add .Index 1}}      the sum, as for IDs that start at 1
	Args string

	// Files maps paths on each node's disk to templates, like that of Args.
	Files map[string]string

	// Prepare, if set, is called before a node first boots. It can set the node's environment,
	// certificates or disk model.
	Prepare func(*Node)

	// Open returns the value that the calls to a node get.
	//
	// With Main, it runs on the host "client" and returns a client of that node, which must survive the
	// node's restarts. It is retried until it succeeds, so it can also create a table or a stream. If
	// C is string, Open may be nil, and calls get the node's name.
	//
	// Without Main, it starts the node as with [dst.Embed]: it runs on the node's host at each boot,
	// and so do the calls. It has to return, so it serves in other goroutines. If C is an [io.Closer], a graceful stop closes it.
	Open func(*Node) (C, error)

	// Sizes are the numbers of nodes from which each seed picks one. The default is {3, 3, 5}.
	Sizes []int

	// Quorum says that the service needs a majority of its nodes, and works with any majority. Otherwise
	// the faults may leave only one node.
	Quorum bool

	// Durable says that the service syncs a write to disk before it acknowledges it. Nodes may then lose
	// power, even all at once, and their disks may fail. Otherwise they only crash, and the nodes that
	// the service needs stay up.
	Durable bool

	// Upgrade, if set, replaces Main on one node after another during the faults.
	Upgrade func() error

	// Load configures the clients. The defaults differ from those of [dst.Workload]:
	// there is a client for each node, but at least three, and Timeout is 2 seconds. Without an Until
	// or Interval, some seeds have a dense load of 5 seconds, with twice the default clients. With
	// Quorum, a service that elects a leader in less than a second then also gets shorter runs.
	Load dst.Workload

	// Chaos configures the faults. The promises fill in Kinds, Ready and, unless either is set, Down
	// and Split. If only one of Chaos and Load has an Until, it applies to both.
	//
	// Its LostDisks is a further promise: an acknowledged write outlasts the disk of any one node. That node
	// restarts empty, or is replaced if the run has [Membership]. It needs Durable or Quorum.
	Chaos dst.Chaos

	// Noisy turns off the check that the cluster becomes quiet. That check fails if, after the faults and
	// the load, the nodes keep exchanging more than about twice the packets of the new, idle cluster.
	Noisy bool
}

// maxSize leaves a letter for the name of a node that joins.
const maxSize = 25

func (s *Spec[C]) check() error {
	_, callsTakeNames := any("").(C)
	badSize := func(n int) bool { return n < 1 || n > maxSize }
	switch {
	case s.Main == nil && s.Open == nil:
		return errors.New("expected a Main, or an Open function that starts an embedded library, found neither")
	case s.Open == nil && !callsTakeNames:
		return fmt.Errorf("expected an Open function that returns a %v, found nil; with Spec[string], calls get the node's name", reflect.TypeFor[C]())
	case s.Main == nil && s.Upgrade != nil:
		return errors.New("an Upgrade replaces a Main, found none; an embedded library cannot be upgraded")
	case s.Chaos.LostDisks && !s.Durable && !s.Quorum:
		return errors.New("expected Durable or Quorum with Chaos.LostDisks, found neither; without them, any crash may lose a write")
	case slices.ContainsFunc(s.Sizes, badSize):
		return fmt.Errorf("expected Sizes from 1 to %d, found %v", maxSize, s.Sizes)
	}
	return nil
}

func (s *Spec[C]) leavesTimes() bool {
	return s.Load.Until == 0 && s.Load.Interval == 0 && s.Chaos.Until == 0
}

func (s *Spec[C]) setDefaults(size int) {
	s.Load.Clients = cmp.Or(s.Load.Clients, max(size, 3))
	s.Load.Timeout = cmp.Or(s.Load.Timeout, 2*time.Second)
	s.Load.Patience = cmp.Or(s.Load.Patience, 3*time.Minute)
	s.Load.Until = cmp.Or(s.Load.Until, s.Chaos.Until, usualUntil)
	s.Chaos.Until = cmp.Or(s.Chaos.Until, s.Load.Until)
}
