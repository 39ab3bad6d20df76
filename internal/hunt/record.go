package hunt

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/recording"
)

var errNothingRecorded = errors.New("expected passing tests that send successful HTTP/1 requests to their own host, found none; " +
	"if they call ServeHTTP directly, serve the handler with httptest.NewServer, or see dst help requests for other sources")

// Recorded returns the requests that the passing tests have sent under [Settings.Record].
func (r *Result) Recorded() (list *httpfile.File, warnings []string, err error) {
	if r.interrupted {
		return nil, nil, errInterrupted
	}
	var (
		lists []*httpfile.File
		total int
	)
	for _, t := range r.tests {
		for _, c := range t.connections {
			if bytes.HasPrefix(c.Sent, []byte("PRI * HTTP/2")) {
				warnings = extend(warnings, []string{t.name + " uses HTTP/2, which is not recorded"})
			}
		}
		list, own := capture.List(recording.Parse(t.connections))
		switch {
		case len(list.Requests) == 0:
		case t.passed == 0:
			warnings = append(warnings, t.name+" did not pass, so its requests are left out")
		case total+len(list.Requests) > httpfile.MaxRequests:
			warnings = append(warnings, fmt.Sprintf("%s is left out, since a list has at most %d requests; select tests with -run", t.name, httpfile.MaxRequests))
		default:
			list.Comment, total = t.name, total+len(list.Requests)
			lists, warnings = append(lists, list), extend(warnings, own)
		}
	}
	if len(lists) == 0 {
		return nil, warnings, errNothingRecorded
	}
	list, dropped := recording.Join(lists)
	if dropped > 0 {
		warnings = append(warnings, fmt.Sprintf("dropped %s that an earlier test has made, since the list runs on one database", text.Count(dropped, "repeated POST")))
	}
	return list, warnings, nil
}
