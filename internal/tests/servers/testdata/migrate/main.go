// Migrate sends the files that match its argument to the trusting server of $DSN. Without an
// argument, it never exits.
package main

import (
	"bytes"
	"encoding/binary"
	"io"
	"log"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	log.SetFlags(0)
	for log.Print("starting"); len(os.Args) < 2; {
		time.Sleep(time.Hour)
	}
	u := must(url.Parse(os.Getenv("DSN")))
	conn := must(net.Dial("tcp", u.Host))
	send := func(kind, body string) {
		must(conn.Write(append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body))), body...)))
	}
	send("", "\x00\x03\x00\x00user\x00"+u.User.Username()+"\x00database\x00"+u.Path[1:]+"\x00\x00")
	for _, name := range must(filepath.Glob(os.Args[1])) {
		send("Q", string(must(os.ReadFile(name)))+"\x00")
	}
	send("X", "")
	if response := must(io.ReadAll(conn)); bytes.Contains(response, []byte("SERROR")) {
		log.Fatalf("%q", response)
	}
}
