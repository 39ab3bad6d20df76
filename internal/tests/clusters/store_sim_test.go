//go:build dst

package clusters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/oracle"
)

// A bug is a mistake that a test plants in a service.
type bug int

const (
	noBug bug = iota

	staleReads        // followers answer without asking the primary
	noSync            // the primary acknowledges before the disk has a write
	lateSync          // it syncs just after the acknowledgement
	splitSwap         // a swap compares and writes in two steps
	lateRevision      // a write returns the revision at the time of its response
	replaysLast       // recovery appends the last record again
	ignoresLog        // recovery finds nothing
	refusesSlowWrite  // a write that took long is reported as refused
	listsPresent      // a list of the past returns the present
	dropsTombstone    // compaction drops a delete at exactly its revision
	forgetsRevision   // recovery drops a compacted delete at the end of the log
	earlyProgress     // a watch reports progress before its backlog
	resumesEarly      // a watch's client reconnects at its last event
	resumesAtPresent  // a watch's client reconnects at the current revision
	waitsAfterError   // a watch's client neither reconnects nor returns
	refusesSwaps      // no swap works
	sortsEntries      // a replica lists its entries by name
	sortsByArrival    // followers order concurrent entries in their own way
	firstSegmentOnly  // no replica shows what follows its first segment
	reappliesLast     // a follower applies its last entry again after a reconnect
	skipsFirst        // a follower does not apply the first entry after a reconnect
	promotesItself    // a follower that loses the primary leads the same term
	neverReconnects   // a follower stops replicating after an error
	noRepair          // gossip sends each update once
	ignoresNewMembers // gossip goes only to the nodes of the configuration

	forgetsDeletes    // recovery undoes deletes, trims and acknowledgements
	forgetsSerial     // recovery starts the IDs and tokens over
	scansDeleted      // a scan lists deleted keys
	trimsTooMuch      // a trim discards its bound
	ignoresPurge      // a purge or a release does nothing
	neverExpires      // a lease or a delivery has no timeout
	retriesBlindly    // a request is sent again, although it may have arrived
	renewsForAnyone   // a renewal does not check the owner
	releasesForAnyone // nor does a release
	deletesPrefix     // a delete also hits the keys that start with its own
	rareCallsFail     // after a restart, deletes, trims, renewals and acknowledgements fail
	expiresLate       // a lease lasts far beyond its TTL
	keepsOwnInTie     // a merge has no rule for equal versions
	keepsTombstone    // a put does not replace a delete
)

const primary = "a"

// A design describes a store: node a orders the writes in a synced log, and the others copy that log
// into their memory. The revision of a record is its position, from 1.
type design struct {
	bug        bug
	leaderOnly bool            // followers refuse reads too
	machine    *oracle.Machine // if set, the nodes report to it
	gaveUp     *atomic.Bool    // if set, a disk error does not end the process, and is noted here
}

type record struct {
	key, value string
	arrival    int // the length of the log when the request arrived
}

type store struct {
	design
	name string

	writing sync.Mutex // held from a write's condition to its publication
	file    *os.File
	broken  bool

	mu        sync.Mutex
	log       []record // only grows
	grown     chan struct{}
	compacted int
}

// open starts a node on the calling host.
func (d design) open() (*store, error) {
	s := &store{design: d, name: hostname(), grown: make(chan struct{})}
	if s.name == primary {
		if err := s.recoverLog(); err != nil {
			return nil, err
		}
		s.lead()
	} else {
		go s.follow()
	}
	listener, err := net.Listen("tcp", port)
	if err != nil {
		return nil, err
	}
	go serve(listener, s)
	return s, nil
}

// hostname returns the name of the calling node, which is its first argument.
func hostname() string { return os.Args[0] }

func (d design) main() error {
	if _, err := d.open(); err != nil {
		return err
	}
	return idle()
}

func (r record) encode() string {
	text := fmt.Sprintf("%s,%s,%d", r.key, r.value, r.arrival)
	return fmt.Sprintf("%s,%d", text, crc32.ChecksumIEEE([]byte(text)))
}

func decodeRecord(line string) (r record, intact bool) {
	fields := strings.Split(line, ",")
	if len(fields) != 4 {
		return record{}, false
	}
	r = record{fields[0], fields[1], number(fields[2])}
	return r, r.encode() == line
}

