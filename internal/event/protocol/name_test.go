package protocol

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dbwire"
)

// The encodings of messages.
func resp(words ...string) string {
	s := fmt.Sprintf("*%d\r\n", len(words))
	for _, w := range words {
		s += fmt.Sprintf("$%d\r\n%s\r\n", len(w), w)
	}
	return s
}

func pg(kind byte, fields string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(fields)))) + fields
}

func pgParse(name, sql string) string { return pg('P', name+"\x00"+sql+"\x00\x00\x00") }

func pgExecute(name, value string) string {
	return pg('B', "\x00"+name+"\x00\x00\x00\x00\x01"+string(binary.BigEndian.AppendUint32(nil, uint32(len(value))))+value+"\x00\x00") +
		pg('D', "P\x00") + pg('E', "\x00\x00\x00\x00\x00")
}

func my(sequence byte, payload string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(payload))|uint32(sequence)<<24)) + payload
}

func h2(kind, flags byte, id uint32, payload string) string {
	header := append(binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind)), flags)
	return string(binary.BigEndian.AppendUint32(header, id)) + payload
}

// indexed encodes a header field that enters the dynamic table, with the name at a static index.
func indexed(name byte, value string) string {
	return string([]byte{0x40 | name, byte(len(value))}) + value
}

func record(kind byte, content string) string {
	return string(binary.BigEndian.AppendUint16([]byte{kind, 3, 3}, uint16(len(content)))) + content
}

var (
	pgStart   = "\x00\x00\x00\x12\x00\x03\x00\x00user\x00app\x00\x00"
	pgSSL     = "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	pgSync    = pg('S', "")
	pgReady   = pg('Z', "I")
	pgDone    = pg('2', "") + pg('C', "UPDATE 1\x00") + pgReady
	myHello   = my(0, "\x0a8.4.2\x00"+strings.Repeat("\x01", 40))
	myLogin   = my(1, "\x8d\xa2\x3b\x01"+strings.Repeat("\x00", 28)+"app\x00\x00")
	myDone    = my(1, "\x00\x00\x00\x02\x00\x00\x00")
	myExecute = my(0, "\x17\x07\x00\x00\x00\x00\x01\x00\x00\x00")
	myReady   = my(1, "\x00\x07\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00")
	tlsHello  = record(recordHandshake, "\x01\x00\x00\x00")
	grpcCall  = "\x83" + indexed(4, "/kv.Store/Put") + indexed(31, "application/grpc")
	httpOK    = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nDate: Sat, 01 Jan 2000 00:00:00 GMT\r\nContent-Length: 2\r\n\r\nok"
	dnsQuery  = "+\xa4\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x02db\binternal\x00\x00\x1c\x00\x01"
	dnsReply  = "+\xa4\x81\x00" + dnsQuery[4:]
	large     = strings.Repeat("x", 20_000)
	bulk      = pgExecute("", strings.Repeat(large, 3)) + pgSync
)

// A step is a write and its labels. The first byte of the write is ">" for the client and "<" for
// the server. If "$" follows, the rest is sent in a TLS record. So it is after "?", but by another
// library than crypto/tls: the plaintext is known only once the record has been received.
type step struct{ write, want string }

const kept = "(passed to Keep)"

