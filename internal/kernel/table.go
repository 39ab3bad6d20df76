//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/filecall"
)

// A callSpec describes one system call.
type callSpec struct {
	name   string
	args   args
	op     filecall.Op // reported to Kernel.ObserveFile, or 0
	traits trait
	serve  callHandler // nil: the call fails with ENOSYS and is reported as not simulated
}

// A callTable is indexed by system call number.
type callTable [len(trapTable{})]callSpec

// These tables are filled once per test binary and shared by all hosts. They have no initializers,
// because handlers refer to them, which would be an initialization cycle.
var (
	calls callTable // commonCalls, archCalls and laterCalls

	// Traps is the part of calls that the patched package syscall needs.
	Traps trapTable
)

func buildTables() {
	for trap, spec := range &commonCalls {
		if spec.name == "" {
			spec = archCalls[trap]
		}
		calls[trap], Traps[trap] = spec, spec.trapBits()
	}
	for _, call := range laterCalls {
		calls[call.number].name = call.name
	}
	for _, call := range legacyCalls {
		calls[call.trap].traits = calls[call.successor].traits
	}
	buildTraceIDs()
}

// A legacyCall is a system call that newer architectures lack, where libraries use its successor.
// It has the successor's traits and traceID, so that either call gives the same run.
type legacyCall struct{ trap, successor uintptr }

var unknownCall callSpec

// specOf returns the description of a system call, which is empty for an unknown number.
func specOf(trap uintptr) *callSpec {
	if trap >= uintptr(len(calls)) {
		return &unknownCall
	}
	return &calls[trap]
}

// trapMask selects the system call number in Call.Trap. For the other bits, see [Process.waitFor].
const trapMask = 1<<16 - 1

// Name returns the name of a system call, for messages.
func Name(trap uintptr) string {
	if name := specOf(trap & trapMask).name; name != "" {
		return name
	}
	return "system call " + itoa(int(trap&trapMask))
}

// An argKind is the meaning of a system call's argument.
type argKind uint8

const (
	aNum       argKind = iota // a number that only the handler interprets, or an unused argument
	aFD                       // a descriptor; before a path, the directory that the path is relative to
	aSize                     // a number of bytes
	aOff                      // a file offset; -1 selects the descriptor's own
	aOpenFlags                // O_ flags
	aAtFlags                  // AT_ flags that apply to the first path
	aRWFlags                  // RWF_ flags
	aNumOrPtr                 // depends on the command: see ThirdMayBePtr

	aPtr     // a pointer that only the handler interprets; all later kinds are pointers too
	aBuf     // data to read or write; the next argument is its length
	aIovec   // an array of struct iovec; the next argument is its length
	aPath    // a path whose final symbolic link is followed
	aName    // a path whose final symbolic link is not followed
	aTarget  // the content of a new symbolic link
	aOpenHow // a struct open_how
)

// args lists the arguments of a system call. Rows leave out trailing aNum. A pointer that is not
// listed reaches the handler as nil; the differential tests check each argument that they pass.
type args [6]argKind

// trapBits returns the call's entry in [Traps].
func (s *callSpec) trapBits() (bits uint16) {
	for i, kind := range s.args {
		if kind >= aPtr {
			bits |= 1 << i
		}
	}
	if s.args[0] == aFD {
		bits |= FirstIsFD
	}
	if s.args[2] == aNumOrPtr {
		bits |= ThirdMayBePtr
	}
	if s.has(hostOnly) {
		bits |= trapWorld
	}
	return bits
}

// A trait is a property of a system call that matters outside its handler.
type trait uint8

const (
	slowRead       trait = 1 << iota // delayed by the disk's read latency
	slowWrite                        // delayed by the disk's write latency
	slowSync                         // delayed by the disk's sync latency
	slowMetadata                     // delayed by the disk's metadata latency
	sendsBytes                       // counts as one write against resource limits, and returns a number of bytes
	sendsMessages                    // returns a number of messages, each of which counts as a write
	returnsAddress                   // the result may differ between equal runs, so it is not traced
	hostOnly                         // stops the run if the test makes it outside a host
)

func (s *callSpec) has(t trait) bool { return s.traits&t != 0 }

// A callHandler serves a system call. It must not keep c or its pointers.
type callHandler func(p *Process, c *Call) (uintptr, syscall.Errno)

// onStack returns c, hidden from escape analysis, which assumes that an indirect call keeps its
// arguments. See "Memory" in the package documentation.
//
//go:nosplit
//go:norace
//go:nocheckptr
func onStack(c *Call) *Call {
	addr := uintptr(unsafe.Pointer(c))
	return *(**Call)(unsafe.Pointer(&addr))
}

// bind returns a handler that calls serve with a fixed last argument.
func bind[T bool | int](serve func(*Process, *Call, T) (uintptr, syscall.Errno), last T) callHandler {
	return func(p *Process, c *Call) (uintptr, syscall.Errno) { return serve(p, onStack(c), last) }
}

// returns makes a handler that has a fixed result and no effect.
func returns(result uintptr, errno syscall.Errno) callHandler {
	return func(*Process, *Call) (uintptr, syscall.Errno) { return result, errno }
}

// refuses makes a handler that fails with errno and reports detail as not simulated.
func refuses(errno syscall.Errno, detail string) callHandler {
	return func(p *Process, c *Call) (uintptr, syscall.Errno) { return p.refuse(c, errno, detail) }
}

// ignores makes a handler that succeeds, and reports that what has no effect.
func ignores(what string) callHandler {
	return func(p *Process, c *Call) (uintptr, syscall.Errno) {
		p.Ignores(c.Trap, what)
		return 0, 0
	}
}
