package sim

import (
	"fmt"
	"hash/maphash"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strconv"
	"unsafe"
)

var workers = runtime.NumCPU() // the host's

func rawCall() int // amd64's, which the simulator traps

func armCall() int // want `makes system calls that the simulator does not see: armCall`

func run() error { return exec.Command("ls").Run() } // want `runs another program`

func iterate(m map[*int]int) { // the order and the text follow from the seed
	for p := range m {
		fmt.Printf("%p %v\n", p, p)
		fmt.Println(p)
	}
}

func number(p *int) {
	fmt.Println(uintptr(unsafe.Pointer(p))) // want `prints an address`
}

func hash(seed maphash.Seed, p *int) uint64 {
	return maphash.Comparable(seed, p) // want `hashes an address`
}

func finalize(p *int) { // finalizers run never, or at the same point of each run
	runtime.SetFinalizer(p, func(*int) { fmt.Println() })
}

func goid() int { // a host's goroutines have the same numbers in each run
	id, _ := strconv.Atoi(string(debug.Stack()[10:12]))
	return id
}
