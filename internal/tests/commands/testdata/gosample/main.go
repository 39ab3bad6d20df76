// Gosample exercises the Go runtime as an installed program. Its first argument selects a test.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/tests/commands/testdata/gosample/cpu"
)

// nap blocks its thread, in C if there is cgo.
var nap = func() { os.ReadFile("/proc/uptime") }

func main() {
	switch os.Args[1] {
	case "get":
		get(os.Args[2])
	case "machine":
		fmt.Printf("cores=%d procs=%d avx=%d\n", runtime.NumCPU(), runtime.GOMAXPROCS(0), cpu.Features()>>28&1)
	case "child":
		out, err := exec.Command(os.Args[0], "machine").Output()
		fmt.Printf("%v %s", err, out)
	case "busy":
		busy()
	case "spin":
		for {
		}
	}
}

// get needs threads, signals, netpoll and faults.
func get(url string) {
	resp, err := http.Get(url)
	if err != nil {
		panic(err)
	}
	body, _ := io.ReadAll(resp.Body)
	defer func() { fmt.Printf("%s, %v\n", body, recover()) }()
	var missing *int
	*missing = 1
}

var garbage atomic.Pointer[[]*[64]byte]

// busy makes the runtime wait for its own threads: in the collector, for locked threads, and for
// calls from which sysmon takes the processor. Meanwhile, a goroutine polls.
func busy() {
	var workers sync.WaitGroup
	for i := range 6 {
		workers.Go(func() {
			if i%2 == 0 {
				runtime.LockOSThread()
			}
			for round := range 20 {
				list := make([]*[64]byte, 2000)
				for j := range list {
					list[j] = new([64]byte)
				}
				garbage.Store(&list)
				if nap(); round%10 == i {
					runtime.GC()
					runtime.Stack(make([]byte, 1<<16), true)
				}
				time.Sleep(time.Millisecond)
			}
		})
	}
	var done atomic.Bool
	go func() {
		workers.Wait()
		done.Store(true)
	}()
	for !done.Load() {
		runtime.Gosched()
	}
	fmt.Println("done")
}
