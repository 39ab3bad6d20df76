package autocall

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
)

// An object is the client, or a result that has methods or has to be closed. Its flags are used in kernel
// context.
type object struct {
	variable string
	listedAs string // in the statement that has returned it: see [call.variable]
	value    reflect.Value
	parent   *object // the receiver of the call that has returned it; nil for the client
	opening  *call   // that call, or nil
	stream   *stream // or nil

	closer  string // the method that closes it, or ""; the client is the test's to close
	release func() // is called after that, or is nil

	isBusy    bool // it is the receiver of a call
	isExpired bool // it is closed as soon as neither a call nor another object depends on it
	isClosed  bool
}

// closers are the usual names of a method that ends an object's life, in order of preference.
var closers = []string{"Close", "Stop", "Unsubscribe", "Cancel", "Rollback", "Abort", "Discard", "Release", "Unlock", "CloseResponse"}

// closerOf returns the name of a type's method that closes it, and takes at most a context.
func closerOf(t reflect.Type) (name string, ok bool) {
	if t.NumMethod() == 0 {
		return "", false
	}
	signatures := maps.Collect(methodsOf(t))
	for _, name := range closers {
		s := signatures[name]
		if s != nil && (s.NumIn() == 0 || s.NumIn() == 1 && s.In(0) == contextType) {
			return name, true
		}
	}
	return "", false
}

// isCancel reports whether a result is a function that ends what its call has begun.
func isCancel(t reflect.Type) bool {
	return t.Kind() == reflect.Func && t.NumIn() == 0 && (t.NumOut() == 0 || t.NumOut() == 1 && t.Out(0) == errorType)
}

func (o *object) canEnd() bool {
	return o.closer != "" || o.release != nil
}

// dependsOn reports whether another object is o, or one of its ancestors.
func (o *object) dependsOn(other *object) bool {
	return o != nil && (o == other || o.parent.dependsOn(other))
}

// expire closes an object as soon as it is idle.
func (p *program) expire(o *object) {
	atomically(func() { o.isExpired = true })
	p.closeIfIdle(o)
}

// closeIfIdle closes an expired object that nothing depends on, and likewise its ancestors.
func (p *program) closeIfIdle(o *object) {
	for ; o != nil; o = o.parent {
		isIdle := false
		atomically(func() {
			hasChild := slices.ContainsFunc(p.session.objects, func(other *object) bool { return other.parent == o })
			isIdle = o.isExpired && !o.isBusy && !hasChild
		})
		if !isIdle {
			return
		}
		p.close(o)
	}
}

// close closes an object, unless that has begun already.
func (p *program) close(o *object) {
	wasClosed := false
	atomically(func() {
		wasClosed = o.isClosed
		o.isClosed = true
		p.session.objects = slices.DeleteFunc(p.session.objects, func(other *object) bool { return other == o })
	})
	if wasClosed {
		return
	}
	if o.stream != nil {
		p.abandon(o)
	}
	if o.closer != "" {
		p.callCloser(o, o.closer)
	}
	if o.release != nil {
		o.release()
	}
}

// abandon prepares a stream for its closer. That of connect-go waits for the response's header unless the
// context has ended, and the request's goroutine ignores the context while it waits for a message.
func (p *program) abandon(o *object) {
	if o.opening.cancel != nil {
		o.opening.cancel()
	}
	if hasMethod(o.value.Type(), "CloseRequest") {
		p.callCloser(o, "CloseRequest")
	}
}

func (p *program) callCloser(o *object, name string) {
	f := o.value.MethodByName(name)
	opening := o.opening.statement
	made := calls.Made{
		Call: calls.Call{Operation: opening.Operation, Receiver: o.listedAs, Method: name},
		Name: name, CanEnd: true, Closing: true,
	}
	ctx, cancel := context.WithTimeout(context.Background(), p.timeout) //dst:ignore wallclock virtual: it runs in a world
	defer cancel()
	var args []reflect.Value
	if f.Type().NumIn() == 1 {
		args = append(args, reflect.ValueOf(ctx))
		made.Args = append(made.Args, calls.Value{Kind: calls.Reference, Text: calls.Context})
	}
	var index int
	atomically(func() { index = p.record(made, -1-o.opening.position) })
	f.Call(args)
	atomically(func() { p.Log.Made[index].Result = calls.Succeeded })
}
