package discover

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
	"github.com/dstkit/dst/simnet"
)

// An Observation is what the service did in one run. It is cached as JSON, so all of its fields
// must be exported.
type Observation struct {
	observer.Report
	Plan observer.Plan `json:"-"`

	Exit    *event.Event // nil if the process did not end
	Failure string       // why the simulator failed the run, or ""
	Output  []string
	Notes   []string // of the simulator, such as features that it lacks
	Missing []string // paths that the service neither found nor created, the latest last
	NotDirs []string // directories that it tried to use as files
	Dials   []Dial
	Lookups []string

	Fatal *Observation // the last run that one of the observer's requests ended, or nil

	Namesake   string            // a missing path with the program's own name, or ""
	Created    map[string]bool   // by host: the service or its Migration has sent CREATE TABLE
	NoTable    map[string]bool   // by host: a table was missing, other than while the service started
	Rejections map[string]string // by host: the last error of a database
}

// A Dial is a destination that the service tried to reach.
type Dial struct {
	Network string `json:"network"`
	Host    string `json:"host"` // for the network "unix", the socket file
	Port    uint16 `json:"port"`
}

func (d Dial) String() string {
	return d.Network + " " + d.address()
}

// Serves reports whether the service stayed up and a request reached it.
func (o *Observation) Serves() bool {
	return o.Survived && o.Failure == "" &&
		slices.ContainsFunc(o.Ports, func(p observer.Port) bool { return p.Request.Method != "" })
}

// LastOutput returns up to n lines from the end of the service's output.
func (o *Observation) LastOutput(n int) []string { return last(o.Output, n) }

// lastWords returns the lines that may say why the service has ended. A stack or a usage text may
// follow the error.
func (o *Observation) lastWords() []string {
	if o.Exit == nil {
		return o.LastOutput(50)
	}
	return append(slices.Clip(o.LastOutput(50)), o.Exit.Text)
}

// flagDefault matches the default of a flag in a usage text. It may show the value of a variable,
// which is no sign that the service needs the variable.
var flagDefault = regexp.MustCompile(`\(default:? [^)]*\)`)

// reason stands for the cause of the service's end. It leaves out some words.
func (o *Observation) reason(without ...string) string {
	var shapes []string
	for _, line := range o.lastWords() {
		line = flagDefault.ReplaceAllString(line, "")
		for _, word := range without {
			line = strings.ReplaceAll(line, word, "")
		}
		shapes = appendNew(shapes, event.Shape(line))
	}
	return strings.Join(shapes, "\n")
}

// exceeds reports whether the service has turned to more servers or other hosts than before.
func (o *Observation) exceeds(before *Observation) bool {
	return cmp.Or(o.reachedCount()-before.reachedCount(), len(o.Dials)+len(o.Lookups)-len(before.Dials)-len(before.Lookups)) > 0
}

// Reached reports whether the service has connected to a database. Nothing observes the socket file
// of a real server, which has replaced a stand-in that was reached.
func (o *Observation) Reached(d service.Server) bool {
	return slices.ContainsFunc(o.Contacts, func(c observer.Contact) bool { return c.Host == d.Host }) || d.Program != "" && d.Socket != "" && o.Booted
}

func (o *Observation) reachedCount() (n int) {
	for _, d := range o.Plan.Servers {
		n += count(o.Reached(d))
	}
	return n
}

// logins returns the contacts with a database that name an account or have a password.
func (o *Observation) logins(d service.Server) []observer.Contact {
	return slices.DeleteFunc(slices.Clone(o.Contacts), func(c observer.Contact) bool {
		return c.Host != d.Host || c.Kind != d.Kind || c.User == "" && (c.Password == "" || d.Kind != customary.Redis)
	})
}

// hasTables reports whether anything has created tables in the database on a host.
func (o *Observation) hasTables(host string) bool {
	return o.Created[host] ||
		slices.ContainsFunc(o.Plan.Servers, func(d service.Server) bool { return d.Host == host && d.HasSchema() })
}

// behavior is equal for two observations in which the service did the same, as far as a test cares.
func (o *Observation) behavior() string {
	facts := []string{fmt.Sprint(o.Serves(), o.ServerErrors, o.Dials, o.Lookups)}
	if !o.Serves() {
		facts = append(facts, o.reason())
	}
	for _, p := range o.Ports {
		facts = append(facts, fmt.Sprint(p.Network, p.Request.Name, p.Request.Path, p.Status, p.Uses))
	}
	for _, d := range o.Plan.Servers {
		facts = append(facts, fmt.Sprint(d.Host, o.Reached(d), o.hasTables(d.Host), o.NoTable[d.Host], o.Rejections[d.Host] != ""))
		for _, c := range o.logins(d) {
			facts = append(facts, fmt.Sprintf("%#v", c))
		}
	}
	return fmt.Sprintf("%q", slices.Sorted(slices.Values(facts)))
}

// addNeeds adds what the service has tried in another run, which a request has ended. It may have
// ended for lack of a database or a table.
func (o *Observation) addNeeds(ended *Observation) {
	for _, d := range ended.Dials {
		o.Dials = appendNew(o.Dials, d)
	}
	for _, name := range ended.Lookups {
		o.Lookups = appendNew(o.Lookups, name)
	}
	for _, c := range ended.Contacts {
		o.Contacts = appendNew(o.Contacts, c)
	}
	for _, d := range o.Plan.Servers {
		o.NoTable[d.Host] = o.NoTable[d.Host] || ended.NoTable[d.Host]
	}
}

