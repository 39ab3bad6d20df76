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
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/dstkit/dst/internal/base/s3op"
)

// Names of headers.
const (
	checksumAlgorithm = "X-Amz-Checksum-Algorithm"
	checksumMode      = "X-Amz-Checksum-Mode"
	checksumType      = "X-Amz-Checksum-Type"
	cipher            = "X-Amz-Server-Side-Encryption"
	copyRange         = "X-Amz-Copy-Source-Range"
	copySource        = "X-Amz-Copy-Source"
	decodedLength     = "X-Amz-Decoded-Content-Length" // of a body in chunks
	kmsKey            = "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id"
	metadataDirective = "X-Amz-Metadata-Directive"
	objectSize        = "X-Amz-Mp-Object-Size"
	redirect          = "X-Amz-Website-Redirect-Location"
	sdkAlgorithm      = "X-Amz-Sdk-Checksum-Algorithm"
	storageClass      = "X-Amz-Storage-Class"
	tagging           = "X-Amz-Tagging"
	taggingDirective  = "X-Amz-Tagging-Directive"
	trailer           = "X-Amz-Trailer"
	userMetadata      = "X-Amz-Meta-" // a prefix
)

const (
	region        = "us-east-1" // of all buckets
	defaultCipher = "AES256"

	errAccessDenied   gofakes3.ErrorCode = "AccessDenied"
	errArchived       gofakes3.ErrorCode = "InvalidObjectState"
	errInvalidRequest gofakes3.ErrorCode = "InvalidRequest"
)

// headCodes holds the error codes of responses without a body, by status.
var headCodes = map[int]gofakes3.ErrorCode{
	http.StatusNotModified:                  gofakes3.ErrNotModified,
	http.StatusRequestedRangeNotSatisfiable: gofakes3.ErrInvalidRange,
}

// A Store holds buckets. It is safe for concurrent use.
type Store struct {
	mu        sync.Mutex
	backend   backend
	server    http.Handler
	uploads   map[string][]*upload // by bucket, oldest first
	completed map[string][]byte    // the response bodies of completed uploads, by request
}

// A Response is the answer to a request and a summary of its effects.
type Response struct {
	Status  int
	Header  http.Header // includes Content-Length
	Body    []byte
	Code    gofakes3.ErrorCode // also for HEAD; "" on success
	Message string             // describes the error; may be empty
	Missing string             // with NoSuchKey: "bucket/key" (the source, for a copy)
	Deleted []string           // "bucket/key" of each existing object that the request has removed
}

// A request is the store's own copy of one, which it may change.
type request struct {
	s3op.Request
	raw      *http.Request
	query    url.Values
	body     []byte
	arrived  time.Time
	checksum checksum // the one that the client has sent, if any
}

// ownRequest copies r. A presigned URL has headers in its query, which are moved to the header.
func ownRequest(parsed s3op.Request, r *http.Request, body []byte) request {
	own := request{Request: parsed, raw: r.Clone(r.Context()), query: r.URL.Query(), body: body}
	for _, name := range slices.Sorted(maps.Keys(own.query)) {
		if header := http.CanonicalHeaderKey(name); strings.HasPrefix(header, "X-Amz-") {
			own.raw.Header[header] = own.query[name]
			delete(own.query, name)
		}
	}
	return own
}

// New returns a store with no buckets.
//
//dst:ignore wallclock virtual: it runs in a world
func New() *Store {
	b := backend{s3mem.New()}
	limit := gofakes3.WithMetadataSizeLimit(0) // it would count more than user metadata
	fake := gofakes3.New(b, limit, gofakes3.WithoutVersioning(), gofakes3.WithTimeSkewLimit(0))
	return &Store{backend: b, server: fake.Server(), uploads: map[string][]*upload{}, completed: map[string][]byte{}}
}

// CreateBucket validates the name and creates the bucket.
func (s *Store) CreateBucket(name string) error {
	if err := gofakes3.ValidateBucketName(name); err != nil {
		return err
	}
	return s.backend.CreateBucket(name)
}