// recoverLog copies the intact records to a new file, since the old one may not have been synced.
func (s *store) recoverLog() error {
	data, err := os.ReadFile("/log")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var records []record
	for line := range strings.SplitSeq(string(data), "\n") {
		r, intact := decodeRecord(line)
		if !intact || s.bug == ignoresLog {
			break
		}
		records = append(records, r)
	}
	if s.bug == replaysLast && len(records) > 0 {
		records = append(records, records[len(records)-1])
	}
	if s.bug == forgetsRevision && endsWithCompactedDelete(records) {
		records = records[:len(records)-1]
	}

	s.file, err = os.Create("/log.new")
	if err != nil {
		return err
	}
	if err := s.persist(records...); err != nil {
		return err
	}
	if err := os.Rename("/log.new", "/log"); err != nil {
		return err
	}
	dir, err := os.Open("/")
	if err != nil {
		return err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return err
	}
	for _, r := range records {
		s.apply(s.publish(r), r)
	}
	return nil
}

func endsWithCompactedDelete(records []record) bool {
	compacted, err := os.ReadFile("/compacted")
	last := len(records)
	return err == nil && last > 0 && number(string(compacted)) == last && records[last-1].value == ""
}

func (s *store) persist(records ...record) error {
	var text strings.Builder
	for _, r := range records {
		text.WriteString(r.encode() + "\n")
	}
	_, err := s.file.WriteString(text.String())
	if err != nil || s.bug == noSync {
		return err
	}
	if s.bug == lateSync {
		time.AfterFunc(10*time.Millisecond, func() { _ = s.file.Sync() })
		return nil
	}
	return s.file.Sync()
}

// publish makes a record visible, and returns its revision.
func (s *store) publish(r record) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log = append(s.log, r)
	close(s.grown)
	s.grown = make(chan struct{})
	return len(s.log)
}

func (s *store) apply(revision int, r record) {
	if s.machine != nil {
		s.machine.Apply(uint64(revision), r.value)
	}
}

func (s *store) lead() {
	if s.machine != nil {
		s.machine.Lead(1)
	}
}

func (s *store) records() []record {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log
}