// Read completes the observation of a command from the events of its run.
func (o *Observation) Read(run *event.Run, command string) {
	existed := map[string]bool{}
	o.Created, o.NoTable, o.Rejections = map[string]bool{}, map[string]bool{}, map[string]string{}
	for _, e := range run.Events {
		switch {
		case e.Kind == event.Message:
			o.noteMessage(e)
		case e.Kind == event.Check:
			o.Failure = cmp.Or(o.Failure, e.Text)
		case e.Host != observer.Server:
		case e.Kind == event.Boot:
			o.Exit = nil // that of the empty host
		case e.Kind == event.Exit && !o.Survived:
			o.Exit = e
		case e.Kind == event.Log:
			o.Output = append(o.Output, e.Text)
		case e.Kind == event.Fault:
			o.Notes = appendNew(o.Notes, e.Text)
		case e.Kind == event.Packet:
			o.notePacket(e)
		case e.Kind != event.File:
		case e.Fate == event.Done:
			existed[e.File], existed[e.NewFile] = true, true
		case e.Op == event.Remove:
		case e.Error == syscall.ENOENT.Error():
			o.Missing = append(slices.DeleteFunc(o.Missing, func(name string) bool { return name == e.File }), e.File)
		case e.Error == syscall.EISDIR.Error():
			o.NotDirs = appendNew(o.NotDirs, e.File)
		}
	}
	for _, c := range o.Contacts {
		if c.Host == observer.SocketHost {
			o.Dials = appendNew(o.Dials, Dial{Network: "unix", Host: c.Socket})
		}
	}
	// Profilers and command-line libraries look for the executable, also in the working directory.
	if slices.Contains(o.Missing, "/"+command) && !existed["/"+command] {
		o.Namesake = "/" + command
	}
	o.Missing = slices.DeleteFunc(o.Missing, func(name string) bool {
		return existed[name] || optional(name) || name == o.Namesake || strings.HasSuffix(name, "bin/"+command)
	})
	for _, query := range o.Queries {
		var m dnsmessage.Message
		if m.Unpack(query) == nil && len(m.Questions) > 0 && m.Questions[0].Type != dnsmessage.TypePTR {
			// The resolver also tries each name with the search domain.
			name := strings.TrimSuffix(strings.TrimSuffix(m.Questions[0].Name.String(), "."), "."+simnet.Domain)
			if !slices.Contains(o.Plan.Aliases, name) && !slices.Contains(o.Plan.OutsideNames(), name) {
				o.Lookups = appendNew(o.Lookups, name)
			}
		}
	}
}

// sqlError matches the severity and the code with which PostgreSQL and MySQL start an error.
var sqlError = regexp.MustCompile(`^(?:ERROR|FATAL) (\w+)`)

// noteMessage records what the service and a database say about tables.
func (o *Observation) noteMessage(e *event.Event) {
	if e.Host == observer.Server && createTable.MatchString(e.Text) {
		o.Created[e.To] = true
	}
	m := sqlError.FindStringSubmatch(e.Text)
	if m == nil || e.To != observer.Server || e.Proto != string(customary.Postgres) && e.Proto != string(customary.MySQL) {
		return
	}
	// A service that migrates its database starts with a query for its version table.
	if starting := o.Serves() && e.At < o.Boot+o.Ports[0].Since; !starting {
		o.Rejections[e.Host] = e.Text
		o.NoTable[e.Host] = o.NoTable[e.Host] || m[1] == "42P01" || m[1] == "1146"
	}
}

// notePacket records the destination of a packet that opens a conversation with another service.
func (o *Observation) notePacket(e *event.Event) {
	to, err := netip.ParseAddrPort(e.Dst)
	if err != nil || e.To == observer.Client || e.To == simnet.NameServer || e.To == service.OutsideHost || e.Proto != "udp" && e.Flags != "SYN" {
		return
	}
	if slices.ContainsFunc(o.Plan.Servers, func(d service.Server) bool { return d.Host == e.To && d.Port == to.Port() }) {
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
	o.Dials = appendNew(o.Dials, d)
}

// optional reports whether a path is one that the standard library, the dynamic linker or a driver
// tries and can do without.
func optional(name string) bool {
	return strings.HasSuffix(name, "/lib/time/zoneinfo.zip") || slices.ContainsFunc([]string{
		"/sys", "/etc/localtime", "/etc/services", "/etc/protocols", "/etc/mdns.allow", "/etc/pki/tls/certs",
		"/etc/mime.types", "/etc/apache/mime.types", "/etc/apache2/mime.types", "/etc/httpd/conf/mime.types",
		"/usr/share/mime", "/usr/local/share/mime",
		"/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/usr/lib/locale/TZ", "/etc/zoneinfo",
		"/etc/ld.so.preload", "/etc/ld.so.cache", "/lib", "/lib64", "/usr/lib64", "/usr/lib/x86_64-linux-gnu",
		"/usr/lib/glibc-hwcaps", "/usr/lib/tls", "/usr/lib/x86_64",
		"/private/tmp", "/var/run/postgresql", "/root/.postgresql", "/root/.pgpass",
	}, func(dir string) bool { return gocmd.Within(name, dir) })
}

func appendNew[T comparable](list []T, v T) []T {
	if slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}

// last returns up to n elements from the end of a list.
func last[T any](list []T, n int) []T { return list[max(0, len(list)-n):] }

// first returns up to n elements from the start of a list.
func first[T any](list []T, n int) []T { return list[:min(len(list), n)] }
