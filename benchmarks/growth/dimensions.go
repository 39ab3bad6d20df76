//go:build linux

package main

// A verdict is how a seed ends. Only a failing seed is diagnosed.
type verdict string

const (
	passes verdict = "passing"
	fails  verdict = "failing"
)

// A dimension is a test of this package, with the smaller of its two sizes.
type dimension struct {
	test    string
	verdict verdict
	size    int
}

func (d dimension) name() string { return d.test + "/" + string(d.verdict) }

// A failing seed runs about forty times, so its sizes are smaller.
var dimensions = []dimension{
	{"Hosts", passes, 100}, {"Hosts", fails, 5},
	{"HostsUnderChaos", passes, 20}, {"HostsUnderChaos", fails, 5},
	{"SecondsUnderChaos", passes, 1000}, {"SecondsUnderChaos", fails, 50},
	{"OpenConnections", passes, 2500}, {"OpenConnections", fails, 100},
	{"ShortConnections", passes, 5000}, {"ShortConnections", fails, 100},
	{"TCPMegabytes", passes, 100}, {"TCPMegabytes", fails, 1},
	{"Datagrams", passes, 30000}, {"Datagrams", fails, 1000},
	{"HTTPRequests", passes, 5000}, {"HTTPRequests", fails, 150},
	{"Operations", passes, 5000}, {"Operations", fails, 300},
	{"DeletedFiles", passes, 10000}, {"DeletedFiles", fails, 300},
	{"SlowlyDeletedFiles", passes, 10000}, {"SlowlyDeletedFiles", fails, 300},
	{"RenamedFiles", passes, 20000}, {"RenamedFiles", fails, 400},
	{"SyncedAppends", passes, 100000}, {"SyncedAppends", fails, 2000},
	{"FileMegabytes", passes, 60}, {"FileMegabytes", fails, 10},
	{"Goroutines", passes, 10000}, {"Goroutines", fails, 1000},
	{"Timers", passes, 60000}, {"Timers", fails, 3000},
	{"LogLines", passes, 60000}, {"LogLines", fails, 2000},
	{"History", passes, 50000}, {"History", fails, 3000},
}
