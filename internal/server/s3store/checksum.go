package s3store

import (
	"bufio"
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"io"
	"net/http"
	"net/http/httputil"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"

	"github.com/dstkit/dst/internal/base/s3op"
)

// An algorithm is a kind of checksum, by its name in S3's reference.
type algorithm string

const (
	algorithms                 = "CRC32 CRC32C CRC64NVME SHA1 SHA256"
	defaultAlgorithm algorithm = "CRC64NVME"
)

// A coverage is the type of an object's checksum.
type coverage string

const (
	fullObject coverage = "FULL_OBJECT" // of the data
	composite  coverage = "COMPOSITE"   // of the checksums of the parts
)

// requestedAlgorithm returns the algorithm that a header names, or "".
func requestedAlgorithm(value string) algorithm { return algorithm(strings.ToUpper(value)) }

func (a algorithm) header() string { return http.CanonicalHeaderKey("X-Amz-Checksum-" + string(a)) }

func (a algorithm) sum(data []byte) checksum {
	hash := gofakes3.NewChecksumHash(a.header())
	hash.Write(data)
	return checksum{algorithm: a, value: base64.StdEncoding.EncodeToString(hash.Sum(nil))}
}

// A checksum has a value in base 64. The zero checksum stands for none.
type checksum struct {
	algorithm algorithm
	value     string
}

// MarshalXML writes an element such as ChecksumCRC32.
func (c checksum) MarshalXML(e *xml.Encoder, start xml.StartElement) error {
	if c.value == "" {
		return nil
	}
	start.Name.Local = "Checksum" + string(c.algorithm)
	return e.EncodeElement(c.value, start)
}

// UnmarshalXML reads an element such as ChecksumCRC32.
func (c *checksum) UnmarshalXML(d *xml.Decoder, start xml.StartElement) error {
	c.algorithm = algorithm(strings.TrimPrefix(start.Name.Local, "Checksum"))
	return d.DecodeElement(&c.value, &start)
}

// checksumIn returns the checksum that header holds, if any.
func checksumIn(header http.Header) (found checksum, err error) {
	for name := range strings.FieldsSeq(algorithms) {
		value := header.Get(algorithm(name).header())
		if value == "" {
			continue
		}
		if found.value != "" {
			return found, gofakes3.ErrorMessagef(errInvalidRequest, "expected one checksum, found %s and %s", found.algorithm, name)
		}
		found = checksum{algorithm: algorithm(name), value: value}
	}
	return found, nil
}

// receive decodes the body, verifies all digests of it, and sets r.checksum.
func (r *request) receive() error {
	if !accepted[r.Op].has(sdkAlgorithm) { // the operation has no payload
		return nil
	}
	header := r.raw.Header
	payloadHash := header.Get("X-Amz-Content-Sha256")
	signed, _ := hex.DecodeString(payloadHash)
	switch {
	case strings.HasPrefix(payloadHash, "STREAMING-"):
		if err := r.decodeChunks(); err != nil {
			return err
		}
	case header.Get(trailer) != "":
		return gofakes3.ErrorMessage(errInvalidRequest, "expected a STREAMING payload with X-Amz-Trailer")
	case r.raw.ContentLength < 0 && (r.Op == s3op.PutObject || r.Op == s3op.UploadPart):
		return gofakes3.ErrMissingContentLength
	case len(signed) == sha256.Size && [sha256.Size]byte(signed) != sha256.Sum256(r.body):
		return gofakes3.ErrorCode("XAmzContentSHA256Mismatch")
	}
	for _, value := range header.Values("Content-MD5") {
		digest, err := base64.StdEncoding.DecodeString(value)
		if err != nil || len(digest) != md5.Size {
			return gofakes3.ErrInvalidDigest
		}
		if [md5.Size]byte(digest) != md5.Sum(r.body) {
			return gofakes3.ErrBadDigest
		}
	}
	var err error
	r.checksum, err = checksumIn(header)
	if err != nil || r.Op == s3op.CompleteMultipartUpload { // its checksum is of the object
		return err
	}
	return r.checksum.verify(r.body, requestedAlgorithm(header.Get(sdkAlgorithm)))
}

// verify compares c with the data, and with the algorithm that the client has announced, if any.
func (c checksum) verify(data []byte, announced algorithm) error {
	if c.value == "" && announced != "" {
		return gofakes3.ErrorMessagef(errInvalidRequest, "expected a %s checksum, found none", announced)
	}
	if c.value == "" {
		return nil
	}
	actual := c.algorithm.sum(data)
	_, err := base64.StdEncoding.DecodeString(c.value)
	switch {
	case err != nil || len(c.value) != len(actual.value):
		return gofakes3.ErrorMessagef(errInvalidRequest, "expected a %s checksum in base 64, found %q", c.algorithm, c.value)
	case c != actual || announced != "" && announced != c.algorithm:
		return gofakes3.ErrBadDigest
	}
	return nil
}

// decodeChunks removes the aws-chunked encoding of the body, and moves its trailer to the header.
func (r *request) decodeChunks() error {
	encoded := bufio.NewReader(bytes.NewReader(r.body))
	data, err := io.ReadAll(httputil.NewChunkedReader(encoded))
	if err != nil || strconv.Itoa(len(data)) != r.raw.Header.Get(decodedLength) {
		return gofakes3.ErrIncompleteBody
	}
	r.body = data
	announced := http.CanonicalHeaderKey(r.raw.Header.Get(trailer))
	if announced != "" && gofakes3.NewChecksumHash(announced) == nil {
		return unsupported(announced)
	}
	var found []string
	rest, _ := io.ReadAll(encoded)
	for line := range strings.Lines(string(rest)) {
		name, value, ok := strings.Cut(line, ":")
		if ok && name != "x-amz-trailer-signature" {
			found = append(found, http.CanonicalHeaderKey(name))
			r.raw.Header.Set(name, strings.TrimSpace(value))
		}
	}
	if strings.Join(found, ",") != announced {
		return gofakes3.ErrorMessagef("MalformedTrailerError", "expected the trailer %q, found %q", announced, found)
	}
	return nil
}
