package autocall

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
)

const (
	// blockingTime is how long a method that blocks by design may hold up its operation.
	blockingTime = time.Second

	// closeDelay is how long any other method may outlast its operation before its receiver is closed.
	// Under faults, it may just be waiting for a timeout of its own.
	closeDelay = 30 * time.Second
)

// A call is a statement that a program is about to execute.
type call struct {
	*program
	statement calls.Call
	position  int // in the program
	receiver  *object
	method    *method

	cancel    func() // of its context, or nil
	isEternal bool   // its context is not canceled when it returns
	isHurried bool   // its context is canceled early
	hasObject bool   // its context belongs to an object that it has returned

	opened *stream // that it has returned, or nil
}

// variable returns the name that a variable of the statement has in the run. Each operation that repeats
// the same calls needs its own.
func (c *call) variable(listed string) string {
	if c.statement.Operation != calls.Every || listed == calls.Client || listed == calls.Examples {
		return listed
	}
	return fmt.Sprint(listed, "_of_", c.id)
}

// resolve returns what a reference refers to. It is called in kernel context.
func (c *call) resolve(reference calls.Value) (part, bool) {
	variable := c.variable(reference.Text)
	if o := c.find(variable); o != nil && reference.Path == "" {
		return part{typ: o.value.Type(), shared: o.value}, true
	}
	if variable == c.receiver.variable && reference.Path == "" {
		return part{typ: c.receiver.value.Type(), shared: c.receiver.value}, true
	}
	p, ok := c.pools.results[variable+reference.Path]
	return p, ok
}

func (c *call) lookup(reference calls.Value) (p part, ok bool) {
	atomically(func() { p, ok = c.resolve(reference) })
	return p, ok
}

// hasVariables reports whether all references of some values can be resolved. It is called in kernel context.
func (c *call) hasVariables(values []calls.Value) bool {
	return !slices.ContainsFunc(values, func(v calls.Value) bool {
		if v.Kind != calls.Reference || v.Text == calls.Context {
			return !c.hasVariables(v.Elements)
		}
		_, ok := c.resolve(v)
		return !ok
	})
}

// context returns the call's context. It is not derived from the operation's, which ends before an
// object may.
//
//dst:ignore wallclock virtual: it runs in a world
func (c *call) context(kind string, early time.Duration) context.Context {
	var ctx context.Context
	if kind == calls.Background {
		c.isEternal = true
		ctx, c.cancel = context.WithCancel(context.Background())
	} else {
		ctx, c.cancel = context.WithDeadline(context.Background(), c.deadline)
	}
	if kind == calls.CancelAfter {
		c.isHurried = true
		time.AfterFunc(early, c.cancel)
	}
	return ctx
}

// make calls the method, and reports whether its program may go on.
func (c *call) make() bool {
	index := c.begin()
	result, err := c.execute()
	message := ""
	if err != nil {
		message = err.Error()
	}
	atomically(func() {
		delete(c.InContext, c.id)
		c.tally(index, result, err)
		c.Log.Made[index].Result = result
		c.Log.Made[index].Error = message
	})
	c.noteSymptom(result, err)
	c.finish()
	return !c.method.Stops
}

// tally counts a call for the sweep, unless it has to wait for the status of a stream. It is called in kernel context.
func (c *call) tally(index int, result calls.Result, err error) {
	if c.receives() {
		c.follow(c.receiver.stream, result, err)
	}
	s := c.opened
	if c.method.goName == "Send" {
		s = c.receiver.stream
	}
	if s == nil {
		c.Tally(c.method.Name, result == calls.Succeeded || err == nil)
		return
	}
	c.Log.Made[index].Status = s.status
	s.pending = append(s.pending, c.method.Name)
}

// execute builds the arguments, calls the method and keeps its results.
func (c *call) execute() (calls.Result, error) {
	f, err := c.method.of(c.receiver.value)
	if err != nil {
		return calls.Failed, err
	}
	args, err := builder{surface: c.surface, call: c}.arguments(c.method.signature, c.statement)
	if err != nil { // minimization or a new version has changed the call
		if !errors.Is(err, errGone) {
			atomically(func() { c.Log.Misfit = c.method.Name })
		}
		return calls.Failed, err
	}
	results, hasBlocked := c.invoke(f, args)
	result, err := c.judge(results, hasBlocked)
	if err == nil { // even a late object has to be closed
		c.keep(results)
	}
	return result, err
}

// begin records the call, and returns its index in the log.
func (c *call) begin() (index int) {
	made := calls.Made{Call: c.statement, Name: c.method.Name}
	made.CanEnd = c.method.takesContext() || c.receiver.canEnd() || slices.ContainsFunc(c.objects, (*object).canEnd)
	atomically(func() {
		made.IsAlone = !slices.ContainsFunc(c.session.objects, func(o *object) bool { return o.canEnd() && !c.receiver.dependsOn(o) })
		index = c.record(made, c.position)
		c.InContext[c.id] = c.method.takesContext()
		if c.method.Stops {
			c.stopper = c.id
		}
	})
	return index
}

