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
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

var (
	// implemented matches the operations that gofakes3 does not mistake for others.
	implemented = regexp.MustCompile(`^((GET|HEAD|PUT|DELETE) (bucket|key)|POST bucket delete|` +
		`GET bucket (location|tagging|uploads|versioning)|(GET|PUT|DELETE) key tagging|` +
		`POST key uploads|PUT key (partNumber uploadId|X-Amz-Copy-Source)|(GET|POST|DELETE) key uploadId)$`)
	// argument matches the query parameters that do not select an operation.
	argument = regexp.MustCompile(`^((?i:x)-|response-|max-|(Signature|Expires|AWSAccessKeyId|prefix|` +
		`delimiter|(key-|upload-id-)?marker|start-after|continuation-token|fetch-owner|` +
		`list-type|encoding-type)=|part-number-marker=0?$|versionId=(null)?$)`)
	// featureHeader matches the request headers that select an operation or a missing feature.
	featureHeader = regexp.MustCompile(`^X-Amz-(Copy-Source($|.*Match)|(Bucket-)?Object-Lock|` +
		`Write-Offset|If-|(Copy-Source-)?Server-Side-Encryption-Customer)`)
	// objectHeader matches the X-Amz- headers to return. The rest are request IDs or echoes.
	objectHeader = regexp.MustCompile(`^X-Amz-(Tagging|Storage|Server|Website|Checksum-(Crc|Sha))`)
	// headCodes holds the error codes of responses without a body, by status.
	headCodes = map[int]gofakes3.ErrorCode{304: "NotModified", 416: "InvalidRange", 501: "NotImplemented"}
)

// A Store holds buckets. It is safe for concurrent use.
type Store struct {
	mu        sync.Mutex
	backend   backend
	server    http.Handler
	small     map[string]bool   // by unquoted ETag, whether a part is under 5 MiB
	completed map[string][]byte // the response bodies of completed uploads, by request
}

// A Response is the answer to a request and a summary of its effects.
type Response struct {
	Status   int
	Header   http.Header // includes Content-Length
	Body     []byte
	Code     string   // S3's error code such as "NoSuchKey", also for HEAD; "" on success
	Missing  string   // with NoSuchKey: "bucket/key" (the source, for a copy)
	Deleted  []string // "bucket/key" of each existing object that the request has removed
	Replaced bool     // the request has overwritten an existing object with other content
}

// New returns a store with no buckets.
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

// Serve performs a path-style request atomically. It reads body instead of r.Body.
func (s *Store) Serve(r *http.Request, body []byte) Response {
	s.mu.Lock()
	defer s.mu.Unlock()
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	resp := s.route(r, body)
	maps.DeleteFunc(resp.Header, func(name string, _ []string) bool {
		return strings.HasPrefix(name, "X-Amz-") && !objectHeader.MatchString(name)
	})
	if resp.Code == "NoSuchKey" && resp.Missing == "" {
		resp.Missing = strings.TrimPrefix(r.URL.Path, "/")
	}
	if r.Method == "HEAD" || resp.Status == http.StatusNotModified {
		resp.Body = nil
	}
	length := cmp.Or(resp.Header.Get("Content-Length"), strconv.Itoa(len(resp.Body)))
	resp.Header.Set("Content-Length", length)
	return resp
}

func (s *Store) route(r *http.Request, body []byte) Response {
	bucket, key := split(r.URL.Path)
	op := operation(r, key)
	exists, _ := s.backend.BucketExists(bucket)
	switch {
	case !exists && bucket != "" && op != "PUT bucket":
		return failure(gofakes3.ErrNoSuchBucket)
	case !implemented.MatchString(op), slices.Contains(r.URL.Query()["uploadId"], ""):
		return failure(gofakes3.ErrorMessage(gofakes3.ErrNotImplemented, op+" is not implemented"))
	case exists && op == "PUT bucket":
		return Response{Status: http.StatusOK, Header: http.Header{}} // as in us-east-1
	case op == "GET key", op == "HEAD key":
		return s.read(r)
	case op == "PUT key", op == "PUT key X-Amz-Copy-Source", op == "DELETE key":
		return s.write(r)
	case op == "POST key uploadId":
		return s.complete(r, body)
	case op == "POST bucket delete":
		return s.deleteObjects(r, bucket, body)
	case op == "PUT key partNumber uploadId":
		r.Header.Set("Content-Length", "1") // gofakes3 rejects 0 here, but reads r.ContentLength
	}
	resp := s.forward(r)
	switch {
	case op == "PUT key partNumber uploadId" && resp.Code == "":
		size, _ := strconv.Atoi(r.Header.Get("X-Amz-Decoded-Content-Length"))
		s.small[strings.Trim(resp.Header.Get("ETag"), `"`)] = cmp.Or(size, len(body)) < 5<<20
	case op == "GET bucket uploads" && resp.Code == "NoSuchUpload":
		empty, _ := xml.Marshal(gofakes3.ListMultipartUploadsResult{Bucket: bucket})
		return Response{Status: http.StatusOK, Header: resp.Header, Body: empty}
	case r.URL.Query().Has("list-type") && !bytes.Contains(resp.Body, []byte("<KeyCount>")):
		resp.Body = bytes.Replace(resp.Body, []byte("<Name>"), []byte("<KeyCount>0</KeyCount><Name>"), 1)
	}
	return resp
}

