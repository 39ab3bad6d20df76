package autocall

import (
	"cmp"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
)

// receiveMethods are those that return a stream's messages, and at last its status.
var receiveMethods = []string{"Recv", "Receive", "CloseAndRecv", "CloseAndReceive"}

// streamPlumbing lists the methods of streams that serve generated code and interceptors, or read metadata.
var streamPlumbing = []string{
	"Context", "Header", "RecvMsg", "SendMsg", "Trailer", // gRPC
	"Conn", "Err", "Peer", "RequestHeader", "ResponseHeader", "ResponseTrailer", "SendHeaders", "Spec", // connect-go
}

// isStream reports whether a type is a stream of gRPC or connect-go. Those of connect-go v2 are structs
// that have little more than Receive.
func isStream(t reflect.Type) bool {
	for name, signature := range methodsOf(t) {
		receives := name == "Receive" && signature.NumIn() == 0 && signature.NumOut() == 2
		if receives && hasMethod(signature.Out(0), "ProtoMessage") {
			return true
		}
	}
	return hasMethod(t, "RecvMsg") || hasMethod(t, "ResponseTrailer") || hasMethod(t, "CloseAndReceive")
}

// isPlumbing reports whether a method is no part of the server's API.
func isPlumbing(t reflect.Type, method string) bool {
	return t.Name() == "StreamingClientConn" || slices.Contains(streamPlumbing, method) && isStream(t)
}

// endless is the number of messages after which a stream counts as one that has no end.
const endless = 32

// A stream follows an object to its status. Opening it and sending on it do not wait for the server, so
// those calls have not succeeded before that. It is used in kernel context.
type stream struct {
	status   *calls.Status
	pending  []string // the methods whose calls depend on the status
	messages int
	isOver   bool // it has a status, or will get none from the server
}

// newStream returns nil unless generated calls can read a status from the values of a type.
func newStream(t reflect.Type) *stream {
	canReceive := slices.ContainsFunc(receiveMethods, func(name string) bool { return hasMethod(t, name) })
	if !canReceive || !isStream(t) {
		return nil
	}
	return &stream{status: new(calls.Status)}
}

func (c *call) receives() bool {
	return c.receiver.stream != nil && slices.Contains(receiveMethods, c.method.goName)
}

// statusOf returns the error of a call that receives, which is io.EOF for the status OK.
func (c *call) statusOf(results []reflect.Value, err error) error {
	hasStopped := len(results) == 1 && results[0].Equal(reflect.ValueOf(false))
	if scanner, ok := reflect.TypeAssert[interface{ Err() error }](c.receiver.value); ok && hasStopped {
		return cmp.Or(scanner.Err(), io.EOF)
	}
	if errors.Is(err, io.EOF) { // connect-go wraps it, and reports a broken connection otherwise
		return io.EOF
	}
	return err
}

// follow notes what a call has shown about its stream. It is called in kernel context.
func (c *call) follow(s *stream, result calls.Result, err error) {
	if s.isOver {
		return
	}
	isLast := strings.HasPrefix(c.method.goName, "CloseAnd")
	switch {
	case result == calls.Failed:
		*s.status = calls.Status{Result: calls.Failed, Error: err.Error()}
	case err == nil && !isLast && s.messages < endless:
		s.messages++
		c.readOn()
		return
	case err == nil, result == calls.Succeeded, c.isWatch(s, result):
		s.status.Result = calls.Succeeded
	}
	s.isOver = true
	for _, name := range s.pending {
		c.Tally(name, s.status.Result == calls.Succeeded)
	}
}

// isWatch reports whether a stream for which the call has waited in vain stays open by design. Under
// faults, its status may just have been lost.
func (c *call) isWatch(s *stream, result calls.Result) bool {
	if !c.Calibrating {
		return s.messages > 0 && len(c.receiver.opening.method.Works) > 0
	}
	holdsRequest := result == calls.Blocked && !hasMethod(c.receiver.value.Type(), "Send")
	return s.messages > 0 || holdsRequest
}

// readOn makes half of the generated programs repeat a call that has received a message. Otherwise few
// streams would be read up to their status.
func (c *call) readOn() {
	if c.rand != nil && c.random("reading", c.id).IntN(2) == 0 {
		c.reading = c
		c.length++
	}
}