// invoke calls the method on the operation's goroutine, where the check Returns finds it if it hangs. If it
// blocks, its context is canceled, and then everything is closed that it may be waiting for.
//
//dst:ignore wallclock virtual: it runs in a world
func (c *call) invoke(f reflect.Value, args []reflect.Value) (results []reflect.Value, hasBlocked bool) {
	start := time.Now()
	patience := c.deadline.Sub(start)
	isTelling := patience >= c.timeout/2 // otherwise the earlier calls have used up the time
	delay := closeDelay
	if c.method.Blocks && c.Patience == 0 {
		patience = min(patience, blockingTime)
	}
	if (c.method.Blocks || c.Calibrating) && !c.method.takesContext() {
		delay = time.Millisecond
	}
	defer time.AfterFunc(patience, c.cancelContexts).Stop()
	defer time.AfterFunc(patience+delay, c.interrupt).Stop()
	results = invoke(f, args)
	for _, v := range results {
		c.iterate(v)
	}

	isLate := time.Since(start) > patience-time.Millisecond // connect-go rounds the server's timeout down
	c.isHurried = c.isHurried || isLate
	return results, isLate && isTelling
}

// iterate ranges over a result that is an iterator, which does its work only then. Some loops end early.
func (c *call) iterate(v reflect.Value) {
	if v.Kind() != reflect.Func || v.IsNil() || !v.Type().CanSeq() && !v.Type().CanSeq2() {
		return
	}
	most := pick(c.random("iteration", c.id), 1, 2, 50)
	n := 0
	yield := reflect.MakeFunc(v.Type().In(0), func([]reflect.Value) []reflect.Value {
		if n == most {
			panic("an iterator has continued after its loop ended")
		}
		n++
		return []reflect.Value{reflect.ValueOf(n < most)}
	})
	v.Call([]reflect.Value{yield})
}

// cancelContexts cancels the context of the call, or else that of the stream on which it waits.
func (c *call) cancelContexts() {
	for owner := c; owner != nil; owner = owner.receiver.opening {
		if owner.cancel != nil {
			owner.cancel()
			return
		}
	}
}

// interrupt closes the receiver and the program's objects, each even if closing another blocks.
func (c *call) interrupt() {
	var objects []*object
	atomically(func() { objects = append(slices.Clone(c.objects), c.receiver) })
	for _, o := range slices.Backward(objects) {
		go c.close(o)
	}
}

func (c *call) judge(results []reflect.Value, hasBlocked bool) (calls.Result, error) {
	var err error
	for _, v := range results {
		if v.Type() == errorType && !v.IsNil() {
			err, _ = reflect.TypeAssert[error](v)
		}
	}
	if c.receives() {
		err = c.statusOf(results, err)
	}
	switch {
	case hasBlocked:
		return calls.Blocked, err
	case err == nil, err == io.EOF && c.receiver.parent != nil: //nolint:errorlint // a wrapped one is a broken connection
		return calls.Succeeded, err
	case c.isHurried:
		return calls.Canceled, err
	}
	return calls.Failed, err
}

// noteSymptom judges a call that checks for recovery.
func (c *call) noteSymptom(result calls.Result, err error) {
	switch {
	case c.id != calls.Recovery:
	case result == calls.Blocked:
		c.symptom = fmt.Errorf("%s gets no response, although it always had one in calibration", c.method.Name)
	case result == calls.Failed && c.method.Succeeds:
		c.symptom = fmt.Errorf("%s fails, although %s says that it succeeds: %w", c.method.Name, c.Path, err)
	}
}

// keep makes the arguments and results available to later calls.
func (c *call) keep(results []reflect.Value) {
	f := flattener{mayHold: func(t reflect.Type) bool { return c.surface.types[literalName(t)] == t || isWrapper(t) }}
	for i, v := range results {
		listed := calls.Blank
		if i < len(c.statement.Results) {
			listed = c.statement.Results[i]
		}
		if v.IsZero() || v.Type() == errorType || v.Type() == c.surface.client {
			continue
		}
		_, hasMethods := c.surface.methods[v.Type()]
		_, closes := closerOf(v.Type())
		isChannel := v.Kind() == reflect.Chan && v.Type().ChanDir()&reflect.RecvDir != 0
		if isChannel {
			go drain(v)
		}
		if isChannel || hasMethods || isCancel(v.Type()) {
			c.open(listed, v)
		}
		if listed != calls.Blank && !closes && v.Kind() != reflect.Func {
			f.flatten(v, placeOf(c.variable(listed), c.method.goName))
		}
	}
	atomically(func() {
		c.pools.add(f.parts)
		for i, v := range spread(c.method.signature, c.statement) {
			c.pools.addArgument(c.surface, slot{typ: c.method.signature.In(i)}, v)
		}
	})
}

// open adds an object to the program. A stream or a subscription lives as long as its context.
func (c *call) open(listed string, v reflect.Value) {
	o := &object{variable: c.variable(listed), listedAs: listed, value: v, parent: c.receiver, opening: c}
	o.closer, _ = closerOf(v.Type())
	o.stream = newStream(v.Type())
	c.opened = o.stream
	switch {
	case isCancel(v.Type()):
		o.release = func() { v.Call(nil) }
	case o.closer == "" || !c.isEternal:
		o.release = c.cancel
	}
	c.hasObject = true
	atomically(func() {
		c.objects = append(c.objects, o)
		c.session.objects = append(c.session.objects, o)
	})
}

// finish releases the call's context and its receiver.
func (c *call) finish() {
	if c.cancel != nil && !c.isEternal && !c.hasObject {
		c.cancel()
	}
	atomically(func() { c.receiver.isBusy = false })
	c.closeIfIdle(c.receiver)
}
