package protocol

import (
	"net/http"
	"net/url"

	"github.com/dstkit/dst/internal/base/s3op"
)

// parseS3 describes a request to a host of package sims3. Its header starts with a request line.
func parseS3(server string, header []byte) s3op.Request {
	line, size := cutLine(header)
	target, err := url.ParseRequestURI(string(httpTarget(line)))
	if err != nil {
		target = new(url.URL)
	}
	r := &http.Request{Method: string(httpMethod(line)), URL: target, Header: http.Header{}}
	for size > 0 {
		header = header[size:]
		line, size = cutLine(header)
		if host, ok := headerValue(line, "host:"); ok {
			r.Host = string(host)
		}
		if source, ok := headerValue(line, "x-amz-copy-source:"); ok {
			r.Header.Set("X-Amz-Copy-Source", string(source))
		}
	}
	return s3op.Parse(server, r)
}
