// Kv is the service of dst's README: a set of keys on UDP, with an optional backup.
//
// It has three planted bugs. It sends a write to the backup only once, it hashes its keys in the
// order of a map, and it panics on an empty key.
package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"net"
	"strconv"
	"strings"
)

type store struct {
	keys   map[string]bool
	backup string
}

func main() {
	s := store{keys: map[string]bool{}}
	flag.StringVar(&s.backup, "backup", "", "send writes to this `address` too")
	flag.Parse()
	conn, err := net.ListenPacket("udp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	buf := make([]byte, 1500)
	for {
		n, from, err := conn.ReadFrom(buf)
		if err != nil {
			log.Fatal(err)
		}
		response := s.handle(string(buf[:n]))
		if _, err := conn.WriteTo([]byte(response), from); err != nil {
			log.Print(err)
		}
	}
}

func (s *store) handle(request string) string {
	switch {
	case strings.HasPrefix(request, "put "):
		key := strings.Fields(request)[1]
		s.keys[key] = true
		if err := s.replicate(request); err != nil {
			log.Print(err)
		}
		return "ok"
	case request == "count":
		return strconv.Itoa(len(s.keys))
	case request == "checksum":
		return s.checksum()
	}
	return "unknown request"
}

func (s *store) replicate(request string) error {
	if s.backup == "" {
		return nil
	}
	conn, err := net.Dial("udp", s.backup)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Write([]byte(request))
	return err
}

func (s *store) checksum() string {
	hash := sha256.New()
	for key := range s.keys {
		hash.Write([]byte(key))
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}
