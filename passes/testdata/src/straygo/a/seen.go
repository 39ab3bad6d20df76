package a

import (
	"fmt"
	"net/http"
	"other/straygo/lib"
	"time"
)

type cache struct{ items map[string]int }

func init() {
	go flush() // want `nobody can wait`
}

func init() {
	start() // start is told
}

var started = start()

var immediate = func() int {
	go flush() // want `nobody can wait`
	return 1
}()

var far = farStart()

func farStart() int { lib.Start(); return 1 }

func start() bool {
	go flush() // want `nobody can wait for this goroutine or stop it`
	return true
}

func flush() {
	for {
		time.Sleep(time.Second)
	}
}

func plain() {
	go flush() // want `nobody can wait`
}

func literal() {
	go func() { // want `nobody can wait`
		fmt.Println("later")
	}()
}

func loop(c *cache) {
	go func() { // want `nobody can wait`
		for {
			time.Sleep(time.Second)
			clear(c.items)
		}
	}()
}

func (c *cache) refresh() { c.items["x"]++ }

func (c *cache) start() {
	go c.refresh() // want `nobody can wait`
}

func argument(n int) {
	go func(n int) { // want `nobody can wait`
		fmt.Println(n)
	}(n)
}

func serve(mux *http.ServeMux) {
	go http.ListenAndServe(":80", mux) // want `nobody can wait`
}

func inLoop(names []string) {
	for _, n := range names {
		go fmt.Println(n) // want `nobody can wait`
	}
}

func nested() {
	f := func() {
		go flush() // want `nobody can wait`
	}
	f()
}

func generic[T any](v T) {
	go func() { // want `nobody can wait`
		fmt.Println(v)
	}()
}

func conditional(b bool) {
	if b {
		go flush() // want `nobody can wait`
	}
}

func named() {
	go work(1) // want `nobody can wait`
}

func work(n int) { deeper(n) }

func deeper(n int) { fmt.Println(n) }

func timer() {
	time.AfterFunc(1, func() {
		go flush() // want `nobody can wait`
	})
}

func pointer(n *int) {
	go func() { *n = 1 }() // want `nobody can wait`
}

func inDefer() {
	defer func() {
		go flush() // want `nobody can wait`
	}()
}

var later = func() {
	go flush() // want `nobody can wait`
}

func inSelect(ch chan int) {
	select {
	case <-ch:
		go flush() // want `nobody can wait`
	default:
	}
}

func inSwitch(n int) {
	switch n {
	case 1:
		go named() // want `nobody can wait`
	}
}