func TestLabels(t *testing.T) {
	for name, steps := range map[string][]step{
		"HTTP targets": {
			{">GET http://app:hunter2@host/a/b?token=hunter2 HTTP/1.1\r\n\r\n", "~GET /a/b"},
			{">GET /c;session=hunter2#d HTTP/1.1\r\n\r\nOPTIONS * HTTP/1.1\r\n\r\n", "~GET /c, ~OPTIONS"},
			{">GET /" + large + " HTTP/1.1\r\n\r\n", "~GET /" + large[:maxLabel-5]},
		},
		"HTTP bodies that look like messages": {
			{">PUT /a HTTP/1.1\r\ncontent-length: 19\r\n\r\n", "~PUT /a"},
			{">GET /b HTTP/1.1\r\n\r\n", "~PUT /a…"},
			{"<HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n13\r\n", "<-~PUT /a"},
			{">GET /c HTTP/1.1\r\n\r\n", "~GET /c"},
			{"<HTTP/1.1 200 OK\r\n\r\n", "<-~PUT /a…"},
			{"<\r\n0\r\n\r\n" + httpOK, "<-~PUT /a…, <-~GET /c"},
		},
		"HTTP response from a file": {
			{">GET /a HTTP/1.1\r\n\r\n", "~GET /a"},
			{"<HTTP/1.1 200 OK\r\nContent-Length: 5000\r\n\r\n", "<-~GET /a"},
			{"<", "<-~GET /a…"},
			{"<", "<-~GET /a…"},
			{">GET /b HTTP/1.1\r\n\r\n", "~GET /b"},
			{"<" + httpOK, "<-~GET /b"},
		},
		"HTTP from the middle of a body": {
			{">PUT /a HTTP/1.1\r\nContent-Length: 8\r\n\r\n", kept},
			{">hunter2\n", "up to 8 bytes"},
			{"<" + httpOK, "!HTTP response"},
			{">GET /b HTTP/1.1\r\n\r\n", "~GET /b"},
			{"<" + httpOK, "<-~GET /b"},
		},
		"WebSocket": {
			{">GET /ws HTTP/1.1\r\nUpgrade: websocket\r\n\r\n", "~GET /ws"},
			{"<HTTP/1.1 101 Switching Protocols\r\n\r\n", "<-~GET /ws"},
			{"<\x81\x05hello", "!up to 8 bytes"},
		},
		"HTTP/2 streams": {
			{">" + http2Preface + h2(frameSettings, 0, 0, ""), ""},
			{">" + h2(frameHeaders, 4, 1, "\x83"+indexed(4, "/a?k=hunter2")) + h2(frameHeaders, 1, 3, "\x82") +
				h2(frameContinuation, 4, 3, indexed(4, "/b")), "~POST /a, ~GET /b"},
			{">" + h2(frameData, 1, 1, large)[:100], "~POST /a…"},
			{"<" + h2(frameHeaders, 4, 3, "\x88"), "<-~GET /b"},
			{">" + h2(frameData, 1, 1, large)[100:], "~POST /a…"},
			{"<" + h2(frameHeaders, 5, 1, "\x88") + h2(frameData, 1, 3, "b"), "<-~POST /a, <-~GET /b…"},
		},
		"gRPC with a kept table": {
			{">" + http2Preface + h2(frameHeaders, 4, 1, grpcCall), kept},
			{"<" + h2(frameHeaders, 5, 1, "\x88"), kept},
			{">" + h2(frameHeaders, 4, 3, "\x83\xbf\xbe") + h2(frameData, 1, 3, "x"), "/kv.Store/Put"},
			{">" + h2(frameReset, 0, 3, "\x00\x00\x00\x08"), ""},
			{"<" + h2(frameHeaders, 4, 3, "\x88"), "<-/kv.Store/Put"},
		},
		"gRPC in TLS that began earlier": {
			{">" + tlsHello, kept},
			{">$" + http2Preface + h2(frameHeaders, 4, 1, grpcCall), kept},
			{">$" + h2(frameHeaders, 4, 3, "\x83\xbf\xbe"), "HTTP/2 request"},
			{">$" + h2(frameHeaders, 4, 5, "\x83"+indexed(4, "/kv.Store/Get")+"\xbf"), "/kv.Store/Get"},
			{">$" + h2(frameHeaders, 4, 7, "\x83\xbe\xbf"), "/kv.Store/Get"},
			{">$" + h2(frameHeaders, 4, 9, "\x83\xc0\xbf"), "HTTP/2 request"},
			{"<$" + h2(frameHeaders, 4, 7, "\x88") + h2(frameData, 0, 7, large)[:4000], "<-/kv.Store/Get"},
		},
		"Redis with separate replies": {
			{">" + resp("set", "k", large)[:100], "SET"},
			{">" + resp("set", "k", large)[100:] + resp("lrange", "k", "0", "9"), "SET…, LRANGE"},
			{">" + resp("get", "k"), "GET"},
			{"<+OK\r\n", "<-SET"},
			{"<" + resp("message", "a", large)[:50], "<-LRANGE"},
			{"<" + resp("message", "a", large)[50:] + "$-1\r\n", "<-LRANGE…, <-GET"},
		},
		"Redis with many commands": {
			{">" + resp("a") + resp("b") + resp("a") + resp("c") + resp("d") + resp("e") + resp("f") + resp("g") + resp("h") + resp("i"),
				"A, B, C, D, E, F, G, H"},
		},
		"PostgreSQL with a kept statement": {
			{">" + pgStart, kept}, {"<" + pgReady, kept},
			{">" + pgParse("s", "update stock set n = $1") + pgSync, kept}, {"<" + pg('1', "") + pgReady, kept},
			{">" + pgExecute("s", large) + pgSync, "UPDATE stock"},
			{">" + pgParse("", "select 1") + pgExecute("", "") + pgSync, "SELECT"},
			{"<" + pgDone, "<-UPDATE stock"},
			{"<" + pgDone, "<-SELECT"},
		},
		"PostgreSQL with a write that is only partly available": {
			{">" + pgStart, kept},
			{">" + pgParse("s", "update stock set n = $1") + pgSync, kept},
			{">" + pgExecute("s", strings.Repeat(large, 5)) + pgSync, kept}, {"<" + pgDone, kept},
			{">" + pgExecute("s", strings.Repeat(large, 5)) + pgSync, "UPDATE stock"},
			{"<" + pgDone, "<-UPDATE stock"},
			{">" + pg('Q', "commit\x00"), "COMMIT"}, {"<" + pgReady, "<-COMMIT"},
		},
		"PostgreSQL after an overflow": {
			{">" + pgStart, kept},
			{">" + pgParse("", "update stock set n = $1") + pgSync, kept},
			{">" + bulk, kept}, {">" + bulk, kept}, {">" + bulk, kept}, {">" + bulk, kept}, {">" + bulk, kept},
			{">" + pgParse("", "delete from jobs") + pgSync, kept},
			{">" + pgExecute("", "") + pgSync, unknownStatement},
			{"<" + pgDone, "<-" + unknownStatement},
			{">" + pg('Q', "commit\x00"), "COMMIT"},
		},
		"PostgreSQL in TLS": {
			{">" + pgSSL, "SSLRequest"}, {"<S", "<-SSLRequest"},
			{">" + tlsHello, tlsHandshake},
			{"<" + record(recordHandshake, "\x02") + record(recordData, large[:99]), "<-" + tlsHandshake},
			{">$" + pgStart, "startup"}, {"<" + record(recordData, large[:99]), "<-startup"},
			{">$" + pg('Q', "commit\x00"), "COMMIT"},
			{"<" + record(recordData, large[:99]), "<-COMMIT"},
			{"<" + record(recordData, large[:99]), "<-COMMIT…"},
		},
		"PostgreSQL in TLS that began earlier": {
			{">" + pgSSL, kept}, {"<S", kept}, {">" + tlsHello, kept}, {">$" + pgStart, kept},
			{">$" + pgExecute("s", "") + pgSync, unknownStatement},
			{"<$" + pgDone, "<-" + unknownStatement},
		},
		"MySQL with a kept statement": {
			{"<" + myHello, kept}, {">" + myLogin, kept}, {"<" + myDone, kept},
			{">" + my(0, "\x16DELETE FROM jobs"), kept}, {"<" + myReady, kept},
			{">" + myExecute, "DELETE FROM jobs"}, {"<" + myDone, "<-DELETE FROM jobs"},
		},
		"MySQL in TLS": {
			{"<" + myHello, "!handshake"},
			{">" + my(1, "\x85\xaa\xbf\x19"+strings.Repeat("\x00", 28)), "SSLRequest"},
			{">" + tlsHello, tlsHandshake},
			{">$" + my(2, myLogin[dbwire.MySQLHeader:]), "login"}, {"<" + record(recordData, large[:99]), "<-login"},
			{">$" + my(0, "\x16DELETE FROM jobs"), "PREPARE DELETE FROM jobs"},
			{"<?" + myReady, "<-PREPARE DELETE FROM jobs"},
			{">$" + myExecute, "DELETE FROM jobs"},
		},
		"MySQL with a long local file": {
			{">" + my(0, "\x03SELECT 1"), "SELECT"},
			{">" + my(0, "\x03LOAD DATA LOCAL INFILE 'a' INTO TABLE t"), "LOAD"},
			{">" + my(255, "a") + my(0, "\x03hunter") + my(1, ""), "LOAD…"},
		},
		"DNS": {
			{">\x00\x1d" + dnsQuery + "\x00\x1d" + strings.Replace(dnsQuery, "\x1c", "\x01", 1), "DNS AAAA, DNS A"},
			{"<\x00\x1d" + dnsReply, "<-DNS AAAA"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			n, more := Namer{Plaintexts: new(Plaintexts)}, true
			for i, s := range steps {
				p := &payload{data: []byte(s.write[1:])}
				n.Plaintexts.count = i
				if strings.HasPrefix(s.write[1:], "$") || strings.HasPrefix(s.write[1:], "?") {
					id, content := recordID{byte(i), 1}, s.write[2:]
					p.data = []byte(record(recordData, string(id[:])))
					n.Plaintexts.records[i], n.Plaintexts.ids[i] = plaintext{recordData, []byte(content), false}, id
					if s.write[1] == '$' {
						n.Plaintexts.count++
					}
				}
				fromClient, size := s.write[0] == '>', max(len(p.data), 1) // an empty write stands for sendfile
				if s.want == kept {
					more = more && n.Keep(fromClient, size, p)
				} else if got := show(n.Name(fromClient, size, p)...); got != s.want {
					t.Errorf("write %d is labeled %q, want %q", i, got, s.want)
				}
			}
		})
	}
}

