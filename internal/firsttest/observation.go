package firsttest

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/simnet"
)

// An observation is what the service did in one run.
type observation struct {
	observer.Report
	plan observer.Plan

	exit    *event.Event // nil if the process did not end
	failure string       // why the simulator failed the run, or ""
	output  []string
	notes   []string // of the simulator, such as features that it lacks
	missing []string // paths that the service neither found nor created, the latest last
	notDirs []string // directories that it tried to use as files
	dials   []Dial
	lookups []string
}

// A Dial is a destination that the service tried to reach.
type Dial struct {
	Network string `json:"network"`
	Host    string `json:"host"`
	Port    uint16 `json:"port"`
}

func (d Dial) String() string {
	return d.Network + " " + net.JoinHostPort(d.Host, strconv.Itoa(int(d.Port)))
}

// serves reports whether the service stayed up and a request reached it.
func (o *observation) serves() bool {
	return o.Survived && o.failure == "" &&
		slices.ContainsFunc(o.Ports, func(p observer.Port) bool { return p.Request.Method != "" })
}

// read completes the observation of a command from the events of its run.
func (o *observation) read(run *event.Run, command string) {
	existed := map[string]bool{"/usr/local/bin/" + command: true} // profilers look for the executable
	for _, e := range run.Events {
		switch {
		case e.Kind == event.Check:
			o.failure = cmp.Or(o.failure, e.Text)
		case e.Host != observer.Server:
		case e.Kind == event.Exit && !o.Survived:
			o.exit = e
		case e.Kind == event.Log:
			o.output = append(o.output, e.Text)
		case e.Kind == event.Fault:
			o.notes = appendNew(o.notes, e.Text)
		case e.Kind == event.Packet:
			o.notePacket(e)
		case e.Kind != event.File:
		case e.Fate == event.Done:
			existed[e.File], existed[e.NewFile] = true, true
		case e.Op == event.Remove:
		case e.Error == syscall.ENOENT.Error():
			o.missing = append(slices.DeleteFunc(o.missing, func(name string) bool { return name == e.File }), e.File)
		case e.Error == syscall.EISDIR.Error():
			o.notDirs = appendNew(o.notDirs, e.File)
		}
	}
	o.missing = slices.DeleteFunc(o.missing, func(name string) bool { return existed[name] || optional(name) })
	for _, query := range o.Queries {
		var m dnsmessage.Message
		if m.Unpack(query) == nil && len(m.Questions) > 0 && m.Questions[0].Type != dnsmessage.TypePTR {
			// The resolver also tries each name with the search domain.
			name := strings.TrimSuffix(m.Questions[0].Name.String(), ".")
			o.lookups = appendNew(o.lookups, strings.TrimSuffix(name, "."+simnet.Domain))
		}
	}
}

// notePacket records the destination of a packet that opens a conversation with another service.
func (o *observation) notePacket(e *event.Event) {
	to, err := netip.ParseAddrPort(e.Dst)
	if err != nil || e.To == observer.Client || e.To == simnet.NameServer || e.Proto != "udp" && e.Flags != "SYN" {
		return
	}
	from, _ := netip.ParseAddrPort(e.Src)
	if e.To == observer.Server && slices.ContainsFunc(o.Ports, func(p observer.Port) bool {
		return p.Network == e.Proto && (p.Addr.Port() == to.Port() || p.Addr.Port() == from.Port())
	}) {
		return
	}
	d := Dial{e.Proto, cmp.Or(e.To, to.Addr().String()), to.Port()}
	if to.Addr().IsLoopback() {
		d.Host = "localhost"
	}
	o.dials = appendNew(o.dials, d)
}

// optional reports whether a path is one that the standard library or the dynamic linker tries and
// can do without.
func optional(name string) bool {
	return strings.HasSuffix(name, "/lib/time/zoneinfo.zip") || slices.ContainsFunc([]string{
		"/sys/", "/etc/localtime", "/etc/services", "/etc/protocols", "/etc/mdns.allow", "/etc/pki/tls/certs",
		"/etc/mime.types", "/etc/apache/mime.types", "/etc/apache2/mime.types", "/etc/httpd/conf/mime.types",
		"/usr/share/mime", "/usr/local/share/mime",
		"/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/usr/lib/locale/TZ", "/etc/zoneinfo",
		"/etc/ld.so.preload", "/etc/ld.so.cache", "/lib", "/lib64", "/usr/lib64", "/usr/lib/x86_64-linux-gnu",
		"/usr/lib/glibc-hwcaps", "/usr/lib/tls", "/usr/lib/x86_64",
	}, func(dir string) bool { return within(name, dir) })
}

func appendNew[T comparable](list []T, v T) []T {
	if slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}

// last returns up to n elements from the end of a list.
func last(list []string, n int) []string { return list[max(0, len(list)-n):] }