// await returns the log once it has a revision.
func (s *store) await(ctx context.Context, revision int) ([]record, error) {
	for {
		s.mu.Lock()
		log := s.log
		grown := s.grown
		s.mu.Unlock()
		if len(log) >= revision {
			return log, nil
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (s *store) follow() {
	for {
		log := s.records()
		reconnects := len(log) > 0
		if s.bug == reappliesLast && reconnects {
			s.apply(len(log), log[len(log)-1])
		}
		skip := s.bug == skipsFirst && reconnects

		// The deadline ends a connection that has become a black hole.
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		_ = remote(primary).call(ctx, request{verb: pullVerb, revision: len(log) + 1}, func(line string) {
			r, _ := decodeRecord(line)
			revision := s.publish(r)
			if !skip {
				s.apply(revision, r)
			}
			skip = false
		})
		cancel()

		hasFollowed := len(s.records()) > 0
		if s.bug == neverReconnects && hasFollowed {
			return
		}
		if s.bug == promotesItself && hasFollowed {
			s.lead()
		}
		time.Sleep(500 * time.Millisecond)
	}
}

var errFollower = oracle.NotDone(errors.New("not the primary"))

func (s *store) call(ctx context.Context, q request, reply func(string)) error {
	switch q.verb {
	case writeVerb, swapVerb:
		revision, err := s.write(q)
		if err == nil {
			reply(fmt.Sprint(revision))
		}
		return err
	case listVerb:
		return s.list(ctx, q, reply)
	case revisionVerb:
		reply(fmt.Sprint(len(s.records())))
	case entriesVerb:
		reply(strings.Join(s.entries(), " "))
	case compactVerb:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.compacted = max(s.compacted, q.revision)
		if s.bug == forgetsRevision {
			return os.WriteFile("/compacted", fmt.Append(nil, s.compacted), 0o600)
		}
	case watchVerb:
		return s.watch(ctx, q.revision, reply)
	case pullVerb:
		return s.stream(ctx, q.revision, func(_ int, r record) { reply(r.encode()) })
	}
	return nil
}

// write returns the revision of the change, or 0 if its condition does not hold.
func (s *store) write(q request) (int, error) {
	if s.name != primary {
		return 0, errFollower
	}
	if s.bug == refusesSwaps && q.verb == swapVerb {
		return 0, errors.New("not implemented")
	}
	start := time.Now()
	revision, err := s.commit(q, s.records())
	switch {
	case err != nil || revision == 0:
		return 0, err
	case s.bug == refusesSlowWrite && time.Since(start) > 100*time.Millisecond:
		return 0, oracle.NotDone(errors.New("too busy"))
	case s.bug == lateRevision:
		time.Sleep(10 * time.Millisecond)
		return len(s.records()), nil
	}
	return revision, nil
}

func (s *store) commit(q request, atArrival []record) (int, error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.broken {
		return 0, oracle.NotDone(errors.New("the disk has failed"))
	}
	log := s.records()
	if s.bug == splitSwap {
		log = atArrival
	}
	current := valueIn(log, q.key)
	differs := q.verb == swapVerb && current != q.old
	deletesNothing := q.value == "" && current == ""
	if differs || deletesNothing {
		return 0, nil
	}

	r := record{q.key, q.value, len(atArrival)}
	if err := s.persist(r); err != nil {
		if s.gaveUp == nil {
			os.Exit(1)
		}
		s.gaveUp.Store(true)
		s.broken = true
		return 0, err
	}
	revision := s.publish(r)
	s.apply(revision, r)
	return revision, nil
}

func valueIn(log []record, key string) string {
	for _, r := range slices.Backward(log) {
		if r.key == key {
			return r.value
		}
	}
	return ""
}

// current returns a log with all writes that were acknowledged before the call.
func (s *store) current(ctx context.Context) ([]record, error) {
	if s.name == primary || s.bug == staleReads {
		return s.records(), nil
	}
	if s.leaderOnly {
		return nil, errFollower
	}
	revision, err := ask(ctx, remote(primary), request{verb: revisionVerb})
	if err != nil {
		return nil, err
	}
	return s.await(ctx, number(revision))
}

// list replies with the revision, and then with each key and its value.
func (s *store) list(ctx context.Context, q request, reply func(string)) error {
	log, err := s.current(ctx)
	if err != nil {
		return err
	}
	if q.revision > len(log) {
		return errors.New("a future revision")
	}
	if q.revision > 0 && s.bug != listsPresent {
		log = log[:q.revision]
	}
	words := []string{fmt.Sprint(len(log))}
	seen := map[string]bool{}
	for _, r := range slices.Backward(log) {
		wanted := q.key == "" || q.key == r.key
		if wanted && !seen[r.key] && r.value != "" {
			words = append(words, r.key+"="+r.value)
		}
		seen[r.key] = true
	}
	reply(strings.Join(words, " "))
	return nil
}

const (
	logKey      = "log"
	segmentSize = 20
)

func (s *store) entries() (values []string) {
	log := slices.Clone(s.records())
	byValue := func(x, y record) int { return cmp.Compare(x.value, y.value) }
	switch {
	case s.bug == sortsEntries:
		slices.SortFunc(log, byValue)
	case s.bug == sortsByArrival && s.name != primary:
		slices.SortFunc(log, func(x, y record) int { return cmp.Or(x.arrival-y.arrival, byValue(x, y)) })
	case s.bug == firstSegmentOnly:
		log = log[:min(len(log), segmentSize)]
	}
	for _, r := range log {
		if r.key == logKey {
			values = append(values, r.value)
		}
	}
	return values
}

// watch replies with a revision, a key and a value for each event.
func (s *store) watch(ctx context.Context, from int, reply func(string)) error {
	s.mu.Lock()
	compacted := s.compacted
	latest := len(s.log)
	s.mu.Unlock()
	if from < compacted {
		return oracle.NotDone(errors.New("compacted"))
	}
	progress := func(revision int) { reply(fmt.Sprintf("%d,,", revision)) }
	if s.bug == earlyProgress && latest >= from {
		progress(latest)
	}
	return s.stream(ctx, from, func(revision int, r record) {
		if s.bug == dropsTombstone && revision == compacted && r.value == "" {
			return
		}
		reply(fmt.Sprintf("%d,%s,%s", revision, r.key, r.value))
		if revision == latest {
			progress(latest)
		}
	})
}

func (s *store) stream(ctx context.Context, from int, send func(revision int, r record)) error {
	for revision := from; ctx.Err() == nil; revision++ {
		log, err := s.await(ctx, revision)
		if err != nil {
			return err
		}
		send(revision, log[revision-1])
	}
	return ctx.Err()
}