func TestKeepNeedsOnlyProtocolsWithState(t *testing.T) {
	for first, want := range map[string]bool{
		"GET / HTTP/1.1\r\n\r\n": false, resp("PING"): false, tlsHello: false, "hello\n": false,
		http2Preface: true, pgStart: true,
	} {
		if got := new(Namer).Keep(true, len(first), &payload{data: []byte(first)}); got != want {
			t.Errorf("Keep(%q) = %v, want %v", first, got, want)
		}
	}
}

func TestStatementNames(t *testing.T) {
	for sql, want := range map[string]string{
		"-- name: Add :exec\n/* from x */ insert into public.\"orders\"(a) values ($1)": "INSERT INTO orders",
		"# a\nINSERT IGNORE `shop`.`orders_2024_01` SET a = 1":                          "INSERT INTO orders_*",
		"update only stock set n = 0":                                                   "UPDATE stock",
		"select extract(day from a), 'it''s from x', a is distinct from b from stock":   "SELECT FROM stock",
		"with a as (select 1 from b), c(d) as (select 2) delete from jobs using a":      "DELETE FROM jobs",
		"(select a from b) union (select 1)":                                            "SELECT FROM b",
		"select a #>> '{b}' from docs":                                                  "SELECT FROM docs",
		"select * from (select 1) a":                                                    "SELECT",
		"select 1; select 2 from b":                                                     "SELECT",
		`select 'a\' from hunter'`:                                                      "SELECT",
		"select $a$ from hunter $a$":                                                    "SELECT",
		"select a # don't\n, ' from hunter '":                                           "SELECT",
		"/* a /* b */ hunter */ select 1":                                               "query",
		"/*!40101 SET NAMES utf8 */":                                                    "query",
		"create temp table if not exists t (a int)":                                     "CREATE TABLE t",
		"alter user app password 'hunter2'":                                             "ALTER",
		"commit transaction":                                                            "COMMIT",
		"commit prepared 'a'":                                                           "COMMIT PREPARED",
		"rollback to savepoint a":                                                       "ROLLBACK TO",
		";":                                                                             "empty query",
	} {
		if got := string(appendStatement(nil, []byte(sql))); got != want {
			t.Errorf("%q is named %q, want %q", sql, got, want)
		}
	}
}