// Serve performs a request atomically. It reads body instead of r.Body. Arrived is when the header did.
func (s *Store) Serve(parsed s3op.Request, r *http.Request, body []byte, arrived time.Time) Response {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := ownRequest(parsed, r, body)
	own.arrived = arrived
	resp := s.route(own)
	for _, name := range []string{"X-Amz-Request-Id", "X-Amz-Id-2", "X-Amz-Delete-Marker"} {
		resp.Header.Del(name)
	}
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
	if err := r.checkExpiry(); err != nil {
		return failure(err)
	}
	exists, _ := s.backend.BucketExists(r.Bucket)
	if !exists && r.Bucket != "" && r.Op != s3op.CreateBucket {
		return failure(gofakes3.ErrNoSuchBucket)
	}
	if err := r.accept(); err != nil {
		return failure(err)
	}
	if err := r.receive(); err != nil {
		return failure(err)
	}
	switch r.Op {
	case s3op.CreateBucket:
		return s.createBucket(r)
	case s3op.HeadBucket:
		return Response{Status: http.StatusOK, Header: http.Header{"X-Amz-Bucket-Region": {region}}}
	case s3op.GetObject, s3op.HeadObject:
		return s.read(r)
	case s3op.PutObject:
		return s.put(r)
	case s3op.CopyObject:
		return s.copy(r)
	case s3op.DeleteObject:
		return s.deleteObject(r)
	case s3op.DeleteObjects:
		return s.deleteObjects(r)
	case s3op.ListObjects:
		return s.listObjects(r)
	case s3op.CreateMultipartUpload:
		return s.createUpload(r)
	case s3op.UploadPart, s3op.UploadPartCopy, s3op.ListParts, s3op.CompleteMultipartUpload, s3op.AbortMultipartUpload:
		return s.continueUpload(r)
	case s3op.ListMultipartUploads:
		return s.listUploads(r)
	default:
		return s.forward(r)
	}
}

func (s *Store) createBucket(r request) Response {
	var configuration struct {
		LocationConstraint string
		Others             []xml.Name `xml:",any"`
	}
	err := xml.Unmarshal(r.body, &configuration)
	switch {
	case err != nil && len(r.body) > 0:
		return failure(gofakes3.ErrMalformedXML)
	case configuration.LocationConstraint == region: // S3 takes no constraint for its default region
		return failure(gofakes3.ErrorCode("InvalidLocationConstraint"))
	case configuration.LocationConstraint != "" || len(configuration.Others) > 0:
		return failure(unsupported("CreateBucketConfiguration"))
	}
	err = s.CreateBucket(r.Bucket)
	switch {
	case err == nil:
		delete(s.uploads, r.Bucket) // of a deleted bucket with this name
	case !gofakes3.IsAlreadyExists(err): // that is no error in us-east-1
		return failure(err)
	}
	return Response{Status: http.StatusOK, Header: http.Header{"Location": {"/" + r.Bucket}}}
}

// forward passes r to gofakes3, without the ETag conditions and the digests, which the store has
// checked, and without the extensions of MinIO.
func (s *Store) forward(r request) Response {
	r.raw.Header = slices.Concat(creation, fields{"Range", "If-Modified-Since"}).from(r.raw.Header)
	r.raw.Header.Set("Content-Length", strconv.Itoa(len(r.body)))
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
	return Response{Status: http.StatusOK, Header: http.Header{"Content-Type": {"application/xml"}}, Body: body}
}

// document returns a response whose body is an XML element with the fields of content.
func document[T any](name string, content T) Response {
	body := bytes.NewBufferString(xml.Header)
	root := xml.Name{Space: "http://s3.amazonaws.com/doc/2006-03-01/", Local: name}
	if err := xml.NewEncoder(body).EncodeElement(content, xml.StartElement{Name: root}); err != nil {
		return failure(err)
	}
	return success(body.Bytes())
}

func failure(err error) Response {
	result := gofakes3.ErrorResultFromError(err)
	status := result.Code.Status()
	switch {
	case result.Code == errArchived || result.Code == errAccessDenied:
		status = http.StatusForbidden
	case status == http.StatusInternalServerError && result.Code != gofakes3.ErrInternal:
		status = http.StatusBadRequest // gofakes3 does not know the code
	}
	body, _ := xml.Marshal(result)
	header := http.Header{"Content-Type": {"application/xml"}}
	return Response{Status: status, Header: header, Body: body, Code: result.Code, Message: result.Message}
}

// now returns the time in whole seconds, as S3 keeps it.
//
//dst:ignore wallclock virtual: it runs in a world
func now() gofakes3.ContentTime { return gofakes3.NewContentTime(time.Now().Truncate(time.Second)) }
