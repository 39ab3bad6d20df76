//go:build dst

package ownfaults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/sims3"
)

const until = 10 * time.Second

// A reply has the status 0 if there was no response.
type reply struct {
	status     int
	body, etag string
}

// send makes a request, with pairs of names and values for its header.
func send(method, url, body string, header ...string) reply {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	r, _ := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return reply{}
	}
	defer func() { _ = response.Body.Close() }()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}
	}
	return reply{response.StatusCode, string(data), response.Header.Get("ETag")}
}

func serve(w *dst.World, name string, handler http.HandlerFunc) *dst.Host {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Hour}
	return w.Host(name, server.ListenAndServe).WaitTCP(80)
}

func idle() error { select {} }

// pause separates two operations. An edit changes its length, and adds a request.
func (v version) pause(server string) {
	if v.edited {
		send("HEAD", "http://"+server+"/health", "")
		time.Sleep(37 * time.Millisecond)
	}
	time.Sleep(300 * time.Millisecond)
}

// revokedKey has an app that gives up for good when it is refused once.
func revokedKey(w *dst.World, v version) {
	var revoked atomic.Bool
	var renewals atomic.Int64
	serve(w, "vault", func(rw http.ResponseWriter, _ *http.Request) {
		if revoked.Load() {
			rw.WriteHeader(http.StatusForbidden)
		}
	})
	w.AddFault(dst.Fault{
		Name: "revoked key", Hosts: []string{"vault"},
		Inject: func(*dst.Host) { revoked.Store(true) },
		Heal:   func(*dst.Host) { revoked.Store(false) },
	})
	w.Host("app", func() error {
		for ; ; v.pause("vault") {
			switch status := send("GET", "http://vault/key", "").status; {
			case status == http.StatusOK:
				renewals.Add(1)
			case status == http.StatusForbidden && !v.fixed:
				return idle()
			}
		}
	})
	w.Chaos(dst.Chaos{Hosts: []string{"app"}, Until: until}).Wait()
	renewals.Store(0)
	w.Eventually("the app has a key", time.Minute, func() error {
		if renewals.Load() == 0 {
			return errors.New("no renewal")
		}
		return nil
	})
}

// overloadedAPI has a client that takes any response for a success.
func overloadedAPI(w *dst.World, v version) {
	var charged [20]atomic.Bool
	w.AddFault(dst.Fault{Name: "overload"})
	serve(w, "bank", func(rw http.ResponseWriter, r *http.Request) {
		order, err := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/charge/"))
		if w.FaultApplies("overload", r.Method+" "+r.URL.Path) {
			rw.WriteHeader(http.StatusServiceUnavailable)
		} else if err == nil {
			charged[order].Store(true)
		}
	})
	shop := w.Host("shop")
	faults := w.Chaos(dst.Chaos{Down: -1, Until: until})
	shop.Do(func() {
		for order := range charged {
			status := send("POST", fmt.Sprint("http://bank/charge/", order), "").status
			paid := status == http.StatusOK || status != 0 && !v.fixed
			if paid && !charged[order].Load() {
				w.Fatalf("order %d was not charged", order)
			}
			v.pause("bank")
		}
	})
	faults.Wait()
}

func startStore(w *dst.World) *sims3.Server {
	return sims3.Start(w, "s3", sims3.Options{Buckets: []string{"data"}})
}

// nextSegment durably reserves a number.
func nextSegment() (string, error) {
	old, _ := os.ReadDir("/var")
	name := fmt.Sprint("segment", len(old))
	if err := os.Mkdir("/var/"+name, 0o700); err != nil {
		return "", err
	}
	dir, err := os.Open("/var")
	if err != nil {
		return "", err
	}
	defer func() { _ = dir.Close() }()
	return name, dir.Sync()
}

// backup has an app that numbers its uploads from its own disk, and so overwrites them after losing that.
func backup(w *dst.World, v version) {
	startStore(w)
	var keys [1000]atomic.Pointer[string] // by record
	var records atomic.Int64
	var condition []string
	if v.fixed {
		condition = []string{"If-None-Match", "*"}
	}
	w.Host("app", func() error {
		for ; ; v.pause("s3") {
			segment, err := nextSegment()
			key := "http://data.s3/" + segment
			record := records.Add(1)
			if err == nil && send("PUT", key, fmt.Sprint(record), condition...).status == http.StatusOK {
				keys[record].Store(&key)
			}
		}
	})
	w.Chaos(dst.Chaos{LostDisks: true, Kinds: dst.DefaultKinds &^ dst.FailingDisks, Until: until}).Wait()
	w.Host("app").Crash()
	w.Host("checker").Do(func() {
		for record := range keys {
			key := keys[record].Load()
			if key == nil {
				continue
			}
			if r := send("GET", *key, ""); r.status != 0 && r.body != fmt.Sprint(record) {
				w.Fatalf("record %d is lost", record)
			}
		}
	})
}

