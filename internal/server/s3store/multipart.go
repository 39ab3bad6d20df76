package s3store

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"
)

const (
	minPart       = 5 << 20                        // bytes, except for the last part
	decodedLength = "X-Amz-Decoded-Content-Length" // of a body in chunks
)

func (s *Store) uploadPart(r request) Response {
	r.raw.Header.Set("Content-Length", "1") // gofakes3 rejects 0 here, but reads ContentLength
	resp := s.forward(r)
	if resp.Code == "" {
		size, _ := strconv.Atoi(r.raw.Header.Get(decodedLength))
		s.small[strings.Trim(resp.Header.Get("ETag"), `"`)] = cmp.Or(size, len(r.body)) < minPart
	}
	return resp
}

func (s *Store) copyPart(r request, data []byte) Response {
	r.body = data
	r.raw.ContentLength = int64(len(data))
	r.raw.Header = http.Header{}
	resp := s.uploadPart(r)
	if resp.Code != "" {
		return resp
	}
	return success(fmt.Appendf(nil, "<CopyPartResult><ETag>%s</ETag></CopyPartResult>", resp.Header.Get("ETag")))
}

func (s *Store) complete(r request) Response {
	id := r.Object() + "?" + r.raw.URL.Query().Get("uploadId") + string(r.body)
	if result, ok := s.completed[id]; ok { // S3 lets a client retry after a lost response
		return success(result)
	}
	var list gofakes3.CompleteMultipartUploadRequest
	if err := xml.Unmarshal(r.body, &list); err != nil || len(list.Parts) == 0 {
		return failure(gofakes3.ErrMalformedXML)
	}
	var previous gofakes3.CompletedPart
	for _, part := range list.Parts {
		if part.PartNumber <= previous.PartNumber {
			return failure(gofakes3.ErrInvalidPartOrder)
		}
		if s.small[strings.Trim(previous.ETag, `"`)] {
			return badRequest("EntityTooSmall")
		}
		previous = part
	}
	resp := s.write(r)
	var result gofakes3.CompleteMultipartUploadResult
	if resp.Code == "" && xml.Unmarshal(resp.Body, &result) == nil {
		object, _ := s.backend.HeadObject(r.Bucket, r.Key)
		object.Metadata["ETag"] = result.ETag
		s.completed[id] = resp.Body
	}
	return resp
}

// listUploads corrects the error for a bucket that has never had an upload.
func (s *Store) listUploads(r request) Response {
	resp := s.forward(r)
	if resp.Code != gofakes3.ErrNoSuchUpload {
		return resp
	}
	empty, _ := xml.Marshal(gofakes3.ListMultipartUploadsResult{Bucket: r.Bucket})
	return success(empty)
}
