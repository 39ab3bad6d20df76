// Gosample exercises the Go runtime as an installed program: threads, signals, netpoll and faults.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
)

func main() {
	resp, err := http.Get(os.Args[1])
	if err != nil {
		panic(err)
	}
	body, _ := io.ReadAll(resp.Body)
	defer func() { fmt.Printf("%s, %v\n", body, recover()) }()
	var missing *int
	*missing = 1
}
