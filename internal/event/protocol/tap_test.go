package protocol

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/simnet"
	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the expected messages in testdata")

const (
	clientStream = 1
	serverStream = 2
	password     = "hunter2" // in all captures
	separator    = "----\n"  // between the writes of a capture and its messages
)

// A chunk is one write of a capture.
type chunk struct {
	stream int64
	data   []byte
}

type capture struct {
	path, input, want string
	chunks            []chunk
}

// eachCapture runs test for each file in testdata, where > marks a write of the client and < one
// of the server.
func eachCapture(t *testing.T, test func(*testing.T, capture)) {
	paths, _ := filepath.Glob("testdata/*.txt")
	if len(paths) == 0 {
		t.Fatal("no captures")
	}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		c := capture{path: path}
		c.input, c.want, _ = strings.Cut(string(data), separator)
		for line := range strings.Lines(c.input) {
			if stream, ok := map[byte]int64{'>': clientStream, '<': serverStream}[line[0]]; ok {
				s, err := strconv.Unquote(strings.TrimSpace(line[1:]))
				if err != nil {
					t.Fatalf("%s: %v", path, err)
				}
				c.chunks = append(c.chunks, chunk{stream, []byte(s)})
			}
		}
		t.Run(filepath.Base(path), func(t *testing.T) { test(t, c) })
	}
}

// play passes a connection through a Tap, with step nanoseconds between writes.
func play(chunks []chunk, step int64) *Tap {
	tap := NewTap(new(simnet.Network), func(string) bool { return false })
	tap.observe(simnet.StreamEvent{Verb: simnet.StreamOpened, Host: "<", Stream: serverStream, Peer: clientStream})
	tap.observe(simnet.StreamEvent{Verb: simnet.StreamOpened, Host: ">", Stream: clientStream, Peer: serverStream})
	for i, c := range chunks {
		now, peer := int64(i+1)*step, clientStream+serverStream-c.stream
		tap.observe(simnet.StreamEvent{Verb: simnet.StreamWritten, Time: now, Stream: c.stream, Payload: c.data})
		tap.observe(simnet.StreamEvent{Verb: simnet.StreamReceived, Time: now, Stream: peer, Size: len(c.data)})
	}
	return tap
}

func format(messages []Message) string {
	var out strings.Builder
	for i, m := range messages {
		fmt.Fprintf(&out, "%d %s %s %s", i, m.From, m.Protocol, m.Text)
		if m.Body != "" {
			fmt.Fprintf(&out, " | %s", m.Body)
		}
		if m.Request >= 0 {
			fmt.Fprintf(&out, " <- %d", m.Request)
		}
		out.WriteByte('\n')
	}
	return out.String()
}

func TestCaptures(t *testing.T) {
	eachCapture(t, func(t *testing.T, c capture) {
		got := format(play(c.chunks, 1).Messages())
		if *update {
			if err := os.WriteFile(c.path, []byte(c.input+separator+got), 0o666); err != nil {
				t.Fatal(err)
			}
		} else if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("messages (-want +got):\n%s", diff)
		}
	})
}

func TestIsRequest(t *testing.T) {
	eachCapture(t, func(t *testing.T, c capture) {
		// A message that gets a response is already a request before the response exists.
		all := play(c.chunks, 1).Messages()
		for i, m := range all {
			if m.IsRequest && (m.From == "<" || m.Protocol == TCP || m.Text == "Terminate") {
				t.Errorf("message %d, %q, is a request", i, m.Text)
			}
			if m.Request >= 0 && !play(c.chunks[:m.Sent-1], 1).Messages()[m.Request].IsRequest {
				t.Errorf("message %d is not a request before message %d", m.Request, i)
			}
		}
	})
	garbled := []chunk{{clientStream, []byte("GET / HTTP/1.1\r\n\r\n")}, {serverStream, []byte("?")}}
	if play(garbled, 1).Messages()[0].IsRequest {
		t.Error("a request with an unreadable response looks unanswered")
	}
}

func TestTruncationRevealsNoPassword(t *testing.T) {
	eachCapture(t, func(t *testing.T, c capture) {
		for i, last := range c.chunks {
			for n := bytes.Index(last.data, []byte(password)); 0 < n && n <= len(last.data); n++ {
				chunks := append(c.chunks[:i:i], chunk{last.stream, last.data[:n]})
				if got := format(play(chunks, 1).Messages()); strings.Contains(got, password[:4]) {
					t.Fatalf("write %d cut at %d shows the password:\n%s", i, n, got)
				}
			}
		}
	})
}

// damage returns a copy of chunks with a few bytes changed, writes cut, split or repeated.
func damage(r *rand.Rand, chunks []chunk) []chunk {
	chunks = slices.Clone(chunks[:1+r.IntN(len(chunks))])
	for range 1 + r.IntN(4) {
		i := r.IntN(len(chunks))
		c := chunk{chunks[i].stream, slices.Clone(chunks[i].data)}
		chunks[i] = c
		switch at := r.IntN(len(c.data)); r.IntN(6) {
		case 0:
			chunks[i].data = c.data[:at+1]
		case 1:
			chunks = slices.Insert(chunks, r.IntN(len(chunks)+1), c)
		case 2:
			if at > 0 {
				chunks = slices.Replace(chunks, i, i+1, chunk{c.stream, c.data[:at]}, chunk{c.stream, c.data[at:]})
			}
		case 3:
			c.data[at] ^= 1 << r.IntN(8)
		default:
			c.data[at] = []byte{0, 0xff, '9', byte(r.Uint32())}[r.IntN(4)]
		}
	}
	return chunks
}

func TestDamagedStreams(t *testing.T) {
	eachCapture(t, func(t *testing.T, c capture) {
		for seed := range uint64(500) {
			r := rand.New(rand.NewPCG(seed, 0))
			chunks, left := damage(r, c.chunks), 0
			for _, c := range chunks {
				left += len(c.data)
			}
			messages := play(chunks, 1+r.Int64N(2*pause)).Messages()
			for i, m := range messages {
				left -= m.Size
				shown := m.Text + m.Body
				if m.Size <= 0 || left < 0 || m.Request >= i || m.Arrived != 0 && m.Arrived < m.Sent ||
					i > 0 && m.Sent < messages[i-1].Sent || len(shown) > 3*maxText || text.OneLine(shown) != shown {
					t.Fatalf("seed %d: invalid message %d: %+v", seed, i, m)
				}
			}
		}
	})
}

func TestHugeStream(t *testing.T) {
	body := slices.Repeat([]chunk{{clientStream, make([]byte, 1<<20)}}, 1000)
	header := chunk{clientStream, fmt.Appendf(nil, "PUT /a HTTP/1.1\r\nContent-Length: %d\r\n\r\n", len(body)<<20)}
	tap := play(slices.Concat([]chunk{header}, body, []chunk{{serverStream, []byte("HTTP/1.1 204 No Content\r\n\r\n")}, header}), 1)
	if kept := len(tap.endpoints[clientStream].data); kept > maxStreamBytes {
		t.Errorf("kept %d bytes, want at most %d", kept, maxStreamBytes)
	}
	if got, want := format(tap.Messages()), "0 > http PUT /a\n1 < http 204 No Content <- 0\n2 > tcp \n"; got != want {
		t.Errorf("messages are %q, want %q", got, want)
	}
}