// operation describes what r asks for, such as "PUT key tagging".
func operation(r *http.Request, key string) string {
	op := r.Method + " key"
	if key == "" {
		op = r.Method + " bucket"
	}
	query := r.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if !argument.MatchString(name + "=" + query.Get(name)) {
			op += " " + name
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		if featureHeader.MatchString(name) {
			op += " " + name
		}
	}
	return op
}

// forward passes r to gofakes3, without the ETag conditions, which the caller has checked.
func (s *Store) forward(r *http.Request) Response {
	r.Header.Del("If-Match")
	r.Header.Del("If-None-Match")
	w := httptest.NewRecorder()
	s.server.ServeHTTP(w, r)
	var result gofakes3.ErrorResult
	if w.Code >= http.StatusNotModified && xml.Unmarshal(w.Body.Bytes(), &result) != nil {
		result.Code = headCodes[w.Code]
	}
	return Response{Status: w.Code, Header: w.Header(), Body: w.Body.Bytes(), Code: string(result.Code)}
}

func failure(err error) Response {
	result := gofakes3.ErrorResultFromError(err)
	body, _ := xml.Marshal(result)
	header := http.Header{"Content-Type": {"application/xml"}}
	return Response{Status: result.Code.Status(), Header: header, Body: body, Code: string(result.Code)}
}

func split(path string) (bucket, key string) {
	bucket, key, _ = strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return bucket, key
}

// check evaluates If-Match and If-None-Match against an object, which is nil if it is missing.
func check(header http.Header, object *gofakes3.Object) error {
	conditions, err := gofakes3.ParseWriteConditions(header)
	if err != nil {
		return err
	}
	if object == nil {
		return conditions.Check(false, "")
	}
	return conditions.Check(true, object.Metadata["ETag"])
}

func (s *Store) read(r *http.Request) Response {
	object, err := s.backend.HeadObject(split(r.URL.Path))
	if err != nil {
		return failure(err)
	}
	modified, _ := http.ParseTime(object.Metadata["Last-Modified"])
	since, err := http.ParseTime(r.Header.Get("If-Unmodified-Since"))
	tooNew := err == nil && modified.After(since) && r.Header.Get("If-Match") == ""
	if tooNew || check(http.Header{"If-Match": r.Header["If-Match"]}, object) != nil {
		return failure(gofakes3.ErrPreconditionFailed)
	}
	if check(r.Header, object) != nil {
		r.Header.Set("If-Modified-Since", object.Metadata["Last-Modified"]) // yields 304
	} else if r.Header.Get("If-None-Match") != "" {
		r.Header.Del("If-Modified-Since")
	}
	// gofakes3 rejects a suffix that is longer than the object, and overflows on a large end.
	start, end, _ := strings.Cut(r.Header.Get("Range"), "-")
	if n, _ := strconv.ParseInt(end, 10, 64); n > object.Size {
		r.Header.Set("Range", start+"-"+strconv.FormatInt(object.Size, 10))
	}
	resp := s.forward(r)
	resp.Header.Set("ETag", object.Metadata["ETag"])
	return resp
}

// write performs a request that creates, replaces or deletes one object.
func (s *Store) write(r *http.Request) Response {
	before, _ := s.backend.HeadObject(split(r.URL.Path))
	if err := check(r.Header, before); err != nil {
		return failure(err)
	}
	resp := s.forward(r)
	after, _ := s.backend.HeadObject(split(r.URL.Path))
	switch {
	case resp.Status == http.StatusOK:
		resp.Replaced = before != nil && !bytes.Equal(before.Hash, after.Hash)
		after.Metadata["ETag"] = gofakes3.FormatETag(after.Hash) // s3mem returns the stored map
	case resp.Code == "NoSuchKey":
		source, _ := url.QueryUnescape(r.Header.Get("X-Amz-Copy-Source"))
		resp.Missing = strings.TrimPrefix(source, "/")
	case before != nil && after == nil:
		resp.Deleted = []string{strings.TrimPrefix(r.URL.Path, "/")}
	}
	return resp
}

