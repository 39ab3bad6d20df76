package event

import (
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func TestParseDump(t *testing.T) {
	const dump = `panic: see
	Error Trace:	/m/a_test.go:9
	            	/m/b_test.go:3

goroutine 7 [running]:
example.com/m.(*Queue[...]).Put(0xc0, {0x1?, 0x2})
	/my dir (copy)/a:1 b/queue.go:21 +0x2 fp=0x1 sp=0x2 pc=0x3
example.com/m.TestA.func1(...)
	example.com/m/a_test_own.go:8
...12 frames elided...
m.logged
	/m/log.go:4
created by example.com/m.(*Pool).Start in goroutine 1
	/m/pool.go:13 +0x5
`
	want := []DumpedCall{
		{Frame{"example.com/m.(*Queue[...]).Put", "/my dir (copy)/a:1 b/queue.go", 21}, false, strings.Index(dump, "example.com")},
		{Frame{"example.com/m.TestA.func1", "example.com/m/a_test.go", 8}, false, strings.Index(dump, "example.com/m.TestA")},
		{Frame{"m.logged", "/m/log.go", 4}, false, strings.Index(dump, "m.logged")},
		{Frame{"example.com/m.(*Pool).Start", "/m/pool.go", 13}, true, strings.Index(dump, "created by")},
	}
	if got := ParseDump(dump); !slices.Equal(got, want) {
		t.Errorf("got  %#v\nwant %#v", got, want)
	}
}

func TestParseDumpOfThisRuntime(t *testing.T) {
	dump, own := string(debug.Stack()), Callers()[0]
	if calls := ParseDump(dump); len(calls) < 3 || calls[1].Frame != own || !calls[len(calls)-1].Creator {
		t.Errorf("got %#v, want %#v second and a creator last, from\n%s", calls, own, dump)
	}
}
