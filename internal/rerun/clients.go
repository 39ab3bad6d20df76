package rerun

import "encoding/json"

// clients is set by the linker: see [Clients.Flag].
var clients string

// Clients describes the types through which tests call a service. The command finds them, since with
// go/types in a test binary, every simulated process would have to initialize it.
type Clients struct {
	ByTest       map[string][]Client // by the import path of the test's package
	AddsCoverage bool                // the user has not asked for coverage, so it is only for the clients
}

// A Client is a type with its exported methods.
type Client struct {
	Package, Type string

	// Methods has the functions that a call may run: several for the method of an interface, and
	// none if coverage cannot count them all.
	Methods map[string][]Function
}

// A Function is named as in coverage metadata, but without the star of a pointer receiver.
type Function struct{ Package, Name string }

// Flag returns the linker flag that records c in a binary.
func (c Clients) Flag() string {
	data, _ := json.Marshal(c) // its types cannot fail
	return "-X=github.com/dstkit/dst/internal/rerun.clients=" + string(data)
}

// RecordedClients returns the clients that were recorded for this binary.
func RecordedClients() (c Clients) {
	_ = json.Unmarshal([]byte(clients), &c) // most binaries have none
	return c
}
