// Package s3store is an in-memory S3 store. It runs gofakes3 and corrects the deviations from
// Amazon S3 that would make a correct client fail or a buggy client pass.
package s3store

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/dstkit/dst/internal/base/s3op"
)

var (
	// missingFeatures are the prefixes of request headers that gofakes3 would ignore.
	missingFeatures = []string{
		"X-Amz-Object-Lock", "X-Amz-Bucket-Object-Lock", "X-Amz-Write-Offset", "X-Amz-If-",
		"X-Amz-Server-Side-Encryption-Customer", "X-Amz-Copy-Source-Server-Side",
	}

	// objectHeaders are the prefixes of Amazon's headers to return. The rest are request IDs or echoes.
	objectHeaders = []string{
		"X-Amz-Tagging", "X-Amz-Storage", "X-Amz-Server", "X-Amz-Website", "X-Amz-Checksum-Crc", "X-Amz-Checksum-Sha",
	}

	// headCodes holds the error codes of responses without a body, by status.
	headCodes = map[int]gofakes3.ErrorCode{
		http.StatusNotModified:                  gofakes3.ErrNotModified,
		http.StatusRequestedRangeNotSatisfiable: gofakes3.ErrInvalidRange,
		http.StatusNotImplemented:               gofakes3.ErrNotImplemented,
	}
)

// A Store holds buckets. It is safe for concurrent use.
type Store struct {
	mu        sync.Mutex
	backend   backend
	server    http.Handler
	small     map[string]bool   // by unquoted ETag, whether a part is under minPart
	completed map[string][]byte // the response bodies of completed uploads, by request
}

// A Response is the answer to a request and a summary of its effects.
type Response struct {
	Status  int
	Header  http.Header // includes Content-Length
	Body    []byte
	Code    gofakes3.ErrorCode // also for HEAD; "" on success
	Missing string             // with NoSuchKey: "bucket/key" (the source, for a copy)
	Deleted []string           // "bucket/key" of each existing object that the request has removed
}

// A request is the store's own copy of one, which it may change.
type request struct {
	s3op.Request
	raw  *http.Request
	body []byte
}

// New returns a store with no buckets.
//
//dst:ignore wallclock virtual: it runs in a world
func New() *Store {
	b := backend{s3mem.New()}
	limit := gofakes3.WithMetadataSizeLimit(4 << 10) // 2 KiB in S3, but this counts request headers
	fake := gofakes3.New(b, limit, gofakes3.WithoutVersioning(), gofakes3.WithTimeSkewLimit(0))
	return &Store{backend: b, server: fake.Server(), small: map[string]bool{}, completed: map[string][]byte{}}
}

// CreateBucket validates the name and creates the bucket.
func (s *Store) CreateBucket(name string) error {
	if err := gofakes3.ValidateBucketName(name); err != nil {
		return err
	}
	return s.backend.CreateBucket(name)
}

// Serve performs a request atomically. It reads body instead of r.Body.
func (s *Store) Serve(parsed s3op.Request, r *http.Request, body []byte) Response {
	s.mu.Lock()
	defer s.mu.Unlock()
	resp := s.route(request{parsed, r.Clone(r.Context()), body})
	maps.DeleteFunc(resp.Header, func(name string, _ []string) bool {
		return strings.HasPrefix(name, "X-Amz-") && !hasAnyPrefix(name, objectHeaders)
	})
	if resp.Code == gofakes3.ErrNoSuchKey && resp.Missing == "" {
		resp.Missing = parsed.Object()
	}
	if r.Method == http.MethodHead || resp.Status == http.StatusNotModified {
		resp.Body = nil
	}
	length := cmp.Or(resp.Header.Get("Content-Length"), strconv.Itoa(len(resp.Body)))
	resp.Header.Set("Content-Length", length)
	return resp
}

func (s *Store) route(r request) Response {
	exists, _ := s.backend.BucketExists(r.Bucket)
	switch {
	case !exists && r.Bucket != "" && r.Op != s3op.CreateBucket:
		return failure(gofakes3.ErrNoSuchBucket)
	case !r.isImplemented():
		return failure(gofakes3.ErrNotImplemented)
	case !r.matchesPayloadHash():
		return badRequest("XAmzContentSHA256Mismatch")
	case !r.matchesChecksums():
		return failure(gofakes3.ErrBadDigest)
	case exists && r.Op == s3op.CreateBucket:
		return success(nil) // as in us-east-1
	}
	switch r.Op {
	case s3op.GetObject, s3op.HeadObject:
		return s.read(r)
	case s3op.PutObject, s3op.DeleteObject:
		return s.write(r)
	case s3op.CopyObject, s3op.UploadPartCopy:
		return s.copy(r)
	case s3op.DeleteObjects:
		return s.deleteObjects(r)
	case s3op.ListObjects:
		return s.list(r)
	case s3op.UploadPart:
		return s.uploadPart(r)
	case s3op.CompleteMultipartUpload:
		return s.complete(r)
	case s3op.ListMultipartUploads:
		return s.listUploads(r)
	default:
		return s.forward(r)
	}
}

// isImplemented reports whether gofakes3 would understand r, and not mistake it for another request.
func (r request) isImplemented() bool {
	query := r.raw.URL.Query()
	hasVersion := cmp.Or(query.Get("versionId"), "null") != "null"
	continuesParts := cmp.Or(query.Get("part-number-marker"), "0") != "0"
	if hasVersion || continuesParts || slices.Contains(query["uploadId"], "") {
		return false
	}
	isMissing := func(header string) bool { return hasAnyPrefix(header, missingFeatures) }
	return r.Op != "" && !slices.ContainsFunc(slices.Sorted(maps.Keys(r.raw.Header)), isMissing)
}

func hasAnyPrefix(s string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}

// forward passes r to gofakes3, without the ETag conditions, which the caller has checked.
func (s *Store) forward(r request) Response {
	r.raw.Header.Del("If-Match")
	r.raw.Header.Del("If-None-Match")
	r.raw.URL.Path = "/" + r.Object()
	r.raw.Body = io.NopCloser(bytes.NewReader(r.body))
	w := httptest.NewRecorder()
	s.server.ServeHTTP(w, r.raw)
	var result gofakes3.ErrorResult
	if w.Code >= http.StatusNotModified && xml.Unmarshal(w.Body.Bytes(), &result) != nil {
		result.Code = headCodes[w.Code]
	}
	return Response{Status: w.Code, Header: w.Header(), Body: w.Body.Bytes(), Code: result.Code}
}

func success(body []byte) Response {
	return Response{Status: http.StatusOK, Header: http.Header{}, Body: body}
}

// badRequest is like failure, for a code that gofakes3 does not know.
func badRequest(code gofakes3.ErrorCode) Response {
	resp := failure(code)
	resp.Status = http.StatusBadRequest
	return resp
}

func failure(err error) Response {
	result := gofakes3.ErrorResultFromError(err)
	body, _ := xml.Marshal(result)
	header := http.Header{"Content-Type": {"application/xml"}}
	return Response{Status: result.Code.Status(), Header: header, Body: body, Code: result.Code}
}
