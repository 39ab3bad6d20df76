package x86

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"
)

func code(t *testing.T, text string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestDecode(t *testing.T) {
	for _, text := range []string{
		"c3", "f3 0f 1e fa", "48 8b 05 00000000", "8b 44 24 08", "8b 04 25 00000000", "8b 84 24 00000000",
		"48 b8 0000000000000000", "66 b8 0000", "66 48 05 00000000", "66 c7 00 0000", "a1 0000000000000000", "67 a1 00000000",
		"f6 c0 01", "f6 d8", "f7 00 00000000", "f7 18", "c8 0000 00", "c2 0800", "66 66 48 e8 00000000", "0f 84 00000000",
		"66 0f 38 00 c1", "66 0f 3a 0f c1 08", "0f ba e0 01", "c5 f8 77", "c5 fd 70 c0 01", "c4 e2 7d 00 c1", "c4 e3 7d 38 c1 01",
		"62 f1 7c 48 10 44 24 01", "8f c0", "8f e8 78 c2 c1 01", "66 2e 0f 1f 84 00 00000000",
	} {
		b := code(t, text)
		if n, _ := decode(append(b, 0x90, 0x90)); n != len(b) {
			t.Errorf("%s: length %d, want %d", text, n, len(b))
		}
		if n, _ := decode(b[:len(b)-1]); n != 0 {
			t.Errorf("%s without its last byte: length %d, want 0", text, n)
		}
	}
}

func TestScan(t *testing.T) {
	for _, c := range []struct {
		name, code string
		functions  []Function
		sites      []int
		complete   bool
	}{
		{"instructions", "0f31 0f01f9 0fa2 c3", []Function{{0, 8}}, []int{0, 2, 5}, true},
		{"a busy wait", "f390 b8 f390 0000 c3", []Function{{0, 8}}, []int{0}, true},
		{"inside an immediate", "b8 0f31 0fa2 c3", []Function{{0, 6}}, nil, true},
		{"across two instructions", "83e00f 31c0 c3", []Function{{0, 6}}, nil, true},
		{"in a table", "c3 06 0f31", []Function{{0, 1}}, nil, true},
		{"in code without unwind information", "c3 90 0f31", []Function{{0, 1}}, nil, false},
		{"in a function with data", "0f31 c3 06", []Function{{0, 4}}, nil, false},
		{"with a prefix", "48 0f31", []Function{{0, 3}}, nil, false},
		{"no functions", "b8 0f31 0000", nil, nil, false},
	} {
		if sites, complete := Scan(code(t, c.code), c.functions); !slices.Equal(sites, c.sites) || complete != c.complete {
			t.Errorf("%s: got %v, %v, want %v, %v", c.name, sites, complete, c.sites, c.complete)
		}
	}
}
