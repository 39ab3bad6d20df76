package simfs

import (
	"bytes"
	"testing"

	"github.com/dstkit/dst/sched"
)

func TestExportLeavesOutUnwrittenTail(t *testing.T) {
	const size, written = 9 << 20, 5 << 20
	from, to := New(sched.New(1), "a"), New(sched.New(1), "b")
	if err := from.MkdirAll("/data"); err != nil {
		t.Fatal(err)
	}
	n := must(t, from, "/data/log")
	ok(t, n.Allocate(0, 0, size))
	_, errno := n.WriteAt([]byte("x"), written)
	ok(t, errno)
	files, err := from.Export("/data")
	if err != nil {
		t.Fatal(err)
	}
	if got := len(files[1].Data); got != written+PageSize {
		t.Errorf("exported %d bytes, want %d", got, written+PageSize)
	}
	if err := to.Import("/data", files); err != nil {
		t.Fatal(err)
	}
	want := make([]byte, size)
	want[written] = 'x'
	if got, err := to.ReadFile("/data/log"); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the imported file differs: %d bytes, %v", len(got), err)
	}
}
