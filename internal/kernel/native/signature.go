//go:build linux && (amd64 || arm64)

package native

import (
	"syscall"
	"unsafe"
)

// A signature describes the pointer arguments of a system call.
type signature [6]param

// A param describes one argument. The zero param is a number.
type param struct {
	kind paramKind
	size uintptr // of the object, or of an element
}

type paramKind uint8

const (
	number        paramKind = iota
	unused                  // a pointer that the kernel does not follow
	pathName                // a string
	input                   // an object that the call reads
	output                  // an object that it writes
	inputOutput             // both
	inputArray              // the next argument is the number of elements
	outputArray             // the same; the result is the number of elements written
	pollArray               // the same; all are read and written
	sizedOutput             // the next argument points to its size
	descriptorSet           // an fd_set for as many descriptors as the first argument says
	gather                  // iovecs to read; the next argument is their number
	scatter                 // iovecs to write
	sendHeader              // a msghdr; with a size, an array of mmsghdr
	receiveHeader
)

func in(size uintptr) param    { return param{input, size} }
func out(size uintptr) param   { return param{output, size} }
func inOut(size uintptr) param { return param{inputOutput, size} }

// Sizes of structures.
const (
	timespecSize = 16 // also of timeval and rlimit
	statSize     = unsafe.Sizeof(syscall.Stat_t{})
	rusageSize   = 144
	statfsSize   = 120
	eventSize    = unsafe.Sizeof(syscall.EpollEvent{})
	mmsghdrSize  = 64
	siginfoSize  = 128
)

// signatureOf returns the signature of a call that package kernel serves.
func signatureOf(nr uintptr) signature {
	if nr < uintptr(len(signatures)) {
		return signatures[nr]
	}
	return signature{}
}

type signatureTable = [512]signature

