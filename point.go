package dst

import (
	"fmt"

	"github.com/dstkit/dst/internal/fault/point"
)

// A Point is a moment in a host's work, just before or after it sends or receives a message or uses
// a file. [World.At] scripts a fault there. The flag -dst.points lists the points of a test.
//
// A point selects messages and files by a pattern, in which "*" or "{name}" stands for any text
// without a slash, and "{name...}" for any text:
//
//	kv.AfterResponse("PUT /{key}")          // HTTP
//	kv.AfterRequest("/store.KV/Put")        // gRPC
//	api.BeforeRequest("INSERT INTO orders") // SQL: a verb and the first table
//	api.BeforeRequest("COMMIT").To("db")
//	kv.BeforeFile(dst.FileSync, "*.log")    // in any directory
//
// A pattern for a message may leave out the last words of its name, and "*" selects all messages.
// A response has the name of its request. Messages between two sockets of one host have no points.
type Point struct {
	host *Host
	step point.Step
}

// A FileOp is an operation on a file, for [Host.BeforeFile] and [Host.AfterFile].
type FileOp uint16

// The operations on files.
const (
	FileCreate   = FileOp(point.Create)   // a new file, directory or link
	FileTruncate = FileOp(point.Truncate) // also opening an existing file with O_TRUNC
	FileWrite    = FileOp(point.Write)
	FileSync     = FileOp(point.Sync)   // of a file or a directory
	FileRename   = FileOp(point.Rename) // the pattern applies to the new path
	FileRemove   = FileOp(point.Remove)
	FileRead     = FileOp(point.Read) // only for BeforeFile
)

// BeforeRequest returns the point at which the host is about to send a request or a datagram.
func (h *Host) BeforeRequest(pattern string) Point {
	return h.point(point.Place{Op: point.Send, Pattern: pattern})
}

// AfterRequest returns the point at which the host has just sent or received a request or a datagram.
func (h *Host) AfterRequest(pattern string) Point {
	return h.point(point.Place{After: true, Op: point.Messages, Pattern: pattern})
}

// BeforeResponse returns the point at which the host is about to send the response to a request.
func (h *Host) BeforeResponse(pattern string) Point {
	return h.point(point.Place{Op: point.Send, Response: true, Pattern: pattern})
}

// AfterResponse returns the point at which the host has just sent or received the response to a request.
func (h *Host) AfterResponse(pattern string) Point {
	return h.point(point.Place{After: true, Op: point.Messages, Response: true, Pattern: pattern})
}

// AfterConnect returns the point at which the host has just begun to open a TCP connection to a
// server, whose name may be a pattern.
func (h *Host) AfterConnect(server string) Point {
	return h.point(point.Place{After: true, Op: point.Connect, Pattern: server})
}

// BeforeFile returns the point at which the host is about to perform an operation on a file. A
// pattern that does not start with a slash selects the last elements of a path.
func (h *Host) BeforeFile(op FileOp, pattern string) Point {
	return h.point(point.Place{Op: op.check(point.Changes | point.Read), Pattern: pattern})
}

// AfterFile is like [Host.BeforeFile], for the point at which the operation has just succeeded.
func (h *Host) AfterFile(op FileOp, pattern string) Point {
	return h.point(point.Place{After: true, Op: op.check(point.Changes), Pattern: pattern})
}

// BeforeLine returns the point at which a goroutine of the host has got to a line of a Go program, and
// is about to use a lock, a channel, an atomic variable or a system call there or in a function that
// the line calls. The pattern is the name of a function, and the number of lines after its first:
//
//	kv.BeforeLine("raft.go:dispatchLogs+4") // the file is optional, and a method has no type
//	kv.BeforeLine("dispatchLogs+*")         // any line of it
//	kv.BeforeLine("serve.func+2")           // two lines into a function literal within serve
//
// The first such operation of a call counts for the line of that call, and not for one in the callee.
func (h *Host) BeforeLine(pattern string) Point {
	if err := point.CheckLine(pattern); err != nil {
		panic("dst: BeforeLine: " + err.Error())
	}
	return h.point(point.Place{Op: point.Run, Pattern: pattern})
}

func (op FileOp) check(allowed point.Op) point.Op {
	if op == 0 || op&(op-1) != 0 || point.Op(op)&^allowed != 0 {
		panic(fmt.Sprintf("dst: expected one operation such as dst.FileSync, found %#x; dst.FileRead is only for BeforeFile", uint16(op)))
	}
	return point.Op(op)
}

func (h *Host) point(p point.Place) Point {
	if p.Host = h.Name(); p.Pattern == "" {
		panic(fmt.Sprintf(`dst: expected a pattern for a point of host %q, found an empty one; "*" selects everything`, h.Name()))
	}
	return Point{h, point.Step{Place: p}}
}

// To narrows a point to the messages that its host sends to another host, whose name may be a pattern.
func (p Point) To(host string) Point { return p.towards("To", point.Send, host) }

// From narrows a point to the messages that its host has received from another host, whose name may
// be a pattern. It applies to [Host.AfterRequest] and [Host.AfterResponse].
func (p Point) From(host string) Point { return p.towards("From", point.Receive, host) }

func (p Point) towards(method string, op point.Op, peer string) Point {
	if p.step.Op&op == 0 {
		panic(fmt.Sprintf("dst: %s: expected a point at which a host %v a message, found the point %v", method, op, p))
	}
	p.step.Op, p.step.Peer = op, peer
	return p
}

// Nth selects the nth time that the host gets to the point, instead of the first. It panics if n is
// not positive.
func (p Point) Nth(n int) Point {
	if n < 1 {
		panic(fmt.Sprintf("dst: Nth(%d): expected at least 1", n))
	}
	p.step.Nth = n
	return p
}

// String returns a text such as `before kv syncs "state.json"`.
func (p Point) String() string { return p.step.Place.String() }
