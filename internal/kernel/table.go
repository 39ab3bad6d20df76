//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/dstkit/dst/internal/filecall"
)

// An argKind is the meaning of a system call's argument.
type argKind uint8

const (
	aNum       argKind = iota // a number with none of the meanings below, or an unused argument
	aFD                       // a descriptor; before a path, the directory that the path is relative to
	aSize                     // a number of bytes
	aOff                      // a file offset; -1 selects the descriptor's own
	aOpenFlags                // O_ flags
	aAtFlags                  // AT_ flags that apply to the first path
	aRWFlags                  // RWF_ flags
	aNumOrPtr                 // depends on the command: see ThirdMayBePtr

	aPtr     // a pointer with none of the meanings below, which are all pointers
	aBuf     // data to read or write; the next argument is its length
	aIovec   // an array of struct iovec; the next argument is its length
	aPath    // a path whose final symbolic link is followed
	aName    // a path whose final symbolic link is not followed
	aTarget  // the content of a new symbolic link
	aOpenHow // a struct open_how
)

// args lists the arguments of a system call.
type args [6]argKind

// calls describes the system calls that operate on files.
var calls = [512]struct {
	args args
	op   filecall.Op
}{
	syscall.SYS_READ:       {args{aFD, aBuf, aSize}, filecall.Read},
	syscall.SYS_WRITE:      {args{aFD, aBuf, aSize}, filecall.Write},
	syscall.SYS_PREAD64:    {args{aFD, aBuf, aSize, aOff}, filecall.Read},
	syscall.SYS_PWRITE64:   {args{aFD, aBuf, aSize, aOff}, filecall.Write},
	syscall.SYS_READV:      {args{aFD, aIovec, aNum}, filecall.Read},
	syscall.SYS_WRITEV:     {args{aFD, aIovec, aNum}, filecall.Write},
	syscall.SYS_PREADV:     {args{aFD, aIovec, aNum, aOff}, filecall.Read},
	syscall.SYS_PWRITEV:    {args{aFD, aIovec, aNum, aOff}, filecall.Write},
	sysPREADV2:             {args{aFD, aIovec, aNum, aOff, aNum, aRWFlags}, filecall.Read},
	sysPWRITEV2:            {args{aFD, aIovec, aNum, aOff, aNum, aRWFlags}, filecall.Write},
	syscall.SYS_OPENAT:     {args{aFD, aPath, aOpenFlags, aNum}, filecall.Open},
	sysOPENAT2:             {args{aFD, aPath, aOpenHow, aNum}, filecall.Open},
	syscall.SYS_GETDENTS64: {args{aFD, aPtr, aNum}, filecall.List},
	sysFSTATAT:             {args{aFD, aPath, aPtr, aAtFlags}, filecall.Stat},
	sysSTATX:               {args{aFD, aPath, aAtFlags, aNum, aPtr}, filecall.Stat},
	syscall.SYS_READLINKAT: {args{aFD, aName, aPtr, aNum}, filecall.Stat},
	syscall.SYS_FACCESSAT:  {args{aFD, aPath, aNum}, filecall.Stat},
	sysFACCESSAT2:          {args{aFD, aPath, aNum, aAtFlags}, filecall.Stat},
	syscall.SYS_MKDIRAT:    {args{aFD, aName, aNum}, filecall.Mkdir},
	syscall.SYS_MKNODAT:    {args{aFD, aName, aNum, aNum}, filecall.Create},
	syscall.SYS_UNLINKAT:   {args{aFD, aName, aNum}, filecall.Remove},
	syscall.SYS_RENAMEAT:   {args{aFD, aName, aFD, aName}, filecall.Rename},
	sysRENAMEAT2:           {args{aFD, aName, aFD, aName, aNum}, filecall.Rename},
	syscall.SYS_LINKAT:     {args{aFD, aName, aFD, aName, aAtFlags}, filecall.Link},
	syscall.SYS_SYMLINKAT:  {args{aTarget, aFD, aName}, filecall.Link},
	syscall.SYS_TRUNCATE:   {args{aPath, aSize}, filecall.Truncate},
	syscall.SYS_FTRUNCATE:  {args{aFD, aSize}, filecall.Truncate},
	syscall.SYS_FALLOCATE:  {args{aFD, aNum, aNum, aNum}, filecall.Truncate},
	syscall.SYS_FSYNC:      {args{aFD}, filecall.Sync},
	syscall.SYS_FDATASYNC:  {args{aFD}, filecall.Sync},
	syscall.SYS_SYNC:       {args{}, filecall.Sync},
	sysSYNCFS:              {args{aFD}, filecall.Sync},
	syscall.SYS_MSYNC:      {args{aNum, aNum, aNum}, filecall.Sync},
	syscall.SYS_MMAP:       {args{aNum, aSize, aNum, aNum, aFD, aOff}, filecall.Read},
	syscall.SYS_FLOCK:      {args{aFD, aNum}, filecall.Lock},
	syscall.SYS_FCNTL:      {args{aFD, aNum, aNumOrPtr}, filecall.Lock},
	syscall.SYS_SENDFILE:   {args{aFD, aFD, aPtr, aSize}, filecall.Read},
	sysCOPYFILERANGE:       {args{aFD, aPtr, aFD, aPtr, aSize, aNum}, filecall.Write},
}
