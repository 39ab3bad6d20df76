// Package recording turns the connections that tests have made into one list of requests.
package recording

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"maps"
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

// origin replaces the addresses of test servers, which have random ports.
const origin = "http://localhost"

// Parse returns the complete HTTP/1 exchanges of some connections, in the order of their requests.
func Parse(connections []protocol.Transcript) []capture.Exchange {
	byOrder := map[int][]capture.Exchange{}
	for _, c := range connections {
		unread := bytes.NewReader(c.Sent)
		requests, responses := bufio.NewReader(unread), bufio.NewReader(bytes.NewReader(c.Received))
		for {
			start := len(c.Sent) - unread.Len() - requests.Buffered()
			x, err := readExchange(requests, responses)
			if err != nil {
				break
			}
			i, _ := slices.BinarySearchFunc(c.Writes, start+1, func(w protocol.Write, end int) int { return cmp.Compare(w.End, end) })
			byOrder[c.Writes[i].Order] = append(byOrder[c.Writes[i].Order], x)
		}
	}
	var list []capture.Exchange
	for _, order := range slices.Sorted(maps.Keys(byOrder)) {
		list = append(list, byOrder[order]...)
	}
	return list
}

func readExchange(requests, responses *bufio.Reader) (x capture.Exchange, err error) {
	req, err := http.ReadRequest(requests)
	if err != nil {
		return x, err
	}
	x.Request = wire.Request{Method: req.Method, URL: origin + req.URL.RequestURI(), Header: req.Header}
	if x.Request.Body, err = io.ReadAll(req.Body); err != nil {
		return x, err
	}
	for x.Response.Status < http.StatusOK { // after an interim response, such as 100 Continue
		resp, err := http.ReadResponse(responses, req)
		if err != nil {
			return x, err
		}
		x.Response = wire.Response{Status: resp.StatusCode, Header: resp.Header}
		x.Response.Body, _ = io.ReadAll(resp.Body) // the client may have closed the connection early
		_ = resp.Body.Close()
	}
	if unzipped, err := gzip.NewReader(bytes.NewReader(x.Response.Body)); err == nil && x.Response.Header.Get("Content-Encoding") == "gzip" {
		x.Response.Body, _ = io.ReadAll(io.LimitReader(unzipped, httpfile.MaxSize))
	}
	return x, nil
}
