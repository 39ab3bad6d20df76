package protocol

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestPrintable(t *testing.T) {
	for in, want := range map[string]string{
		"put k4=1-6\n":                    "put k4=1-6",
		"grüße":                           "grüße",
		"\x00\x07\x02k4\x031-6\xff":       "k4 1-6",
		"\x00\x00\x00\x00\x00\x00\x01x":   "", // a number
		"\x08A\x10B\x18C":                 "", // protocol buffer integers
		"\x08\x01x\x02":                   "", // and a tag
		"\x0a\x06orders\x20\x01":          "orders",
		"\x82\xa4Node\xa2n1\xa5SeqNo\x07": "Node n1 SeqNo",
		"v=" + strings.Repeat("x", 1000):  "v=xxx…",
		"n=1000000000000":                 "n=1000000000000",
		"AUTH hunter2\r\n":                "AUTH [redacted]",
		"\x0a\x08password\x12\x07hunter2": "password [redacted]",
		`{"Password": "hunter2"}`:         `{"Password": [redacted]`,
		"redis://app:hunter2@db/0":        "redis://app:[redacted]@db/0",
	} {
		if got := Printable([]byte(in)); got != want {
			t.Errorf("Printable(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestEachLabelIsRedacted(t *testing.T) {
	for _, label := range []string{
		"PASSWD=", "pass: ", "Secret=", "ſecret=", "Authorization: ", "Cookie: ", "access_token=", "API-Key: ", "IDENTIFIED BY '", "auth ",
	} {
		if got := Printable([]byte("use " + label + "hunter2")); !strings.HasSuffix(got, hidden) {
			t.Errorf("after %q, got %q", label, got)
		}
	}
}

func TestPrintableIgnoresRandomBytes(t *testing.T) {
	const tries = 2000
	r := rand.New(rand.NewPCG(1, 0))
	for _, size := range []int{8, 16, 32, 100, 1400} {
		var junk []string
		for range tries {
			b := make([]byte, size)
			for i := range b {
				b[i] = byte(r.Uint32())
			}
			if s := Printable(b); s != "" {
				junk = append(junk, s)
			}
		}
		if len(junk) > tries/200 {
			t.Errorf("%d of %d random payloads of %d bytes have text: %q", len(junk), tries, size, junk)
		}
	}
}
