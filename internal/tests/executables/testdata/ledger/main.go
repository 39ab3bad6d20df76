// Ledger counts connections in a file, which it writes from C. Its other modes end in various ways.
package main

// long append(const char *path, int sync);
// void fault(void);
import "C"

import (
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync"
	"time"
)

func main() {
	switch os.Args[1] {
	case "serve", "hoard":
		serve(1)
	case "careless":
		serve(0)
	case "threads":
		time.AfterFunc(45*time.Second, addThreads)
		serve(1)
	case "describe":
		describe()
	case "again":
		out, err := exec.Command(os.Args[0], "describe").Output()
		fmt.Printf("%s%v\n", out, err)
	case "panic":
		time.Sleep(time.Second)
		panic("the books do not balance")
	case "http":
		serveHTTP()
	case "unlock":
		new(sync.Mutex).Unlock()
	case "fault":
		C.fault()
	default:
		fmt.Fprintln(os.Stderr, "panic: recovered long ago\nstill running\nusage: ledger MODE")
		os.Exit(2)
	}
}

// addThreads makes the runtime start more threads, which it keeps when they are idle.
func addThreads() {
	for range 10 {
		go func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			time.Sleep(time.Second)
		}()
	}
}

func describe() {
	exe, _ := os.Executable()
	dir, _ := os.Getwd()
	info, _ := debug.ReadBuildInfo()
	_, file, _, _ := runtime.Caller(0)
	fmt.Println(os.Args[0], exe, dir, os.Getuid(), info.Main.Path, file, os.WriteFile(exe+".conf", nil, 0o600))
}

func serveHTTP() {
	var totals map[string]int
	http.HandleFunc("/add", func(http.ResponseWriter, *http.Request) { totals["sum"]++ })
	http.HandleFunc("/abort", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	http.HandleFunc("/trace", func(http.ResponseWriter, *http.Request) { log.Printf("no panic:\n%s", debug.Stack()) })
	log.Fatal(http.ListenAndServe(":80", nil))
}

// hoard keeps connections from the garbage collector, which would close them.
var hoard []net.Conn

func serve(sync C.int) {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		log.Fatal(err)
	}
	path := C.CString("ledger")
	for {
		c, err := l.Accept()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Fprintln(c, C.append(path, sync))
		if os.Args[1] == "hoard" {
			hoard = append(hoard, c)
		} else {
			c.Close()
		}
	}
}