// lease has three hosts that take turns through conditional writes. With the bug, they take an error
// of the service for a success, because it is not a failed condition.
func lease(w *dst.World, v version) {
	const key, length, margin = "http://s3/data/lease", 2 * time.Second, 500 * time.Millisecond
	startStore(w)
	var heldUntil atomic.Int64
	acquire := func(name string) bool {
		old := send("GET", key, "")
		condition := []string{"If-None-Match", "*"}
		if old.status != http.StatusNotFound {
			condition = []string{"If-Match", old.etag}
			time.Sleep(length + margin)
		}
		if old.status != http.StatusNotFound && old.status != http.StatusOK {
			return false
		}
		start := w.Elapsed()
		status := send("PUT", key, fmt.Sprint(name, start), condition...).status
		succeeded := status == http.StatusOK || status >= 500 && !v.fixed
		now := w.Elapsed()
		if succeeded && now < start+length && now < time.Duration(heldUntil.Load()) && w.Elapsed() < start+length {
			w.Fatalf("the lease has two holders")
		}
		if succeeded && now < start+length {
			heldUntil.Store(int64(start + length))
		}
		return succeeded
	}
	var grants atomic.Int64
	for _, name := range []string{"a", "b", "c"} {
		w.Host(name, func() error {
			for ; ; v.pause("s3") {
				if acquire(name) {
					grants.Add(1)
				}
			}
		})
	}
	w.Chaos(dst.Chaos{Until: 2 * until}).Wait()
	grants.Store(0)
	w.Eventually("the lease is acquired", time.Minute, func() error {
		if grants.Load() == 0 {
			return errors.New("no holder")
		}
		return nil
	})
}

func echo() error {
	conn, err := net.ListenPacket("udp4", ":7")
	if err != nil {
		return err
	}
	for buffer := make([]byte, 64); ; {
		if n, from, err := conn.ReadFrom(buffer); err == nil {
			_, _ = conn.WriteTo(buffer[:n], from)
		}
	}
}

// declareZones declares four hosts in each of three zones.
func declareZones(w *dst.World, main func() error) (zones [3][]*dst.Host) {
	for i, zone := range []string{"east", "west", "north"} {
		for n := range 4 {
			zones[i] = append(zones[i], w.Host(fmt.Sprint(zone, n), main).Zone(zone))
		}
	}
	w.SetZoneLink("east", "west", simnet.Link{Latency: simnet.Uniform(30*time.Millisecond, 31*time.Millisecond)})
	return zones
}

// anyResponds sends a datagram to each of some hosts, and waits for the first response.
func anyResponds(hosts ...*dst.Host) bool {
	conn, err := net.ListenUDP("udp4", nil)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	for _, h := range hosts {
		_, _ = conn.WriteTo([]byte("get"), &net.UDPAddr{IP: h.Addr().AsSlice(), Port: 7})
	}
	_ = conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
	_, err = conn.Read(make([]byte, 64))
	return err == nil
}

// threeZones has a service with four copies of each shard. With the bug, those are in one zone.
func threeZones(w *dst.World, v version) {
	zones := declareZones(w, echo)
	client := w.Host("client")
	faults := w.Chaos(dst.Chaos{CountZones: true, Kinds: dst.PowerLosses | dst.Partitions | dst.Pauses, Until: until})
	client.Do(func() {
		for turn := 0; w.Elapsed() < until; turn++ {
			shard := turn % len(zones)
			copies := zones[shard]
			if v.fixed {
				copies = []*dst.Host{zones[0][shard], zones[1][shard], zones[2][shard], zones[shard][3]}
			}
			for attempt := 1; !anyResponds(copies...); attempt++ {
				if attempt == 3 {
					w.Fatalf("shard %d cannot be read", shard)
				}
			}
			v.pause("east0")
		}
	})
	faults.Wait()
}
