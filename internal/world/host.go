package world

import (
	"fmt"
	"net/netip"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simtime"
)

// A Host is one simulated machine of a world.
type Host struct {
	first    *simfs.Snapshot // the disk when main first began, if a mutation needs it
	w        *World
	name     string
	main     func() error // nil: nothing runs there but what Do and Go start
	opener   uintptr      // the code of the open function of Embed, or 0
	env      map[string]string
	args     []string
	moreArgs []string // see AppendArgs
	dir      string   // the working directory; "" for /
	input    []byte   // of the process's standard input
	maxFiles uint64   // 0: the default

	m       *machine
	service *life.Service
	current *boot // the running process, or else the last one
	onDown  func()

	lastExit Exit
	zone     string

	ranTask, ranMain bool      // see keepGivenFiles
	diskGuard        DiskGuard // or nil

	server      Server
	stopTimeout time.Duration // 0: the default
	ranGo       bool          // a process has run code of the test binary
	native      panics.Output // of the other processes

	disk *record.Host // nil unless events were requested
	due  *injection   // a kill that Chaos has announced
}

func (w *World) Host(name string, main ...func() error) *Host {
	w.in()
	if len(main) > 1 {
		panic(fmt.Sprintf("dst: Host(%q) was given %d mains, want one at most", name, len(main)))
	}
	h, self := w.host(name, main)
	if self { // it has booted its own host anew
		sched.Exit()
	}
	return h
}

func (w *World) host(name string, main []func() error) (h *Host, self bool) {
	sched.Enter()
	defer sched.Leave()
	if stack := w.net.Lookup(name); stack != nil {
		h = w.hosts[stack.ID()-1]
	}
	program := len(main) == 1 && main[0] != nil
	switch {
	case h == nil:
		h = w.declare(name)
		w.faults.spare(h.m.Disk())
		if program {
			h.main = main[0]
		}
		h.boot()
	case program && h.main != nil:
		panic(fmt.Sprintf("dst: host %q is declared twice, both times with a main; to run another program there, use w.Host(%q).Boot(main)", name, name))
	case program:
		self = h.reboot(main[0])
	}
	return h, self
}

// declare makes a host that has not booted.
func (w *World) declare(name string) *Host {
	if err := checkName(name); err != "" {
		panic("dst: Host: " + err)
	}
	h := &Host{w: w, name: name, server: Server{StopSignal: syscall.SIGTERM}}
	h.m = w.sys.machine(h)
	h.service = w.supervisor.Add(name, h.m)
	h.m.Disk().Preset("etc", installRoots)
	w.hosts = append(w.hosts, h)
	w.faults.hosts = append(w.faults.hosts, chaosHost{h.m, h})
	if w.recorder != nil {
		h.disk = w.recorder.Host(name, h.m.Disk())
	}
	if w.spread != (simtime.Spread{}) {
		h.m.Clock().Set(w.spread)
	}
	return h
}

// checkName returns why name is not a valid host name, or "".
func checkName(name string) string {
	if !strings.Contains(name, ".") {
		return checkLabel(name)
	}
	// Faults and World.Host compare names exactly, so each domain name has one spelling.
	if canonical := strings.ToLower(strings.TrimSuffix(name, ".")); canonical != name && canonical != "" {
		return fmt.Sprintf("expected a domain name in lower case without a final dot, such as %q, found %q", canonical, name)
	}
	for label := range strings.SplitSeq(name, ".") {
		if label == "" {
			return fmt.Sprintf("the name %q has an empty label; remove the extra dot", name)
		}
		if err := checkLabel(label); err != "" {
			return fmt.Sprintf("in %q, %s", name, err)
		}
	}
	return ""
}

// checkLabel is checkName for a name without dots.
func checkLabel(name string) string {
	const rules = "; a name is letters, digits and hyphens, at most 63, and begins and ends with a letter or digit"
	if name == "" {
		return "a host needs a name" + rules
	}
	if len(name) > 63 {
		return fmt.Sprintf("the name %q has %d characters", name, len(name)) + rules
	}
	for i, c := range name {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		case c == '-' && i > 0 && i < len(name)-1:
		default:
			return fmt.Sprintf("the name %q has %q at %d", name, c, i) + rules
		}
	}
	return "" // the network refuses those that look like addresses
}