var signatures = func() signatureTable {
	var (
		num, skip, name = param{}, param{kind: unused}, param{kind: pathName}
		data, buffer    = param{inputArray, 1}, param{outputArray, 1}
		sized, size     = param{kind: sizedOutput}, inOut(4)
		set             = param{kind: descriptorSet}
		from, to        = param{kind: gather}, param{kind: scatter}
		events, polls   = param{outputArray, eventSize}, param{pollArray, 8}
		offset          = inOut(8)
	)
	return withLegacy(signatureTable{
		// Reading and writing.
		syscall.SYS_READ:     {num, buffer},
		syscall.SYS_PREAD64:  {num, buffer},
		syscall.SYS_WRITE:    {num, data},
		syscall.SYS_PWRITE64: {num, data},
		syscall.SYS_READV:    {num, to},
		syscall.SYS_PREADV:   {num, to},
		sysPreadv2:           {num, to},
		syscall.SYS_WRITEV:   {num, from},
		syscall.SYS_PWRITEV:  {num, from},
		sysPwritev2:          {num, from},
		syscall.SYS_SENDFILE: {num, num, offset},
		sysCopyFileRange:     {num, offset, num, offset},
		syscall.SYS_SPLICE:   {num, skip, num, skip},

		// Sockets.
		syscall.SYS_BIND:        {num, data},
		syscall.SYS_CONNECT:     {num, data},
		syscall.SYS_ACCEPT:      {num, sized, size},
		syscall.SYS_ACCEPT4:     {num, sized, size},
		syscall.SYS_GETSOCKNAME: {num, sized, size},
		syscall.SYS_GETPEERNAME: {num, sized, size},
		syscall.SYS_SETSOCKOPT:  {3: data},
		syscall.SYS_GETSOCKOPT:  {3: sized, size},
		syscall.SYS_SOCKETPAIR:  {3: out(8)},
		syscall.SYS_SENDTO:      {num, data, num, num, data},
		syscall.SYS_RECVFROM:    {num, buffer, num, num, sized, size},
		syscall.SYS_SENDMSG:     {num, {kind: sendHeader}},
		syscall.SYS_RECVMSG:     {num, {kind: receiveHeader}},
		sysSendmmsg:             {num, {sendHeader, mmsghdrSize}},
		syscall.SYS_RECVMMSG:    {num, {receiveHeader, mmsghdrSize}, 4: inOut(timespecSize)},

		// Files.
		syscall.SYS_CHDIR:             {name},
		syscall.SYS_CHROOT:            {name},
		syscall.SYS_TRUNCATE:          {name},
		syscall.SYS_OPENAT:            {num, name},
		sysOpenat2:                    {num, name, data},
		syscall.SYS_MKDIRAT:           {num, name},
		syscall.SYS_MKNODAT:           {num, name},
		syscall.SYS_UNLINKAT:          {num, name},
		syscall.SYS_FACCESSAT:         {num, name},
		sysFaccessat2:                 {num, name},
		syscall.SYS_FCHMODAT:          {num, name},
		sysFchmodat2:                  {num, name},
		syscall.SYS_FCHOWNAT:          {num, name},
		syscall.SYS_INOTIFY_ADD_WATCH: {num, name},
		syscall.SYS_RENAMEAT:          {num, name, num, name},
		sysRenameat2:                  {num, name, num, name},
		syscall.SYS_LINKAT:            {num, name, num, name},
		syscall.SYS_SYMLINKAT:         {name, num, name},
		syscall.SYS_FSTAT:             {num, out(statSize)},
		sysFstatat:                    {num, name, out(statSize)},
		sysStatx:                      {num, name, 4: out(256)},
		syscall.SYS_STATFS:            {name, out(statfsSize)},
		syscall.SYS_FSTATFS:           {num, out(statfsSize)},
		syscall.SYS_READLINKAT:        {num, name, buffer},
		syscall.SYS_GETDENTS64:        {num, buffer},
		syscall.SYS_GETCWD:            {buffer},
		syscall.SYS_UTIMENSAT:         {num, name, in(2 * timespecSize)},

		// Pipes and events.
		syscall.SYS_PIPE2:           {out(8)},
		syscall.SYS_EPOLL_CTL:       {3: in(eventSize)},
		syscall.SYS_EPOLL_PWAIT:     {num, events, 4: skip},
		sysEpollPwait2:              {num, events, num, in(timespecSize), skip},
		syscall.SYS_PPOLL:           {polls, num, inOut(timespecSize), skip},
		syscall.SYS_PSELECT6:        {num, set, set, set, inOut(timespecSize), skip},
		syscall.SYS_TIMERFD_SETTIME: {2: in(2 * timespecSize), out(2 * timespecSize)},
		syscall.SYS_TIMERFD_GETTIME: {num, out(2 * timespecSize)},

		// Time and randomness.
		syscall.SYS_GETTIMEOFDAY:    {out(timespecSize), out(8)},
		syscall.SYS_SETTIMEOFDAY:    {in(timespecSize), skip},
		syscall.SYS_CLOCK_GETTIME:   {num, out(timespecSize)},
		syscall.SYS_CLOCK_GETRES:    {num, out(timespecSize)},
		syscall.SYS_CLOCK_SETTIME:   {num, in(timespecSize)},
		syscall.SYS_NANOSLEEP:       {in(timespecSize), skip},
		syscall.SYS_CLOCK_NANOSLEEP: {2: in(timespecSize), skip},
		sysGetrandom:                {buffer},

		// Processes.
		syscall.SYS_UNAME:             {out(390)},
		syscall.SYS_SETHOSTNAME:       {data},
		syscall.SYS_SYSINFO:           {out(112)},
		syscall.SYS_TIMES:             {out(32)},
		syscall.SYS_GETRUSAGE:         {num, out(rusageSize)},
		syscall.SYS_GETRLIMIT:         {num, out(timespecSize)},
		syscall.SYS_SETRLIMIT:         {num, in(timespecSize)},
		syscall.SYS_PRLIMIT64:         {2: in(timespecSize), out(timespecSize)},
		syscall.SYS_SCHED_GETAFFINITY: {2: out(8)},
		syscall.SYS_GETRESUID:         {out(4), out(4), out(4)},
		syscall.SYS_GETRESGID:         {out(4), out(4), out(4)},
		syscall.SYS_WAIT4:             {num, inOut(4), num, inOut(rusageSize)},
		syscall.SYS_WAITID:            {2: out(siginfoSize), 4: inOut(rusageSize)},
		sysPidfdSignal:                {2: skip},
		syscall.SYS_CAPGET:            {inOut(8), inOut(24)},
	})
}()