func (s *Store) deleteObjects(r *http.Request, bucket string, body []byte) Response {
	var request gofakes3.DeleteRequest
	err := xml.Unmarshal(body, &request)
	if err != nil || len(request.Objects) == 0 || len(request.Objects) > 1000 {
		return failure(gofakes3.ErrMalformedXML)
	}
	if bytes.Contains(body, []byte("<ETag>")) {
		return failure(gofakes3.ErrorMessage(gofakes3.ErrNotImplemented, "ETag is not implemented"))
	}
	var deleted []string
	for _, object := range request.Objects {
		if _, err := s.backend.HeadObject(bucket, object.Key); err == nil {
			deleted = append(deleted, bucket+"/"+object.Key)
		}
	}
	resp := s.forward(r)
	resp.Deleted = slices.Compact(slices.Sorted(slices.Values(deleted)))
	return resp
}

func (s *Store) complete(r *http.Request, body []byte) Response {
	id := r.URL.Path + "?" + r.URL.Query().Get("uploadId") + string(body)
	if result, ok := s.completed[id]; ok { // S3 lets a client retry after a lost response
		return Response{Status: http.StatusOK, Header: http.Header{}, Body: bytes.Clone(result)}
	}
	var request gofakes3.CompleteMultipartUploadRequest
	if err := xml.Unmarshal(body, &request); err != nil || len(request.Parts) == 0 {
		return failure(gofakes3.ErrMalformedXML)
	}
	var previous gofakes3.CompletedPart
	for _, part := range request.Parts {
		if part.PartNumber <= previous.PartNumber {
			return failure(gofakes3.ErrInvalidPartOrder)
		}
		if s.small[strings.Trim(previous.ETag, `"`)] {
			resp := failure(gofakes3.ErrorCode("EntityTooSmall"))
			resp.Status = http.StatusBadRequest
			return resp
		}
		previous = part
	}
	resp := s.write(r)
	var result gofakes3.CompleteMultipartUploadResult
	if resp.Code == "" && xml.Unmarshal(resp.Body, &result) == nil {
		object, _ := s.backend.HeadObject(split(r.URL.Path))
		object.Metadata["ETag"] = result.ETag
		s.completed[id] = bytes.Clone(resp.Body)
	}
	return resp
}

// backend corrects the listings of s3mem.
type backend struct{ *s3mem.Backend }

func (b backend) ListBuckets() ([]gofakes3.BucketInfo, error) {
	buckets, err := b.Backend.ListBuckets()
	slices.SortFunc(buckets, func(x, y gofakes3.BucketInfo) int { return cmp.Compare(x.Name, y.Name) })
	return buckets, err
}

// ListBucket groups keys itself, because s3mem mishandles a delimiter at either end of a key.
func (b backend) ListBucket(name string, p *gofakes3.Prefix, page gofakes3.ListBucketPage) (*gofakes3.ObjectList, error) {
	list := gofakes3.NewObjectList()
	cursor := gofakes3.ListBucketPage{Marker: page.Marker, MaxKeys: 1}
	last := page.Marker
	for {
		next, err := b.Backend.ListBucket(name, &gofakes3.Prefix{HasPrefix: true, Prefix: p.Prefix}, cursor)
		if err != nil || len(next.Contents) == 0 {
			return list, err
		}
		if len(list.Contents)+len(list.CommonPrefixes) == int(page.MaxKeys) {
			list.IsTruncated = page.MaxKeys > 0
			list.NextMarker = last
			return list, nil
		}
		entry := next.Contents[0]
		if dir, _, ok := strings.Cut(entry.Key[len(p.Prefix):], p.Delimiter); ok && p.HasDelimiter {
			last = p.Prefix + dir + p.Delimiter
			cursor.Marker = max(entry.Key, last+"\xff") // sorts after all UTF-8 keys of the group
			if last > page.Marker {
				list.AddPrefix(last)
			}
			continue
		}
		object, _ := b.HeadObject(name, entry.Key)
		entry.ETag = object.Metadata["ETag"]
		entry.LastModified.Time, _ = http.ParseTime(object.Metadata["Last-Modified"])
		list.Add(entry)
		last = entry.Key
		cursor.Marker = last
	}
}
