package protocol

import (
	"bytes"
	"math/rand/v2"
	"strconv"
	"testing"

	"golang.org/x/net/http2/hpack"
)

func TestHuffman(t *testing.T) {
	for c := range 256 {
		want := string([]byte{byte(c), 'a', byte(c)})
		if got, ok := decodeHuffman(hpack.AppendHuffmanString(nil, want)); !ok || got != want {
			t.Errorf("decoded %q, %v; want %q", got, ok, want)
		}
	}
}

func TestHPACKFollowsEncoder(t *testing.T) {
	var block bytes.Buffer
	var d hpackDecoder
	r, e := rand.New(rand.NewPCG(1, 0)), hpack.NewEncoder(&block)
	names := []string{":path", ":status", "content-type", "content-encoding", "grpc-status"}
	for i := range 50_000 { // enough to evict from the decoder's table
		if r.IntN(200) == 0 {
			e.SetMaxDynamicTableSize(r.Uint32N(4096))
		}
		f := hpack.HeaderField{Name: names[r.IntN(len(names))], Value: strconv.Itoa(200 + r.IntN(301)), Sensitive: r.IntN(10) == 0}
		if err := e.WriteField(f); err != nil {
			t.Fatal(err)
		}
		if h, ok := d.decode(block.Next(block.Len())); !ok || h[f.Name] != f.Value {
			t.Fatalf("block %d is %q, %v; want %v", i, h, ok, f)
		}
	}
}
