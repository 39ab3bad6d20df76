package link

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// ordinaryForward takes the place of [forward] in an ordinary executable.
const ordinaryForward = `package inhost

import "` + gocmd.Module + `/internal/inhost/relay"

type Spec = relay.Spec

func ReportSpec(s Spec) { relay.ReportSpec(s) }

func init() { relay.Start() }
`

// exitFile is added to package testing, which may import the runtime's internal packages.
const exitFile = `package testing

import (
	"internal/runtime/exithook"
	_ "unsafe"
)

//go:linkname dstAtExit
func dstAtExit(f func()) { exithook.Add(exithook.Hook{F: f, RunOnFailure: true}) }
`

// switchFile is added to package relay, and lets the simulator switch threads at calls of C.
//
// The wrapper that cgo generates for a C function with a result calls _cgo_topofstack before and after
// it. The linker redirects those calls to a function that reads the CPU's counter, which the simulator
// traps. Traps are slow, so the gap between them grows by one with every 1,024 calls of that function.
// The variables need no lock, because only one thread runs at a time.
const switchFile = `package relay

/*
#cgo LDFLAGS: -Wl,--wrap=_cgo_topofstack

long dst_calls = -1; // negative while switching is off

char *__real__cgo_topofstack(void);
char *__wrap__cgo_topofstack(void);

__attribute__((used)) char *__wrap__cgo_topofstack(void) {
	if (dst_calls >= 0) {
		long n = dst_calls++;
		if (n % (n/1024 + 1) == 0) __asm__ volatile("rdtsc" ::: "rax", "rdx", "memory");
	}
	return __real__cgo_topofstack();
}
*/
import "C"

func init() { restartSwitching = func() { C.dst_calls = 0 } }
`

// Ordinary returns the overlay with which the unpatched toolchain in goroot builds the tests in some
// files, so that they report to the simulator. Of the standard library it changes only package
// testing, so most compiled packages are those of go test. The other arguments are as for [New].
func (o *Overlay) Ordinary(dir, goroot, toolkit string, tests []string) (*gocmd.Overlay, error) {
	ordinary, testing := o.Clone(dir), filepath.Join(goroot, "src", "testing")
	errs := []error{
		ordinary.Add(filepath.Join(toolkit, "inhost", "inhost.go"), ordinaryForward),
		ordinary.Add(filepath.Join(testing, "dst_main.go"), testingFile),
		ordinary.Add(filepath.Join(testing, "dst_exit.go"), exitFile),
		ordinary.Add(filepath.Join(toolkit, "internal", "inhost", "relay", "dst_switch.go"), switchFile),
	}
	for _, name := range []Optional{Servers, Docker} { // these run in the simulator
		errs = append(errs, ordinary.Add(filepath.Join(toolkit, "inhost", string(name), "forward.go"), "package "+string(name)+"\n"))
	}
	for _, patch := range TestingPatches {
		file := filepath.Join(goroot, "src", patch.File)
		source, readErr := os.ReadFile(file)
		text, err := patch.Apply(string(source))
		errs = append(errs, readErr, err, ordinary.Add(file, text))
	}
	for _, file := range tests {
		source, err := o.ReadFile(file)
		errs = append(errs, err, ordinary.Add(file, strings.TrimPrefix(string(source), asOwn(file))))
	}
	return ordinary, errors.Join(errs...)
}
