//go:build dst

// Package protocols tests the names of messages between real clients and servers.
package protocols

import (
	"fmt"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/simnet"
	"github.com/google/go-cmp/cmp"
)

// A recording is the traffic of one run.
type recording struct {
	messages  []protocol.Message
	datagrams []string
	dropped   map[uint64]bool // by packet number
}

// record runs body without and with a tap, and checks that both runs are the same.
func record(t *testing.T, body func(w *dst.World)) recording {
	t.Helper()
	var without, with uint64
	dst.Run(t, func(w *dst.World) {
		body(w)
		without = w.Fingerprint()
	}, dst.Seeds(1))

	var r recording
	var tap *protocol.Tap
	dst.Run(t, func(w *dst.World) {
		r, tap = recording{dropped: map[uint64]bool{}}, protocol.NewTap(w.Net(), (*world.World)(w).IsS3)
		w.Net().Observe = func(p simnet.PacketEvent) {
			tap.Packet(p)
			if p.Verb == simnet.Sent && p.Proto == "udp" {
				r.datagrams = append(r.datagrams, protocol.Datagram(p))
			} else if p.Verb == simnet.CutOff {
				r.dropped[p.Number] = true
			}
		}
		body(w)
		with = w.Fingerprint()
	}, dst.Seeds(1))
	if tap == nil {
		t.Skip("no seed ran in this process")
	}
	if with != without {
		t.Errorf("fingerprint with a tap is %#x, want %#x", with, without)
	}
	r.messages = tap.Messages()
	return r
}

// expect compares the messages, except those of TLS itself, with want.
func (r recording) expect(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, m := range r.messages {
		line := fmt.Sprintf("%s>%s %s %s", m.From, m.To, m.Protocol, m.Text)
		if m.Body != "" {
			line += " | " + m.Body
		}
		if m.Request >= 0 {
			line += " <- " + r.messages[m.Request].Text
		}
		if m.Arrived == 0 {
			line += " LOST"
		}
		if m.Protocol != protocol.TLS {
			got = append(got, line)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("messages (-want +got):\n%s", diff)
	}
}

// must fails the seed on an error.
func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
