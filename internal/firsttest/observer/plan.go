// Package observer boots a service in the simulator and finds a request for each of its ports.
//
// The code that runs in the simulator is in test files, so that the command does not link package
// dst. The command embeds this package's source, and builds it with the service.
package observer

import (
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// The files that the command and the observer exchange, in the observer's working directory.
const (
	PlanFile   = "plan.json"
	ReportFile = "report.json"
)

// The hosts of an observation, and of the generated test.
const (
	Server = "server"
	Client = "client"
)

// UsualPaths are requested from every HTTP port, until one succeeds.
var UsualPaths = []string{"/", "/healthz", "/health", "/ping", "/metrics"}

// A Plan describes the surroundings of the service in one run.
type Plan struct {
	Env    []string
	Dirs   []string // to create
	Copies []Copy
	Hosts  []string  // empty hosts, which reveal the ports that the service dials under these names
	Skip   []Attempt // these ended the service in earlier runs

	Databases []Database
	Variables []Variable // these lead the service to its databases
	Aliases   []string   // names that a host cannot have; each leads to HostFor(name)
	Migration Migration
	Paths     []string // to request from HTTP ports, in search of one that uses a database
	Posts     []string // paths that get an empty POST afterward, which may reveal a database too
	Sockets   []string // socket files at which a stand-in waits, unless they lead to a database
}

// HostFor returns the host that stands for a name. Compose files often have names with underscores.
func HostFor(name string) string { return strings.ReplaceAll(name, "_", "-") }

// AliasRecord returns the DNS record for an element of Plan.Aliases.
func AliasRecord(name string) string { return name + " CNAME " + HostFor(name) }

// A Kind is the protocol of a database server. Its values are those of customary.Server.
type Kind string

// The kinds.
const (
	Postgres Kind = "postgres"
	MySQL    Kind = "mysql"
	Redis    Kind = "redis"
	Other    Kind = "other" // in a Contact: the client spoke HTTP or TLS
)

// SocketHost has the stand-ins for Plan.Sockets.
const SocketHost = "dst-sockets"

// A Database is a host with a server for the service. Until it is Real, a stand-in takes the
// server's place, which only records how the service tries to log in.
type Database struct {
	Kind     Kind
	Host     string
	Port     uint16
	Socket   string // its socket file, or ""
	Real     bool
	TLS      bool
	Given    bool // the user has passed its address, so it stays even if the service does not connect
	Forwards []Forward

	// These are options of the ready-made server.
	User, Password, Name string
	Roles, Databases     map[string]string
	Settings             map[string]string
	Migrations, Schema   string // a real directory, and a real file
}

// A Forward has the arguments of dst.Host.Forward.
type Forward struct{ From, To string }

// A Variable of the service describes the database on a host.
type Variable struct{ Name, Value, Host string }

// A Migration is a program that runs to its end on the service's host, before the service starts.
type Migration struct {
	Package string // as for dst.Main, in the observer's directory; "" if there is no such program
	Args    []string
}

// A Contact is a connection of the service to a Database or to SocketHost.
type Contact struct {
	Host   string
	Socket string // the file, for a stand-in
	Kind   Kind   // "" if the client sent nothing that tells

	User, Password, Database string // as far as they could be read
}

// A Use is a GET request for which the service turns to a database.
type Use struct {
	Host   string // of the database
	Path   string
	Status int
}

// A Copy is a real file or directory that is put on the service's disk.
type Copy struct {
	From, To string
	IsDir    bool
}

// A Method is a way to check a port.
type Method string

// The methods.
const (
	Get      Method = "http"     // an HTTP response with the same status
	Exchange Method = "response" // any response
	Deliver  Method = "delivery" // the service accepts the connection or reads the datagram
)

// A Request is one way of addressing a service.
type Request struct {
	Name         string
	Method       Method
	Scheme, Path string // of Get
	Payload      []byte
}

// An Attempt identifies a request to a port.
type Attempt struct {
	Port    int // index in Report.Ports
	Request string
}

// A Port is a listener of the service.
type Port struct {
	Network string
	Addr    netip.AddrPort
	Since   time.Duration // when it was first seen

	Request Request // the one that reached the service; zero if none did
	Host    string  // the name or address that it was sent to
	Status  int     // of the response to Get
	Uses    []Use   // at most one for each database
}

// Target returns the address that clients dial.
func (p Port) Target() string { return net.JoinHostPort(p.Host, strconv.Itoa(int(p.Addr.Port()))) }

// Loopback reports whether only the service's own host can reach the port.
func (p Port) Loopback() bool { return p.Addr.Addr().IsLoopback() }

// A Report is the part of an observation that the run's events do not contain.
type Report struct {
	Ports    []Port
	Queries  [][]byte // distinct DNS queries of the service, with an ID of zero
	Pending  *Attempt // in progress when the service or the run ended
	Survived bool     // the service was still running at the end

	Booted       bool          // the service has started, after its servers and its Migration
	Boot         time.Duration // when it started; Port.Since counts from here
	Contacts     []Contact     // distinct ones
	ServerErrors bool          // a response had a status of 500 or more
}
