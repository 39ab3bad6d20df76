//go:build dst && linux

package portable

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

var workloads = []struct {
	name string
	body func(*dst.World)
}{
	{"maps", onHost(iterateMaps)},
	{"hashes", onHost(hashKeys)},
	{"floats", onHost(computeFloats)},
	{"assembly", onHost(processBulkData)},
	{"locks", onHost(contend)},
	{"syscalls", onHost(makeSystemCalls)},
	{"disk", useDisk},
	{"processes", runPrograms},
	{"udp", sendDatagrams},
	{"https", serveHTTPS},
	{"chaos", serveUnderChaos},
}

func init() {
	child.Tests["workloads"] = func(t *testing.T) {
		for _, workload := range workloads {
			t.Run(workload.name, func(t *testing.T) { dst.Run(t, workload.body) })
			t.Run(workload.name+"_stalls", func(t *testing.T) { dst.Run(t, workload.body, dst.MaxStall(50*time.Millisecond)) })
		}
	}
}

func TestChild(t *testing.T) { child.Main(t) }

// TestWithoutCPUFeatures compares runs with and without AES, FMA and vector instructions.
func TestWithoutCPUFeatures(t *testing.T) {
	if testing.Short() {
		t.Skip("runs all workloads again")
	}
	traces := t.TempDir() // so that a failure names the first step that differs
	fingerprints := func(godebug string) []string {
		r := child.RunEnv(t, "workloads", []string{"GODEBUG=" + godebug}, "-dst.v", "-dst.seeds=1", "-dst.trace="+traces)
		return regexp.MustCompile(`fingerprint=\w+`).FindAllString(r.Passes(t).Out, -1)
	}
	with, without := fingerprints(""), fingerprints("cpu.all=off")
	if len(with) != 2*len(workloads) || !slices.Equal(with, without) {
		t.Errorf("want %d equal fingerprints\nwith CPU features: %s\nwithout: %s", 2*len(workloads), with, without)
	}
}

func onHost(f func()) func(*dst.World) {
	return func(w *dst.World) { w.Host("a").Do(f) }
}

// observe makes the fingerprint depend on values, by sleeping for a time derived from them.
func observe[T any](values ...T) {
	time.Sleep(time.Duration(crc32.ChecksumIEEE(fmt.Append(nil, values)) >> 8))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
