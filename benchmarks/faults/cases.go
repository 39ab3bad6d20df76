package main

import (
	"crypto/sha256"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// The network and crash cases of the recall benchmark.
var recallCases = []string{
	"fasthttp-reset-body", "fluent-max-retry", "fluent-tls-redial", "go-redis-setinfo", "goleveldb-manifest",
	"http2-dead-connection", "memberlist-unreachable", "mysql-repeated-query", "sftp-short-upload", "ttrpc-reset-leak",
	"heldout/buntdb-torn-tail", "heldout/jsonrpc2-close", "heldout/redigo-pool-slot",
}

// The cases whose subjects exchange datagrams.
var udpCases = []string{"memberlist-unreachable"}

// The general workloads of the findings, except etcd's.
var searches = []struct {
	module, pkg, test string // the test's name without "TestSearch"
	noChaos           bool
}{
	{module: "stores", pkg: "autocert", test: "AccountKey"},
	{module: "stores", pkg: "bbolt", test: "Restart"},
	{module: "stores", pkg: "buntdb", test: "Transaction"},
	{module: "stores", pkg: "diskv", test: "Sync"},
	{module: "stores", pkg: "dque", test: "Dequeue"},
	{module: "stores", pkg: "dque", test: "Enqueue"},
	{module: "stores", pkg: "gogit", test: "Branch"},
	{module: "stores", pkg: "gogit", test: "Index"},
	{module: "stores", pkg: "oras", test: "Tag"},
	{module: "stores", pkg: "paho", test: "FileStore"},
	{module: "stores", pkg: "pebble", test: "Checkpoint"},
	{module: "stores", pkg: "pogreb", test: "Close"},
	{module: "stores", pkg: "pogreb", test: "Recover"},
	{module: "stores", pkg: "tidwallwal", test: "Append"},
	{module: "net", pkg: "mux", test: "EOF"},
	{module: "net", pkg: "sse", test: "UnsubscribeHangs"},
	{module: "net", pkg: "gocron", test: "Start", noChaos: true},
	{module: "net", pkg: "melody", test: "CloseLeavesClient", noChaos: true},
	{module: "net", pkg: "quartz", test: "Restart", noChaos: true},
}

// A half is one of the two sets of cases. Only the development half may be used to tune Chaos.
type half string

const (
	development half = "development"
	heldOut     half = "heldout"
)

// A bug is a case of the benchmark.
type bug struct {
	lab.Subject
	name    string
	noChaos bool // the test never calls World.Chaos
}

func (b bug) half() half {
	if sha256.Sum256([]byte(b.name))[0]%2 == 0 {
		return development
	}
	return heldOut
}

func (b bug) usesUDP() bool { return slices.Contains(udpCases, b.name) }

func loadBugs() (bugs []bug, err error) {
	for _, name := range recallCases {
		s, err := lab.RecallSubject(name)
		if err != nil {
			return nil, err
		}
		bugs = append(bugs, bug{Subject: s, name: path.Base(name)})
	}
	found := regexp.MustCompile("finding: ") // finding.Search only logs the other failures
	for _, s := range searches {
		bugs = append(bugs, bug{name: s.pkg + "-" + strings.ToLower(s.test), noChaos: s.noChaos, Subject: lab.Subject{
			Dir: "examples/findings/" + s.module, Package: "./" + s.pkg, Test: "TestSearch" + s.test, Failure: found,
		}})
	}
	return bugs, nil
}
