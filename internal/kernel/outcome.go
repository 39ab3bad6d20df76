//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"slices"
	"syscall"
)

// A traceID identifies a system call in traces and fingerprints. Unlike the call's number, it is
// the same on every architecture. Zero stands for any call that commonCalls has no equivalent of.
type traceID uint16

// checksumID marks an entry with the checksum of the data that a guest has written.
const checksumID traceID = 1<<16 - 2

var (
	traceIDs   [len(callTable{})]traceID // by system call number
	traceNames []string                  // by traceID
)

// buildTraceIDs numbers the common calls in alphabetical order.
func buildTraceIDs() {
	var names []string
	for _, spec := range &commonCalls {
		if spec.name != "" {
			names = append(names, spec.name)
		}
	}
	slices.Sort(names)
	for trap, spec := range &commonCalls {
		if i, ok := slices.BinarySearch(names, spec.name); ok {
			traceIDs[trap] = traceID(i + 1)
		}
	}
	for _, call := range legacyCalls {
		traceIDs[call.trap] = traceIDs[call.successor]
	}
	// Both architectures have getrlimit, but golang.org/x/sys/unix prefers prlimit64 on arm64.
	traceIDs[syscall.SYS_GETRLIMIT] = traceIDs[syscall.SYS_PRLIMIT64]
	traceIDs[syscall.SYS_SETRLIMIT] = traceIDs[syscall.SYS_PRLIMIT64]
	traceNames = slices.Insert(names, 0, "unsupported call")
}

// outcome encodes a finished system call for the trace, so that two runs diverge where a call first
// has a different result. Addresses are left out, because the real machine chooses them.
func outcome(c *Call, result uintptr, errno syscall.Errno) uint64 {
	var id traceID
	if c.Trap < uintptr(len(traceIDs)) {
		id = traceIDs[c.Trap]
	}
	switch {
	case errno != 0 || specOf(c.Trap).has(returnsAddress):
		result = 0
	case c.Trap == syscall.SYS_FCNTL && c.Arg[1] == syscall.F_GETFL:
		result = portableOpenFlags(result)
	}
	return uint64(id) | uint64(uint32(result))<<16 | uint64(errno)<<48
}

// portableOpenFlags converts open flags to their values on amd64. The architectures assign bits 14
// to 17 to the same four flags, in different orders.
func portableOpenFlags(flags uintptr) uintptr {
	const firstBit = 14
	portable := flags &^ (0b1111 << firstBit)
	for i, flag := range [...]uintptr{syscall.O_DIRECT, largeFile, syscall.O_DIRECTORY, syscall.O_NOFOLLOW} {
		if flags&flag != 0 {
			portable |= 1 << (firstBit + i)
		}
	}
	return portable
}

// callText renders an outcome.
func callText(what uint64) string {
	if traceID(what) == checksumID {
		return fmt.Sprintf("data with checksum %08x", uint32(what>>16))
	}
	name := traceNames[0]
	if id := traceID(what); int(id) < len(traceNames) { // sched.World.Note accepts any value
		name = traceNames[id]
	}
	if errno := syscall.Errno(what >> 48); errno != 0 {
		return name + ": " + errno.Error()
	}
	return fmt.Sprintf("%s = %d", name, int32(what>>16))
}
