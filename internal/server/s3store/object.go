package s3store

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"

	"github.com/dstkit/dst/internal/base/s3op"
)

const maxDeletions = 1000 // of one request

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

// matchesChecksums verifies those in the header of an upload. gofakes3 verifies only those in a trailer.
func (r request) matchesChecksums() bool {
	uploads := r.Op == s3op.PutObject || r.Op == s3op.UploadPart
	if !uploads || r.raw.Header.Get(decodedLength) != "" {
		return true
	}
	for _, name := range slices.Sorted(maps.Keys(r.raw.Header)) {
		sum := gofakes3.NewChecksumHash(name)
		if sum == nil {
			continue
		}
		sum.Write(r.body)
		if base64.StdEncoding.EncodeToString(sum.Sum(nil)) != r.raw.Header.Get(name) {
			return false
		}
	}
	return true
}

// matchesPayloadHash reports whether the body is the one that the client has signed, if it has.
func (r request) matchesPayloadHash() bool {
	signed, err := hex.DecodeString(r.raw.Header.Get("X-Amz-Content-Sha256"))
	if err != nil || len(signed) != sha256.Size {
		return true
	}
	return [sha256.Size]byte(signed) == sha256.Sum256(r.body)
}

func (s *Store) read(r request) Response {
	object, err := s.backend.HeadObject(r.Bucket, r.Key)
	if err != nil {
		return failure(err)
	}
	header := r.raw.Header
	modified, _ := http.ParseTime(object.Metadata["Last-Modified"])
	since, err := http.ParseTime(header.Get("If-Unmodified-Since"))
	tooNew := err == nil && modified.After(since) && header.Get("If-Match") == ""
	if tooNew || check(http.Header{"If-Match": header["If-Match"]}, object) != nil {
		return failure(gofakes3.ErrPreconditionFailed)
	}
	if check(header, object) != nil {
		header.Set("If-Modified-Since", object.Metadata["Last-Modified"]) // yields 304
	} else if header.Get("If-None-Match") != "" {
		header.Del("If-Modified-Since")
	}
	// gofakes3 rejects a suffix that is longer than the object, and overflows on a large end.
	start, end, _ := strings.Cut(header.Get("Range"), "-")
	if n, _ := strconv.ParseInt(end, 10, 64); n > object.Size {
		header.Set("Range", start+"-"+strconv.FormatInt(object.Size, 10))
	}
	resp := s.forward(r)
	resp.Header.Set("ETag", object.Metadata["ETag"])
	return resp
}

// write performs a request that creates, replaces or deletes one object.
func (s *Store) write(r request) Response {
	before, _ := s.backend.HeadObject(r.Bucket, r.Key)
	if err := check(r.raw.Header, before); err != nil {
		return failure(err)
	}
	resp := s.forward(r)
	after, _ := s.backend.HeadObject(r.Bucket, r.Key)
	switch {
	case resp.Status == http.StatusOK:
		after.Metadata["ETag"] = gofakes3.FormatETag(after.Hash) // s3mem returns the stored map
	case before != nil && after == nil:
		resp.Deleted = []string{r.Object()}
	}
	return resp
}

// copy reads the source with its conditions, and then writes an object or a part.
func (s *Store) copy(r request) Response {
	const sourceHeader = "X-Amz-Copy-Source"
	escaped, _, hasVersion := strings.Cut(r.raw.Header.Get(sourceHeader), "?")
	if hasVersion {
		return failure(gofakes3.ErrNotImplemented)
	}
	path, _ := url.QueryUnescape(escaped)
	source := request{raw: &http.Request{Method: http.MethodGet, URL: new(url.URL), Header: http.Header{}}}
	source.Bucket, source.Key, _ = strings.Cut(strings.TrimPrefix(path, "/"), "/")
	for _, name := range []string{"Range", "If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"} {
		source.raw.Header[name] = r.raw.Header[sourceHeader+"-"+name]
		r.raw.Header.Del(sourceHeader + "-" + name)
	}
	resp := s.read(source)
	switch {
	case resp.Code == gofakes3.ErrNotModified:
		return failure(gofakes3.ErrPreconditionFailed)
	case resp.Code == gofakes3.ErrNoSuchKey:
		resp.Missing = source.Object()
	case resp.Code == "" && r.Op == s3op.UploadPartCopy:
		return s.copyPart(r, resp.Body)
	case resp.Code == "":
		return s.write(r)
	}
	return resp
}

func (s *Store) deleteObjects(r request) Response {
	var list gofakes3.DeleteRequest
	err := xml.Unmarshal(r.body, &list)
	if err != nil || len(list.Objects) == 0 || len(list.Objects) > maxDeletions {
		return failure(gofakes3.ErrMalformedXML)
	}
	if bytes.Contains(r.body, []byte("<ETag>")) {
		return failure(gofakes3.ErrNotImplemented)
	}
	var deleted []string
	for _, object := range list.Objects {
		if _, err := s.backend.HeadObject(r.Bucket, object.Key); err == nil {
			deleted = append(deleted, r.Bucket+"/"+object.Key)
		}
	}
	resp := s.forward(r)
	resp.Deleted = slices.Compact(slices.Sorted(slices.Values(deleted)))
	return resp
}