func TestDatagramLabels(t *testing.T) {
	for data, want := range map[string]string{
		dnsQuery: "DNS AAAA", dnsReply: "<-DNS AAAA",
		"":                                   "up to 8 bytes",
		"ping":                               "~ping",
		"PUB orders 3\r\n\x00\x01\x02":       "~PUB",
		"requests.count:1|c":                 "~requests",
		`{"type": "append", "term": 2}`:      "~type append",
		`{"id":17}`:                          "~id",
		`{"note":"two words"}`:               "~note",
		`{"apiToken":"hunter"}`:              "~apiToken",
		"\x01" + strings.Repeat("a", 31):     "up to 32 bytes",
		"\x01" + strings.Repeat("a", 32):     "up to 64 bytes",
		"\x01" + strings.Repeat("a", 8192):   "over 8192 bytes",
		strings.Repeat("hunter2", maxWord/2): "up to 128 bytes",
	} {
		if got := show(*new(DatagramNamer).Name(len(data), &payload{data: []byte(data)}, nil)); got != want {
			t.Errorf("%q is labeled %q, want %q", data, got, want)
		}
	}
}

// A label does not depend on the datagrams that were named before.
func TestRememberedDatagrams(t *testing.T) {
	describeAs := func(s string) func([]byte) string { return func([]byte) string { return s } }
	describers := []func([]byte) string{nil, describeAs("vote"), describeAs("append")}
	datagrams := []string{"", "ping", "pong", "ping 1", dnsQuery, dnsReply, "\x01", "long " + strings.Repeat("a", maxRemembered)}
	var n DatagramNamer
	p, random := new(payload), rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		p.data = append(p.data[:0], datagrams[random.IntN(len(datagrams))]...)
		size, describe := len(p.data)+100*random.IntN(2), describers[random.IntN(len(describers))]
		if got, want := *n.Name(size, p, describe), nameDatagram(size, p.data, describe); got != want {
			t.Fatalf("%d bytes that start with %.10q are labeled %v, want %v", size, p.data, got, want)
		}
	}
}

