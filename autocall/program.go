package autocall

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/sched"
)

const longestProgram = 8

// A program is one operation: a few calls of a client, and of the objects that they return.
type program struct {
	*run
	session  *session
	node     string
	id       int // see [calls.Call.Operation]
	ctx      context.Context
	deadline time.Time
	timeout  time.Duration

	rand     *rand.Rand
	listed   []calls.Call // its calls, unless they are generated
	length   int
	position int       // of the next call
	objects  []*object // that it has opened, after its client; used in kernel context
	reading  *call     // that the next one repeats, or nil: see [call.readOn]

	symptom error // of a node that has not recovered: see [run.probes]
}

// A repeatedCall is a listed call that many operations make. The log has it once.
type repeatedCall struct{ operation, position int }

func newProgram(ctx context.Context, r *run, s *session, node string, id int, client *object) *program {
	p := &program{run: r, session: s, node: node, id: id, ctx: ctx, objects: []*object{client}}
	p.deadline, _ = ctx.Deadline()
	p.timeout = time.Until(p.deadline) //dst:ignore wallclock virtual: it runs in a world
	atomically(func() {
		r.pools.addHosts(r.Hosts())
		switch {
		case r.Script == nil && id != calls.Recovery:
			p.rand = r.random("operation", id)
			p.length = 1 + p.rand.IntN(longestProgram)
			return
		case r.Script == nil:
			p.listed = r.probes()
		case id == calls.Recovery || len(r.script[id]) > 0:
			p.listed = r.script[id]
		default:
			p.listed = r.script[calls.Every]
		}
		p.length = len(p.listed)
	})
	return p
}

// next makes the program's next call, and reports whether another may follow.
func (p *program) next() bool {
	if p.ctx.Err() != nil {
		return false
	}
	var c *call
	atomically(func() {
		for c == nil && p.position < p.length && !p.objects[0].isClosed {
			c = p.prepare()
		}
	})
	return c != nil && c.make()
}

// prepare takes the receiver of the call at the program's position. It returns nil if there is no such
// call. It is called in kernel context.
func (p *program) prepare() *call {
	defer func() { p.position++ }()
	var statement calls.Call
	if p.rand == nil {
		statement = p.listed[p.position]
	} else if generated, ok := p.generate(); ok {
		statement = generated
	}
	c := &call{program: p, statement: statement, position: p.position}
	c.receiver = p.find(c.variable(statement.Receiver))
	if c.receiver == nil {
		return nil
	}
	methods := p.surface.methods[c.receiver.value.Type()]
	i := slices.IndexFunc(methods, func(m *method) bool { return m.goName == statement.Method })
	if i < 0 {
		p.Log.Misfit = statement.Method
	}
	if i < 0 || !c.hasVariables(statement.Args) {
		return nil
	}
	c.method = methods[i]
	c.receiver.isBusy = true
	return c
}

// usable returns the objects that a call may use, starting with the client. An object need not be safe for
// concurrent use, so it has one call at a time. It is called in kernel context.
func (p *program) usable() []*object {
	client := p.objects[0]
	list := []*object{client}
	for _, o := range p.session.objects {
		isOwn := slices.Contains(p.objects, o)
		if !o.isBusy && (isOwn || client.release == nil && !o.isExpired) {
			list = append(list, o)
		}
	}
	return list
}

// find returns the usable object with a variable, or nil. It is called in kernel context.
func (p *program) find(variable string) *object {
	for _, o := range p.usable() {
		if o.variable == variable {
			return o
		}
	}
	return nil
}

// end closes the program's objects. Some of a shared client stay open for a while, for other operations.
//
//dst:ignore wallclock virtual: it runs in a world
func (p *program) end() {
	isShared := p.objects[0].release == nil
	for _, o := range slices.Backward(p.objects) {
		life := pick(p.random(o.variable, 0), 0, 0, 0, 100*time.Millisecond, time.Second, 3*time.Second)
		if isShared && life > 0 && o.parent != nil {
			time.AfterFunc(life, func() { p.expire(o) })
		} else {
			p.expire(o)
		}
	}
}

// record adds a call to the log, and returns its index. It is called in kernel context.
func (p *program) record(m calls.Made, position int) int {
	key := repeatedCall{operation: m.Operation, position: position}
	if i, ok := p.repeated[key]; ok {
		return i
	}
	m.Node = p.node
	m.At = sched.Current().Elapsed()
	p.Log.Made = append(p.Log.Made, m)
	if m.Operation == calls.Every || m.Operation == calls.Recovery {
		p.repeated[key] = len(p.Log.Made) - 1
	}
	return len(p.Log.Made) - 1
}
