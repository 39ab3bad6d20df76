// Package observer boots a service in the simulator and finds a request for each of its ports.
//
// The dst command embeds this package's source and builds it in the module that gets the test. It
// may therefore import only the standard library and the public packages of dst. The code that runs
// in the simulator is in test files, so that the command does not link package dst.
package observer

import (
	"net"
	"net/netip"
	"strconv"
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

// A Plan describes the surroundings of the service in one run.
type Plan struct {
	Env    []string
	Dirs   []string // to create
	Copies []Copy
	Hosts  []string  // empty hosts, which reveal the ports that the service dials under these names
	Skip   []Attempt // these ended the service in earlier runs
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
}