func TestDatagramIsDescribedOnce(t *testing.T) {
	calls := 0
	describe := func([]byte) string { calls++; return "vote" }
	var n DatagramNamer
	for _, data := range []string{"1", "2", "1", "2"} {
		n.Name(len(data), &payload{data: []byte(data)}, describe)
	}
	if calls != 2 {
		t.Errorf("Describe was called %d times for 2 datagrams", calls)
	}
}

func TestDescribedLabels(t *testing.T) {
	for description, want := range map[string]string{
		"append entries 4": "~append entries", "append 4 entries": "~append", "vote term=2": "~vote",
		"vote term: 2": "~vote", "ping, again": "~ping", "[raft/vote] granted": "~raft/vote", "": "PING",
	} {
		p := &payload{data: []byte(resp("PING"))}
		describe := func(b []byte) string {
			if string(b) != resp("PING") {
				t.Errorf("Describe got %q", b)
			}
			return description
		}
		n := Namer{Describe: describe}
		if got := show(n.Name(true, len(p.data), p)...); got != want {
			t.Errorf("%q becomes %q, want %q", description, got, want)
		}
		if got := show(*new(DatagramNamer).Name(len(p.data), p, describe)); got != want && description != "" {
			t.Errorf("%q becomes %q for a datagram, want %q", description, got, want)
		}
	}
}

