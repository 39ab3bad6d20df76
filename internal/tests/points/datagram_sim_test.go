//go:build dst

package points

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// sink starts the host server, which passes each datagram to got.
func sink(w *dst.World, got func(message string)) {
	w.Host("server", func() error {
		c, err := net.ListenPacket("udp", ":7")
		for buf := make([]byte, 99); err == nil; {
			var n int
			if n, _, err = c.ReadFrom(buf); err == nil {
				got(string(buf[:n]))
			}
		}
		return err
	}).WaitUDP(7)
}

func TestScriptedDatagrams(t *testing.T) {
	const later = 15 * time.Millisecond
	for want, fault := range map[string]func(*dst.Scenario){
		"vote vote data data": func(s *dst.Scenario) { s.Duplicate(0) },
		"vote data vote data": func(s *dst.Scenario) { s.Duplicate(later) },
		"data vote data":      func(s *dst.Scenario) { s.Delay(later) },
	} {
		dst.Run(t, func(w *dst.World) {
			var got []string
			sink(w, func(message string) { got = append(got, message) })
			fault(w.At(w.Host("app").BeforeRequest("vote")))
			w.Host("app").Do(func() {
				c, _ := net.Dial("udp", "server:7")
				for _, message := range []string{"vote", "data", "data"} {
					_, _ = fmt.Fprint(c, message)
					time.Sleep(10 * time.Millisecond)
				}
			})
			if strings.Join(got, " ") != want {
				w.Failf("the server received %q, want %q", got, want)
			}
		}, dst.Seeds(1))
	}
}

// A fate is what became of the rare datagrams of a run.
type fate struct {
	lost, duplicated, overtaken bool
	longest                     time.Duration // of the times that they took
}

// rareDatagrams sends five hellos among 500 other datagrams. With tcp, a hello over TCP precedes them.
func rareDatagrams(w *dst.World, link simnet.Link, kinds dst.Kinds, tcp bool) (f fate) {
	w.Net().SetDefault(link)
	var mu sync.Mutex // a datagram does not order its sender's writes
	var sent []time.Duration
	copies, latest := make([]int, 5), 0
	sink(w, func(message string) {
		mu.Lock()
		defer mu.Unlock()
		var word string
		var n int
		if _, _ = fmt.Sscan(message, &word, &n); word == "hello" {
			copies[n/100]++
			f.overtaken, f.longest = f.overtaken || n < latest, max(f.longest, w.Elapsed()-sent[n])
		}
		latest = max(latest, n)
	})
	w.Host("server").Do(func() { _, _ = net.Listen("tcp", ":7") })
	app := w.Host("app")
	faults := w.Chaos(dst.Chaos{Kinds: kinds, Until: 5 * time.Second})
	app.Do(func() {
		if tcp {
			c, _ := net.Dial("tcp", "10.0.0.1:7")
			_, _ = fmt.Fprint(c, "hello 0")
		}
		c, _ := net.Dial("udp", "10.0.0.1:7")
		for n := range 500 {
			mu.Lock()
			sent = append(sent, w.Elapsed())
			mu.Unlock()
			word := "data"
			if n%100 == 0 {
				word = "hello"
			}
			_, _ = fmt.Fprint(c, word, " ", n)
			time.Sleep(10 * time.Millisecond)
		}
	})
	faults.Wait()
	time.Sleep(time.Minute)
	mu.Lock()
	defer mu.Unlock()
	f.lost, f.duplicated = slices.Contains(copies, 0), slices.Max(copies) > 1
	return f
}

