package s3store

import (
	"cmp"
	"crypto/md5"
	"encoding/xml"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"

	"github.com/dstkit/dst/internal/base/s3op"
)

const (
	maxDeletions = 1000    // of one request
	maxMetadata  = 2 << 10 // bytes in the names and values of user metadata, without the prefix
)

// An object is about to be stored.
type object struct {
	result
	attributes http.Header // metadata, settings and tags
	data       []byte
}

// A result is the body of the response to a copy or a completion.
type result struct {
	Location, Bucket, Key string `xml:",omitempty"`
	ETag                  string
	LastModified          gofakes3.ContentTime
	Checksum              checksum
	ChecksumType          coverage `xml:",omitempty"`
}

func (r result) response(name string, attributes http.Header) Response {
	resp := document(name, r)
	maps.Copy(resp.Header, encryption.from(attributes))
	return resp
}

// newObject returns an object that is written in one piece.
func newObject(attributes http.Header, data []byte, sum checksum) object {
	summary := result{ETag: etag(attributes, data), LastModified: now(), Checksum: sum, ChecksumType: fullObject}
	return object{result: summary, attributes: attributes, data: data}
}

// etag returns the ETag of an object or a part, which is the MD5 of its data unless KMS encrypts it.
func etag(attributes http.Header, data []byte) string {
	digest := md5.Sum(data)
	if attributes.Get(cipher) != defaultCipher {
		digest = md5.Sum(digest[:])
	}
	return gofakes3.FormatETag(digest[:])
}

var redirectSyntax = regexp.MustCompile(`^($|/|https?://)`)

// attributesIn returns the headers of a request that S3 stores with the object, and the defaults.
func attributesIn(header http.Header) (http.Header, error) {
	attributes := slices.Concat(metadata, settings, fields{tagging}).from(header)
	size := 0
	for name, values := range attributes {
		value := strings.Join(values, ",")
		if key, ok := strings.CutPrefix(name, userMetadata); ok {
			size += len(key) + len(value)
			value = encodeMetadata(value)
		}
		attributes.Set(name, value)
	}
	attributes.Set("Content-Type", cmp.Or(attributes.Get("Content-Type"), "binary/octet-stream"))
	attributes.Set(cipher, cmp.Or(attributes.Get(cipher), defaultCipher))
	if attributes.Get(storageClass) == "STANDARD" {
		attributes.Del(storageClass) // S3 returns only the others
	}
	switch {
	case size > maxMetadata:
		return nil, gofakes3.ErrMetadataTooLarge
	case !redirectSyntax.MatchString(attributes.Get(redirect)):
		return nil, gofakes3.ErrorMessage("InvalidRedirectLocation", "expected a redirect to a path or an HTTP URL")
	case attributes.Get(kmsKey) != "" && attributes.Get(cipher) == defaultCipher:
		return nil, gofakes3.ErrorMessage(gofakes3.ErrInvalidArgument, "expected aws:kms encryption with a KMS key")
	}
	return attributes, nil
}

// encodeMetadata returns a value as S3 does: read as Latin-1, and in RFC 2047's form unless it is ASCII.
func encodeMetadata(value string) string {
	var latin []rune
	for _, b := range []byte(value) {
		latin = append(latin, rune(b))
	}
	return mime.BEncoding.Encode("UTF-8", string(latin))
}

// storedHeader returns the attributes, the ETag and the checksum of an existing object.
func (s *Store) storedHeader(bucket, key string) http.Header {
	stored, _ := s.backend.HeadObject(bucket, key)
	header := http.Header{}
	for name, value := range stored.Metadata {
		header.Set(name, value)
	}
	return header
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
	class := object.Metadata[storageClass]
	if r.Op != s3op.HeadObject && (class == "GLACIER" || class == "DEEP_ARCHIVE") {
		return failure(errArchived)
	}
	header.Set("Range", byteRange(header.Get("Range"), object.Size))
	resp := s.forward(r)
	resp.Header.Set("ETag", object.Metadata["ETag"])
	if header.Get(checksumMode) == "" || resp.Status != http.StatusOK {
		maps.DeleteFunc(resp.Header, func(name string, _ []string) bool { return payload.has(name) })
	}
	return resp
}

var rangeSyntax = regexp.MustCompile(`^bytes=(\d*)-(\d*)$`)

// byteRange adapts a Range header for gofakes3, which rejects a suffix that is longer than the
// object, and overflows on a large end. S3 ignores anything but one well-formed range.
func byteRange(value string, size int64) string {
	match := rangeSyntax.FindStringSubmatch(value)
	if match == nil || value == "bytes=-" {
		return ""
	}
	first, _ := strconv.ParseInt(match[1], 10, 64)
	last, _ := strconv.ParseInt(match[2], 10, 64)
	switch {
	case match[2] != "" && first > last:
		return ""
	case last > size:
		return fmt.Sprintf("bytes=%s-%d", match[1], size)
	}
	return value
}

