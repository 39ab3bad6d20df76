package recording

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/event/protocol"
)

func TestParse(t *testing.T) {
	// transcript has one write for each request, and they take every other place in the order.
	transcript := func(order int, received string, requests ...string) (c protocol.Transcript) {
		for i, r := range requests {
			c.Sent = append(c.Sent, r...)
			c.Writes = append(c.Writes, protocol.Write{End: len(c.Sent), Order: order + 2*i})
		}
		c.Received = []byte(received)
		return c
	}
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	fmt.Fprint(w, "long")
	_ = w.Close()
	var got []string
	for _, x := range Parse([]protocol.Transcript{
		transcript(0, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 204 No Content\r\n\r\n",
			"POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n", "DELETE /c HTTP/1.1\r\n\r\n", "GET /unanswered HTTP/1.1\r\n\r\n"),
		transcript(1, "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n"+zipped.String(), "GET /b?q=1 HTTP/1.1\r\nHost: 127.0.0.1:4321\r\n\r\n"),
		transcript(9, "+PONG\r\n", "PING\r\n"),
	}) {
		got = append(got, fmt.Sprintf("%s %s %q %d %q", x.Request.Method, x.Request.URL, x.Request.Body, x.Response.Status, x.Response.Body))
	}
	want := []string{`POST http://localhost/a "x" 201 "ok"`, `GET http://localhost/b?q=1 "" 200 "long"`, `DELETE http://localhost/c "" 204 ""`}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