func TestAimedDatagrams(t *testing.T) {
	const seeds, latency = 20, time.Millisecond
	plain := simnet.Link{Latency: simnet.Constant(latency)}
	ordered := simnet.Link{Latency: plain.Latency, InOrder: true}
	for _, c := range []struct {
		link                        simnet.Link
		kinds                       dst.Kinds
		tcp                         bool
		lost, duplicated, overtaken bool
	}{
		{link: plain, kinds: dst.Loss, lost: true},
		{link: plain, kinds: dst.Duplication, duplicated: true},
		{link: plain, kinds: dst.Duplication, tcp: true, duplicated: true},
		{link: plain, kinds: dst.Reordering, overtaken: true},
		{link: plain, kinds: dst.LateReplies | dst.Resets | dst.ClockDrift},
		{link: ordered, kinds: dst.Reordering},
		{link: simnet.Link{}, kinds: dst.Reordering},
	} {
		var fates []fate
		dst.Run(t, func(w *dst.World) { fates = append(fates, rareDatagrams(w, c.link, c.kinds, c.tcp)) }, dst.Seeds(seeds))
		check := func(what string, want bool, has func(fate) bool) {
			n := len(slices.DeleteFunc(slices.Clone(fates), func(f fate) bool { return !has(f) }))
			if want && n < seeds*6/10 || !want && n > 0 {
				t.Errorf("%v on %v: a hello was %s in %d of %d seeds; wanted in most: %v", c.kinds, c.link, what, n, seeds, want)
			}
		}
		check("lost", c.lost, func(f fate) bool { return f.lost })
		check("duplicated", c.duplicated, func(f fate) bool { return f.duplicated })
		check("overtaken", c.overtaken, func(f fate) bool { return f.overtaken })
		if c.kinds != dst.Reordering {
			check("late", false, func(f fate) bool { return f.longest > 2*latency })
		}
	}
}

// A lockClient speaks a binary protocol, in which all messages have the same size.
type lockClient struct{ net.Conn }

func (c lockClient) sendPacket(op byte, id int) {
	_, _ = c.Write(binary.BigEndian.AppendUint64([]byte{op}, uint64(id)))
}
func (c lockClient) acquire(id int) { c.sendPacket(1, id) }
func (c lockClient) release(id int) { c.sendPacket(2, id) }

// locks fails if a copy of a request to acquire a lock arrives after its release.
func locks(w *dst.World) {
	acquired, released, fixed := map[string]bool{}, map[string]bool{}, os.Getenv("FIXED") != ""
	sink(w, func(message string) {
		switch id := message[1:]; {
		case message[0] == 2:
			released[id] = acquired[id]
		case released[id] && !fixed:
			w.Failf("a released lock was revived")
		default:
			acquired[id] = true
		}
	})
	app := w.Host("app")
	if os.Getenv("MISSED") != "" {
		w.At(app.BeforeRequest("acquire")).Drop()
	} else {
		w.Chaos(dst.Chaos{Kinds: dst.Duplication | dst.Reordering, Until: 5 * time.Second})
	}
	app.Do(func() {
		c, _ := net.Dial("udp", "10.0.0.1:7")
		for id := range 5 {
			lockClient{c}.acquire(id)
			time.Sleep(20 * time.Millisecond)
			lockClient{c}.release(id)
			time.Sleep(time.Second)
		}
	})
}

func init() {
	child.Tests["locks"] = func(t *testing.T) { dst.Run(t, locks, dst.Seeds(20)) }
}

func TestLateCopyIsExplainedAndSaved(t *testing.T) {
	p := saveFailure(t, "locks",
		"(sent by points.lockClient.acquire, ", "was duplicated, and the copy arrived", "after a 9-byte UDP packet (sent by points.lockClient.release, ",
		"9 bytes by points.lockClient.acquire: duplicate arrives", "(fails under seed ", `BeforeRequest("up to 16 bytes").To("server")`, ").Duplicate(",
		"// in points.lockClient.acquire")
	if saved := child.ReadFile(t, p.file()); !strings.HasPrefix(saved, "dst saved failure 15\n") || strings.Contains(saved, "keep fault") {
		t.Errorf("want version 15 and no draws of Chaos, found:\n%s", saved)
	}
	p.replay(report.Applied, "FIXED=1").Passes(t)
	p.replay(report.Applied).Has(t, "a released lock was revived")
}

func TestPointsNameFunctions(t *testing.T) {
	const functions = "points.lockClient.acquire or points.lockClient.release"
	dir := t.TempDir()
	child.RunIn(t, dir, "locks", []string{"MISSED=1"}, "-dst.seeds=1").Has(t, "app sends up to 16 bytes to server in "+functions)
	child.RunIn(t, dir, "locks", []string{"FIXED=1"}, "-dst.seeds=3", "-dst.points", "-dst.json=results").Passes(t).
		Says(t, "server receives up to 16 bytes from app in points.sink.func1")
	if results := child.ReadFile(t, dir+"/results"); !strings.Contains(results, `"functions":["`+strings.Replace(functions, " or ", `","`, 1)) {
		t.Errorf("the results lack the functions:\n%s", results)
	}
}
