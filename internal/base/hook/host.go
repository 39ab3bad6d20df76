package hook

import (
	"net/netip"
	"syscall"
	"time"
)

// A Host is what the ready-made servers need of a dst.Host beyond its exported methods. The type
// parameter is the build function of dst.Host.CacheDir, whose types this package cannot import.
// Package internal/server wraps and documents the methods, most of which are called outside kernel context.
type Host[Build any] interface {
	Node
	Configure(edit func(*Server))
	Do(func()) bool
	Run(program func() error, env []string) error
	Start(Child) (signal func(syscall.Signal))
	KillChildren()
	CacheDir(dir, key, host string, build Build)
	Describe(program func() error) (Program, bool)
}

// A Server holds what sets a ready-made server's host apart. Each function may be nil.
type Server struct {
	StopSignal syscall.Signal // that starts a planned stop
	BeforeBoot func()
	Reason     func(output []string) string // picks the line that explains an exit
	EndSession func(Session) bool

	FailsWithZero bool // it may exit with status 0 when a disk error stops it

	Managed bool                          // it stands for a service that never goes down
	Explain func(failure string) []string // returns notes for the report of the first failure
}

// A Session is a connection that a server has accepted.
type Session struct {
	Port       uint16         // of the server
	Client     netip.AddrPort // as the server sees it
	ClientHost string         // the host or NAT with that address

	// Signal signals the process that serves the connection. It is nil if that is the host's first.
	Signal func(syscall.Signal)
}

// A PowerLoss is one of a host, at a time since the world began.
type PowerLoss struct {
	Host string
	At   time.Duration
}

// A Program describes the result of dst.Main, dst.Executable or dst.Command.
type Program struct {
	Name    string
	Args    []string
	Digest  string // of its build; "" for dst.Command
	Missing error  // why dst has not built it, or nil
}

// A Child describes a process that runs beside the first one of a host. Its callbacks are called in
// kernel context.
type Child struct {
	Program func() error // a result of dst.Command or dst.Main; or nil
	Func    func() int   // otherwise, what it runs without initializing packages; returns the exit status
	Env     []string
	Output  func(fd int, line []byte) // if not nil, gets its output, and its children's, in place of the log
	Ended   func(code int, sig syscall.Signal)
}
