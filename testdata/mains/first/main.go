// First does what its first argument names.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"

	"github.com/dstkit/dst/probe"
	"github.com/dstkit/dst/testdata/mains/lib"
)

var config = flag.String("config", "first.yml", "")

// A record has the same name as one in the second program, and another layout.
type record struct{ a int8 }

func (r record) String() string { return fmt.Sprint("first ", r.a) }

func main() {
	flag.Parse()
	switch flag.Arg(0) {
	case "":
		fmt.Println(os.Args, *config)
	case "variables":
		fmt.Println(lib.ErrNamed, lib.Pattern, lib.Registered, lib.Computed())
	case "assembly":
		fmt.Println(lib.Defined)
	case "types":
		var s fmt.Stringer = slices.Clone([]record{{1}, {2}})[1]
		fmt.Println(s, reflect.TypeOf(s).PkgPath(), reflect.SliceOf(reflect.TypeOf(s)) == reflect.TypeFor[[]record]())
		errs := []error{syscall.Chdir("/missing"), syscall.ENOENT}
		fmt.Println(errs[0] == errs[1], reflect.TypeOf(os.Environ).Out(0) == reflect.TypeFor[[]string]())
	case "identity":
		pc, _, _, _ := runtime.Caller(0)
		info, _ := debug.ReadBuildInfo()
		fmt.Println(runtime.FuncForPC(pc).Name(), info.Path, testing.Testing())
	case "serve":
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		fmt.Println(<-signals)
	case "panic":
		panic("on request")
	default:
		probe.Reached("an unknown command")
		log.Fatal("unknown command")
	}
}
