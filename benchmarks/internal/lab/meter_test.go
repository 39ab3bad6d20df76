package lab

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"
)

func TestMeterExcludesBuilds(t *testing.T) {
	stat := func(name string, parent, own, reaped int) *fstest.MapFile {
		return &fstest.MapFile{Data: fmt.Appendf(nil, "0 (%s) S %d 0 0 0 0 0 0 0 0 0 %d 0 0 %d 20", name, parent, own, reaped)}
	}
	var m meter
	for _, proc := range []fstest.MapFS{
		{"3/stat": stat("dst", 2, 1, 0), "4/stat": stat("go", 3, 900, 0)},
		{"3/stat": stat("dst", 2, 1, 1000)},
		{"3/stat": stat("dst", 2, 1, 1000), "5/stat": stat("a) b.test", 3, 50, 0)},
		{"3/stat": stat("dst", 2, 1, 1000)}, // the test exits during the sample
		{"3/stat": stat("dst", 2, 1, 1100)},
	} {
		m.add(sampleOf(processes(proc)))
	}
	if m.used != time.Second {
		t.Errorf("used %v, want 1s", m.used)
	}
}
