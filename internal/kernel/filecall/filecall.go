// Package filecall describes the file system calls of simulated hosts, for failure reports.
// Unlike package kernel, which produces these values, it builds on every platform.
package filecall

import (
	"strconv"
	"syscall"
)

// An Op is a kind of file operation. The zero value is no operation.
type Op uint8

// The operations.
const (
	Open     Op = iota + 1 // an open of an existing file, or one that is pending or failed
	Create                 // an open or mknod that made the file
	Truncate               // also fallocate, and an O_TRUNC open of an existing file
	Read                   // also mmap, and the source of a copy
	Write                  // also the destination of a copy
	Sync                   // fsync, fdatasync, msync with MS_SYNC; sync and syncfs have Path "/"
	Rename                 // from Path to To
	Link                   // To is a new hard or symbolic link to Path
	Remove                 // unlink, rmdir
	Mkdir                  // mkdir
	List                   // getdents
	Stat                   // stat, access or readlink of a path
	Lock                   // flock and the lock commands of fcntl, including unlocking
)

// String returns the operation's name in lower case.
func (op Op) String() string {
	names := [...]string{
		Open: "open", Create: "create", Truncate: "truncate", Read: "read", Write: "write",
		Sync: "sync", Rename: "rename", Link: "link", Remove: "remove", Mkdir: "mkdir",
		List: "list", Stat: "stat", Lock: "lock",
	}
	if op == 0 || int(op) >= len(names) {
		return "Op(" + strconv.Itoa(int(op)) + ")"
	}
	return names[op]
}

// MaxData is the maximum length of [Call.Data].
const MaxData = 1 << 20

// A Call is one operation on a host's disk.
type Call struct {
	Op Op

	// Path and To are absolute and clean, with symbolic links resolved as the call resolves them.
	// They need not exist. A descriptor has its file's current name, or the last one that a deleted
	// file was given. To is set for Rename and Link.
	Path, To string

	Inode uint64 // identifies the file across renames and power losses; 0 if there is none
	Dir   bool   // the file is a directory
	Off   int64  // where a Read or Write starts

	// Size is the new size after Truncate, or the number of bytes that Read or Write transferred.
	// For a pending or failed call it is the requested number.
	Size int

	WriteOnly bool // the call is an open with O_WRONLY: Op is Open, Create or Truncate

	Data    []byte        // the first bytes of a Write
	Err     syscall.Errno // 0 on success
	Pending bool          // a slow disk delays the call, which is reported again if it completes
}
