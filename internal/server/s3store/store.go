// Package s3store is an in-memory S3 store, backed by gofakes3.
package s3store

import (
	"bytes"
	"encoding/xml"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// A Store holds buckets. It is safe for concurrent use.
type Store struct {
	mu      sync.Mutex
	backend *s3mem.Backend
	server  http.Handler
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
	backend := s3mem.New()
	return &Store{backend: backend, server: gofakes3.New(backend, gofakes3.WithTimeSkewLimit(0)).Server()}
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
	name := strings.TrimPrefix(r.URL.Path, "/")
	bucket, key, _ := strings.Cut(name, "/")
	before, _ := s.backend.HeadObject(bucket, key)
	w := httptest.NewRecorder()
	s.server.ServeHTTP(w, r)
	after, err := s.backend.HeadObject(bucket, key)
	resp := Response{Status: w.Code, Header: w.Header(), Body: w.Body.Bytes()}
	resp.Header.Del("X-Amz-Request-Id")
	resp.Header.Del("X-Amz-Id-2")
	if resp.Header.Get("Content-Length") == "" {
		resp.Header.Set("Content-Length", strconv.Itoa(len(resp.Body)))
	}
	if resp.Status >= http.StatusBadRequest {
		failure := gofakes3.ErrorResultFromError(err)
		_ = xml.Unmarshal(resp.Body, &failure) // HEAD has no body
		resp.Code = string(failure.Code)
	}
	if resp.Code == "NoSuchKey" {
		resp.Missing = name
	}
	if before != nil && after == nil {
		resp.Deleted = []string{name}
	}
	resp.Replaced = before != nil && after != nil && !bytes.Equal(before.Hash, after.Hash)
	return resp
}
