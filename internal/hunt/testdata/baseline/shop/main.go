// Shop is a service with a bug in each handler.
package main

import (
	"encoding/binary"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
)

func main() {
	if err := exec("CREATE TABLE IF NOT EXISTS notes (body text)"); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /notes", func(http.ResponseWriter, *http.Request) { // ignores an error
		exec("INSERT INTO notes VALUES ('new')")
	})
	http.HandleFunc("PUT /notes/{id}", func(w http.ResponseWriter, r *http.Request) { // 404 in an outage
		if err := exec("UPDATE notes SET body = 'edited'"); err != nil {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("DELETE /notes", func(http.ResponseWriter, *http.Request) { // exits
		if err := exec("DELETE FROM notes"); err != nil {
			log.Fatal(err)
		}
	})
	log.Fatal(http.ListenAndServe("localhost:8080", nil))
}

// exec runs a statement on a new connection to PostgreSQL, so that the module needs no driver.
func exec(statement string) error {
	c, err := net.Dial("tcp", "db:5432")
	if err != nil {
		return err
	}
	defer c.Close()
	if err := exchange(c, "", "\x00\x03\x00\x00user\x00shop\x00\x00"); err != nil {
		return err
	}
	return exchange(c, "Q", statement+"\x00")
}

// exchange sends a message, and reads until the server is ready for the next one.
func exchange(c net.Conn, kind, body string) error {
	message := binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body)))
	if _, err := c.Write(append(message, body...)); err != nil {
		return err
	}
	var result error
	for {
		var header struct {
			Kind byte
			Size uint32
		}
		if err := binary.Read(c, binary.BigEndian, &header); err != nil {
			return err
		}
		if _, err := io.CopyN(io.Discard, c, int64(header.Size)-4); err != nil {
			return err
		}
		switch header.Kind {
		case 'E':
			result = errors.New("the statement failed")
		case 'Z':
			return result
		}
	}
}
