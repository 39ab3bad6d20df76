package event

import (
	"bytes"
	"slices"
	"testing"
)

func TestCompare(t *testing.T) {
	run := func(events ...*Event) *Run {
		r := new(Run)
		r.Hosts, r.Events = []string{"a", "b"}, events
		return r
	}
	sent := &Event{Kind: Packet, At: 1, Host: "a", To: "b", Text: "put\xff", Size: 4, Fate: Delivered}
	lost := &Event{Kind: Packet, At: 1, Host: "a", To: "b", Text: "put\xff", Size: 4, Fate: Lost}
	read := &Event{Kind: File, At: 2, Host: "b", Op: Read, File: "/x"}

	var file bytes.Buffer
	if err := run(read, sent).WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	stored, err := ParseRuns(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	if d := Compare(run(sent, read), stored[0]); d != nil {
		t.Errorf("hosts that did the same differ: %v", d)
	}
	if d := Compare(run(lost), run(sent, read)); d == nil || *d != (Difference{lost, sent}) {
		t.Errorf("got %v, want the lost packet", d)
	}
	if d := Compare(run(sent, read), run(sent)); d == nil || *d != (Difference{read, nil}) {
		t.Errorf("got %v, want the extra read", d)
	}
	older := run(sent)
	older.older = true
	if d := Compare(run(sent, read), older); d != nil {
		t.Errorf("version 2 has no reads, but got %v", d)
	}
}

func TestInProgram(t *testing.T) {
	for function, want := range map[string]bool{
		"example.com/shop.(*Cart).Add":             true,
		"gopkg.in/yaml%2ev3.Marshal":               true,
		"main.run":                                 true,
		"github.com/dstkit/dstore.Open":            true,
		"github.com/dstkit/dst/examples/wal.Open":  true,
		"github.com/dstkit/dst.(*Host).Do":         false,
		"github.com/dstkit/dst/simfs.Open":         false,
		"golang.org/x/sys/unix.Fdatasync":          false,
		"net/http.(*Client).Do":                    false,
		"vendor/golang.org/x/net/http2/hpack.Read": false,
	} {
		if got := (Frame{Function: function, File: "x.go"}).InProgram(); got != want {
			t.Errorf("%s: got %v, want %v", function, got, want)
		}
	}
}

func TestInlinedClosureOfStandardLibrary(t *testing.T) {
	if goroot() == "" {
		t.Skip("built with -trimpath")
	}
	if (Frame{Function: "main.run.StripPrefix.func1", File: goroot() + "net/http/server.go"}).InProgram() {
		t.Error("a line of net/http counts as the program's")
	}
}

func TestMessageParts(t *testing.T) {
	if got, want := Words(`got "key-17" from 10.0.0.1.`), []string{"got", "key-17", "from", "10.0.0.1"}; !slices.Equal(got, want) {
		t.Errorf("got the words %q, want %q", got, want)
	}
}

// A file of an older version has the messages of MySQL as plain TCP.
func TestCompareUnnamedMySQL(t *testing.T) {
	run := func(proto, text string) *Run {
		return &Run{Hosts: []string{"a"}, Events: []*Event{{Kind: Message, Host: "a", Proto: proto, Text: text}}}
	}
	if d := Compare(run("mysql", "ping"), run("tcp", "")); d != nil {
		t.Errorf("got a difference at %v, want none", d.Here)
	}
	if Compare(run("mysql", "ping"), run("mysql", "quit")) == nil {
		t.Error("got no difference between two commands")
	}
}