func TestDescribeGetsNoEmptyPayload(t *testing.T) {
	describe := func([]byte) string {
		t.Error("Describe was called")
		return ""
	}
	new(DatagramNamer).Name(0, new(payload), describe)
	(&Namer{Describe: describe}).Name(true, 100, new(payload)) // as for sendfile
}

func TestRandomBytesHaveSizeClasses(t *testing.T) {
	const writes = 100_000
	r, n, others := rand.NewChaCha8([32]byte{}), new(Namer), 0
	for i := range writes {
		p := &payload{data: make([]byte, 1+i%100)}
		if _, err := r.Read(p.data); err != nil {
			t.Fatal(err)
		}
		if labels := n.Name(i%2 == 0, len(p.data), p); len(labels) != 1 || !slices.Contains(sizeClasses[:], labels[0].Text) {
			others++
		}
	}
	// A few bytes may spell a word.
	if others > writes/10_000 {
		t.Errorf("%d of %d random writes have another label", others, writes)
	}
}

// exchanges has, for each protocol, the writes that set up a connection and then a typical request
// and its response.
var exchanges = map[string][]string{
	"HTTP1": {">PUT /keys/k17 HTTP/1.1\r\nHost: kv\r\nUser-Agent: Go-http-client/1.1\r\nContent-Length: 2\r\nAccept-Encoding: gzip\r\n\r\nhi", "<" + httpOK},
	"gRPC": {
		">" + http2Preface + h2(frameHeaders, 4, 1, grpcCall), "<" + h2(frameHeaders, 5, 1, "\x88"),
		">" + h2(frameHeaders, 4, 3, "\x83\x86\xbf\xbe") + h2(frameData, 1, 3, large[:40]),
		"<" + h2(frameHeaders, 4, 3, "\x88") + h2(frameData, 0, 3, large[:40]) + h2(frameHeaders, 5, 3, "\xbe"),
	},
	"Redis": {">" + resp("set", "key", "value"), "<+OK\r\n"},
	"PostgreSQL": {
		">" + pgParse(large[:58], "update stock set n = $1") + pgSync, "<" + pgReady,
		">" + pgExecute(large[:58], "17") + pgSync, "<" + pgDone,
	},
	"MySQL":  {">" + my(0, "\x03SELECT id, name, price FROM stock WHERE id = 17"), "<" + myDone},
	"text":   {">put key value\n", "<done\n"},
	"binary": {">\x01\x02" + large[:200], "<\x01\x02" + large[:20]},
}

// repeater sets up a connection, and returns a function that labels one request and its response.
func repeater(writes []string) func() {
	var n Namer
	var payloads []*payload
	for _, w := range writes {
		p := &payload{data: []byte(w[1:])}
		n.Name(w[0] == '>', len(p.data), p)
		payloads = append(payloads, p)
	}
	request, response := payloads[len(writes)-2], payloads[len(writes)-1]
	return func() {
		n.Name(true, len(request.data), request)
		n.Name(false, len(response.data), response)
	}
}

func TestNameDoesNotAllocate(t *testing.T) {
	for name, writes := range exchanges {
		if n := testing.AllocsPerRun(10, repeater(writes)); n > 0 {
			t.Errorf("%s: %v allocations for a request and its response", name, n)
		}
	}
}

func BenchmarkName(b *testing.B) {
	for name, writes := range exchanges {
		b.Run(name, func(b *testing.B) {
			for exchange := repeater(writes); b.Loop(); {
				exchange()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(2*b.N), "ns/write")
		})
	}
}