func (h *Host) Name() string { return h.name }

func (h *Host) Addr() netip.Addr { return h.m.Stack().Addr() }

func (h *Host) Clock() *simtime.Clock {
	h.w.in()
	return h.m.Clock()
}

func (h *Host) Disk() *simfs.Disk {
	h.w.in()
	return h.m.Disk()
}

func (h *Host) Env(vars ...string) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	for _, v := range vars {
		key, value, ok := strings.Cut(v, "=")
		if !ok || key == "" {
			panic(fmt.Sprintf("dst: Env of host %q: %q is not KEY=value", h.name, v))
		}
		if h.env == nil {
			h.env = map[string]string{}
		}
		h.env[key] = value
		secret.AddVariables(v)
		if p := h.m.Process(); p != nil {
			p.Env()[key] = value
		}
	}
}

func (h *Host) WorkDir(dir string) {
	if err := h.Disk().MkdirAll(dir); err != nil {
		h.w.status.fatal(failedCheck(fmt.Sprintf("WorkDir(%q) of host %s: %v", dir, h.name, err)))
	}
	sched.Enter()
	defer sched.Leave()
	h.dir = path.Join("/", dir)
	if p := h.m.Process(); p != nil {
		p.SetDir(h.dir)
	}
}

func (h *Host) Args(args ...string) {
	h.w.in()
	if len(args) > 0 && strings.HasPrefix(args[0], "-") {
		panic(fmt.Sprintf("dst: Args of host %q: expected the program's name first, as in os.Args, found a flag; put a name before it", h.name))
	}
	sched.Enter()
	defer sched.Leave()
	h.args = append([]string{}, args...)
	secret.AddArguments(args[min(1, len(args)):]...)
	if p := h.m.Process(); p != nil && len(args) > 0 && (h.current.pkg == nil || len(h.current.pkg.args) == 0) {
		p.SetArgs(h.args)
	}
}

func (h *Host) Running() bool {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.current.Polled()
	return h.m.Process() != nil
}

func (h *Host) Paused() bool {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	return h.m.Paused()
}

func (h *Host) OnDown(f func()) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.onDown = f
}

func (h *Host) Err() error {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.current.Examined()
	return h.current.err()
}

func (h *Host) Stdin(text string) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.input = []byte(text)
	if p := h.m.Process(); p != nil {
		p.SetInput(h.input)
	}
}

func (h *Host) MaxFiles(n int) {
	if n <= 0 || n > 1<<16 { // what the kernel can number
		panic(fmt.Sprintf("dst: MaxFiles of host %q: %d, must be from 1 to 65536", h.name, n))
	}
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.maxFiles = uint64(n)
	if p := h.m.Process(); p != nil {
		p.SetDescriptorLimit(h.maxFiles)
	}
}

// A Line is a line of a host's output.
type Line struct {
	At   time.Duration
	FD   int
	Text string
}

func (h *Host) Output() (list []Line) {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.w.out.Journal.Written(h.name, func(l journal.Line, text string) {
		list = append(list, Line{At: time.Duration(l.At - sched.Epoch), FD: l.FD, Text: text})
	})
	return list
}

// An ExitError is the abnormal end of a process.
type ExitError struct {
	Code   int            // as a shell shows it: 128 and the signal's number, if it was one
	Signal syscall.Signal // that ended it, or 0
}

func (e *ExitError) Error() string { return life.Status(e.Code, e.Signal) }

// label is the host's name in the log; "" for the test itself, which is no host.
func (h *Host) label() string {
	if h == nil {
		return ""
	}
	return h.name
}

// subject names h, or the test itself if h is nil, at the start of a failure.
func (h *Host) subject() string {
	if h == nil {
		return "the test"
	}
	return "host " + h.name
}