// write stores o under the key of r, if the conditions of r hold.
func (s *Store) write(r request, o object) Response {
	before, _ := s.backend.HeadObject(r.Bucket, r.Key)
	if err := check(r.raw.Header, before); err != nil {
		return failure(err)
	}
	r.raw = &http.Request{Method: http.MethodPut, URL: new(url.URL), Header: o.attributes.Clone()}
	r.body = o.data
	resp := s.forward(r)
	if resp.Code != "" {
		return resp
	}
	resp.Header = encryption.from(o.attributes)
	after, _ := s.backend.HeadObject(r.Bucket, r.Key) // s3mem returns the stored map
	after.Metadata["Last-Modified"] = o.LastModified.UTC().Format(http.TimeFormat)
	digests := map[string]string{
		"ETag":                        o.ETag,
		o.Checksum.algorithm.header(): o.Checksum.value,
		checksumType:                  string(o.ChecksumType),
	}
	for name, value := range digests {
		after.Metadata[name] = value
		resp.Header.Set(name, value)
	}
	return resp
}

func (s *Store) put(r request) Response {
	attributes, err := attributesIn(r.raw.Header)
	if err != nil {
		return failure(err)
	}
	if r.checksum.value == "" {
		r.checksum = defaultAlgorithm.sum(r.body)
	}
	return s.write(r, newObject(attributes, r.body, r.checksum))
}

// readSource reads the whole source of a copy, with its conditions.
func (s *Store) readSource(r request) (source request, resp Response) {
	escaped, version, _ := strings.Cut(r.raw.Header.Get(copySource), "?")
	path, _ := url.QueryUnescape(escaped)
	source.raw = &http.Request{Method: http.MethodGet, URL: new(url.URL), Header: http.Header{}}
	source.Bucket, source.Key, _ = strings.Cut(strings.TrimPrefix(path, "/"), "/")
	switch {
	case version != "" && version != "versionId=null", strings.HasPrefix(path, "arn:"):
		return source, failure(unsupported("a copy from a version or an access point"))
	case source.Key == "":
		return source, failure(gofakes3.ErrorMessagef(gofakes3.ErrInvalidArgument, "expected bucket/key, found %q", escaped))
	}
	for _, name := range readConditions {
		source.raw.Header[name] = r.raw.Header[copySource+"-"+name]
	}
	resp = s.read(source)
	switch resp.Code {
	case gofakes3.ErrNotModified:
		resp = failure(gofakes3.ErrPreconditionFailed)
	case gofakes3.ErrNoSuchKey:
		resp.Missing = source.Object()
	}
	return source, resp
}

func (s *Store) copy(r request) Response {
	source, content := s.readSource(r)
	if content.Code != "" {
		return content
	}
	header := r.raw.Header
	replaces := header.Get(metadataDirective) == "REPLACE"
	changes := replaces || len(settings.from(header)) > 0 || header.Get(checksumAlgorithm) != ""
	if source.Object() == r.Object() && !changes {
		const message = "a copy onto its source must change the metadata with the directive REPLACE, or a setting"
		return failure(gofakes3.ErrorMessage(errInvalidRequest, message))
	}
	stored := s.storedHeader(source.Bucket, source.Key)
	if !replaces {
		header = slices.Concat(settings, fields{tagging}).from(header)
	}
	attributes, err := attributesIn(header)
	if err != nil {
		return failure(err)
	}
	if !replaces {
		maps.Copy(attributes, metadata.from(stored))
	}
	if r.raw.Header.Get(taggingDirective) != "REPLACE" {
		attributes.Set(tagging, stored.Get(tagging))
	}
	old, _ := checksumIn(stored)
	sum := cmp.Or(requestedAlgorithm(r.raw.Header.Get(checksumAlgorithm)), old.algorithm).sum(content.Body)
	o := newObject(attributes, content.Body, sum)
	if resp := s.write(r, o); resp.Code != "" {
		return resp
	}
	return o.response("CopyObjectResult", attributes)
}

func (s *Store) deleteObject(r request) Response {
	before, _ := s.backend.HeadObject(r.Bucket, r.Key)
	if err := check(r.raw.Header, before); err != nil {
		return failure(err)
	}
	resp := s.forward(r)
	if before != nil && resp.Code == "" {
		resp.Deleted = []string{r.Object()}
	}
	return resp
}

func (s *Store) deleteObjects(r request) Response {
	if r.checksum.value == "" && r.raw.Header.Get("Content-MD5") == "" {
		return failure(gofakes3.ErrorMessage(errInvalidRequest, "expected Content-MD5 or a checksum"))
	}
	var list struct {
		Objects []struct {
			gofakes3.ObjectID
			Conditions []xml.Name `xml:",any"`
		} `xml:"Object"`
	}
	err := xml.Unmarshal(r.body, &list)
	if err != nil || len(list.Objects) == 0 || len(list.Objects) > maxDeletions {
		return failure(gofakes3.ErrMalformedXML)
	}
	var deleted []string
	for _, object := range list.Objects {
		if cmp.Or(object.VersionID, "null") != "null" || len(object.Conditions) > 0 {
			return failure(unsupported("a version or a condition in DeleteObjects"))
		}
		if _, err := s.backend.HeadObject(r.Bucket, object.Key); err == nil {
			deleted = append(deleted, r.Bucket+"/"+object.Key)
		}
	}
	resp := s.forward(r)
	resp.Deleted = slices.Compact(slices.Sorted(slices.Values(deleted)))
	return resp
}
