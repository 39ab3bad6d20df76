//go:build dst

package clusters

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/cluster"
)

// A replica keeps a last-writer-wins map in memory, and sends it to its peers once a second.
type replica struct {
	replicaDesign
	process string // unique among all boots of all nodes
	conn    net.PacketConn
	peers   []net.Addr

	mu      sync.Mutex
	entries map[string]rumor
	repeats int // of each packet
}

type replicaDesign struct {
	bug          bug
	wallClock    bool // otherwise each key has a logical clock
	packetPerKey bool
}

func (d replicaDesign) spec() cluster.Spec[*replica] {
	return cluster.Spec[*replica]{Open: d.open, Load: shortLoad}
}

func (d replicaDesign) open(n *cluster.Node) (*replica, error) {
	conn, err := net.ListenPacket("udp4", port)
	if err != nil {
		return nil, err
	}
	r := &replica{replicaDesign: d, process: fmt.Sprint(n.Name(), time.Now().UnixMicro()%1e9), conn: conn, entries: map[string]rumor{}}
	for _, peer := range n.Peers {
		if peer != n {
			r.peers = append(r.peers, &net.UDPAddr{IP: peer.Addr().AsSlice(), Port: number(port[1:])})
		}
	}
	go r.receive()
	go r.sendEvery(time.Second)
	return r, nil
}

func (r *replica) sendEvery(interval time.Duration) {
	for range time.Tick(interval) {
		for _, packet := range r.packets() {
			for _, peer := range r.peers {
				_, _ = r.conn.WriteTo([]byte(packet), peer) // it is lost like any other
			}
		}
	}
}

func (r *replica) packets() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var packets []string
	for _, key := range slices.Sorted(maps.Keys(r.entries)) {
		packets = append(packets, fmt.Sprintf("%s,%d,%s", key, r.entries[key].version, r.entries[key].value))
	}
	if !r.packetPerKey {
		packets = []string{strings.Join(packets, " ")}
	}
	return append(packets, make([]string, r.repeats)...)
}

func (r *replica) receive() {
	buffer := make([]byte, 1<<16)
	for last := time.Now(); ; last = time.Now() {
		n, _, err := r.conn.ReadFrom(buffer)
		if err != nil {
			return
		}
		r.mu.Lock()
		if r.bug == retriesBlindly && time.Since(last) > 2*time.Second {
			r.repeats = 20
		}
		for word := range strings.FieldsSeq(string(buffer[:n])) {
			fields := strings.Split(word, ",")
			r.merge(fields[0], rumor{number(fields[1]), fields[2]})
		}
		r.mu.Unlock()
	}
}

func (r *replica) merge(key string, heard rumor) {
	known := r.entries[key]
	tieBreak := cmp.Compare(heard.value, known.value)
	if r.bug == keepsOwnInTie {
		tieBreak = 0
	}
	if cmp.Or(heard.version-known.version, tieBreak) > 0 {
		r.entries[key] = heard
	}
}

func (r *replica) update(key string, change func(old string) string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	old := r.entries[key]
	next := rumor{old.version + 1, change(old.value)}
	if r.wallClock {
		next.version = int(time.Now().UnixMicro())
	}
	switch {
	case r.bug == dropsTombstone && next.value == "":
		delete(r.entries, key)
	case r.bug == keepsTombstone && old.version > 0 && old.value == "":
	default:
		r.merge(key, next)
	}
	return nil
}

func (r *replica) values() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	values := map[string]string{}
	for key, entry := range r.entries {
		if entry.value != "" || r.bug == scansDeleted {
			values[key] = entry.value
		}
	}
	return values
}

func storeCalls() cluster.StoreCalls[*replica] {
	put := func(_ context.Context, r *replica, key, value string) error {
		return r.update(key, func(string) string { return value })
	}
	return cluster.StoreCalls[*replica]{
		Put:    put,
		Get:    func(_ context.Context, r *replica, key string) (string, error) { return r.values()[key], nil },
		Delete: func(ctx context.Context, r *replica, key string) error { return put(ctx, r, key, "") },
		Scan:   func(_ context.Context, r *replica) (map[string]string, error) { return r.values(), nil },
	}
}

// eventualCounter has a share of each counter for each process.
func eventualCounter() cluster.Workload[*replica] {
	add := func(_ context.Context, r *replica, key string, delta int) error {
		share := key + "/" + r.process
		if r.bug == splitSwap {
			share = key + "/"
		}
		return r.update(share, func(old string) string {
			if r.bug == replaysLast {
				delta += number(old)
			}
			return fmt.Sprint(number(old) + delta)
		})
	}
	read := func(_ context.Context, r *replica, key string) (sum int, err error) {
		for share, value := range r.values() {
			if strings.HasPrefix(share, key+"/") {
				sum += number(value)
			}
		}
		return sum, nil
	}
	return cluster.Of(cluster.CounterCalls[*replica]{Add: add, Read: read, Eventual: true})
}
