package s3store

import (
	"bytes"
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"

	"github.com/dstkit/dst/internal/base/s3op"
)

const minPart = 5 << 20 // bytes, except for the last part

// An upload is a multipart upload in progress. Its exported fields appear in listings.
type upload struct {
	Key               string
	ID                int `xml:"UploadId"`
	Initiated         gofakes3.ContentTime
	Initiator, Owner  *gofakes3.UserInfo
	StorageClass      gofakes3.StorageClass
	ChecksumAlgorithm algorithm `xml:",omitempty"` // only if the client has chosen one
	ChecksumType      coverage  `xml:",omitempty"` // likewise

	attributes http.Header // of the object
	parts      map[int]part
}

// A part belongs to an upload. Its exported fields appear in requests and responses.
type part struct {
	PartNumber   int `xml:",omitempty"`
	ETag         string
	Size         int
	LastModified gofakes3.ContentTime
	Checksum     checksum `xml:",any"` // only with the upload's ChecksumAlgorithm

	data []byte
}

func (s *Store) createUpload(r request) Response {
	attributes, err := attributesIn(r.raw.Header)
	if err != nil {
		return failure(err)
	}
	if len(r.Key) > gofakes3.KeySizeLimit {
		return failure(gofakes3.ErrKeyTooLong)
	}
	u := &upload{
		Key:               r.Key,
		Initiated:         now(),
		Initiator:         owner,
		Owner:             owner,
		StorageClass:      gofakes3.StorageClass(attributes.Get(storageClass)),
		ChecksumAlgorithm: requestedAlgorithm(r.raw.Header.Get(checksumAlgorithm)),
		attributes:        attributes,
		parts:             map[int]part{},
	}
	types := checksumTypes[u.ChecksumAlgorithm]
	u.ChecksumType = cmp.Or(coverage(r.raw.Header.Get(checksumType)), types[0])
	if !slices.Contains(types, u.ChecksumType) {
		const format = "the algorithm %q has no checksums of type %s"
		return failure(gofakes3.ErrorMessagef(errInvalidRequest, format, u.ChecksumAlgorithm, u.ChecksumType))
	}
	resp := s.forward(r) // validates the tags, and chooses an ID
	var created struct {
		ID int `xml:"UploadId"`
	}
	if resp.Code != "" || xml.Unmarshal(resp.Body, &created) != nil {
		return resp
	}
	u.ID = created.ID
	s.uploads[r.Bucket] = append(s.uploads[r.Bucket], u)
	maps.Copy(resp.Header, encryption.from(attributes))
	if u.ChecksumAlgorithm != "" {
		resp.Header.Set(checksumAlgorithm, string(u.ChecksumAlgorithm))
		resp.Header.Set(checksumType, string(u.ChecksumType))
	}
	return resp
}

// checksumTypes holds the types that an upload can have with each algorithm, the default first.
var checksumTypes = map[algorithm][]coverage{
	"":          {""},
	"CRC32":     {composite, fullObject},
	"CRC32C":    {composite, fullObject},
	"CRC64NVME": {fullObject},
	"SHA1":      {composite},
	"SHA256":    {composite},
}

// continueUpload performs a request that names an upload.
func (s *Store) continueUpload(r request) Response {
	id := r.query.Get("uploadId")
	completion := r.Object() + "?" + id + string(r.body)
	if result, ok := s.completed[completion]; ok && r.Op == s3op.CompleteMultipartUpload {
		return success(result) // S3 lets a client retry after a lost response
	}
	uploads := s.uploads[r.Bucket]
	i := slices.IndexFunc(uploads, func(u *upload) bool { return u.Key == r.Key && strconv.Itoa(u.ID) == id })
	if i < 0 {
		return failure(gofakes3.ErrNoSuchUpload)
	}
	switch r.Op {
	case s3op.UploadPart:
		return uploads[i].putPart(r)
	case s3op.UploadPartCopy:
		return s.copyPart(r, uploads[i])
	case s3op.ListParts:
		return uploads[i].listParts(r)
	case s3op.CompleteMultipartUpload:
		resp := s.complete(r, uploads[i])
		if resp.Code != "" {
			return resp
		}
		s.completed[completion] = resp.Body
		s.uploads[r.Bucket] = slices.Delete(uploads, i, i+1)
		return resp
	default: // AbortMultipartUpload
		s.uploads[r.Bucket] = slices.Delete(uploads, i, i+1)
		return Response{Status: http.StatusNoContent, Header: http.Header{}}
	}
}

// add stores data as the part that r names.
func (u *upload) add(r request, data []byte) (part, error) {
	number, _ := strconv.Atoi(r.query.Get("partNumber"))
	if number < 1 || number > gofakes3.MaxUploadPartNumber {
		return part{}, gofakes3.ErrorMessage(gofakes3.ErrInvalidArgument, "expected a part number from 1 to 10000")
	}
	p := part{PartNumber: number, ETag: etag(u.attributes, data), Size: len(data), LastModified: now(), data: data}
	if u.ChecksumAlgorithm != "" {
		p.Checksum = u.ChecksumAlgorithm.sum(data)
	}
	u.parts[number] = p
	return p, nil
}

func (u *upload) putPart(r request) Response {
	mustMatch := u.ChecksumType == composite || u.ChecksumType == fullObject && r.checksum.value != ""
	if mustMatch && r.checksum.algorithm != u.ChecksumAlgorithm {
		const format = "expected a part with the upload's checksum algorithm %s, found %q"
		return failure(gofakes3.ErrorMessagef(errInvalidRequest, format, u.ChecksumAlgorithm, r.checksum.algorithm))
	}
	p, err := u.add(r, r.body)
	if err != nil {
		return failure(err)
	}
	resp := Response{Status: http.StatusOK, Header: encryption.from(u.attributes)}
	resp.Header.Set("ETag", p.ETag)
	if sum := cmp.Or(p.Checksum, r.checksum); sum.value != "" {
		resp.Header.Set(sum.algorithm.header(), sum.value)
	}
	return resp
}

func (s *Store) copyPart(r request, u *upload) Response {
	_, source := s.readSource(r)
	if source.Code != "" {
		return source
	}
	data := source.Body
	if span := r.raw.Header.Get(copyRange); span != "" {
		var first, last uint
		_, err := fmt.Sscanf(span, "bytes=%d-%d\n", &first, &last)
		if err != nil || first > last || last >= uint(len(data)) {
			const format = "expected a range bytes=first-last within the source's %d bytes, found %q"
			return failure(gofakes3.ErrorMessagef(gofakes3.ErrInvalidArgument, format, len(data), span))
		}
		isWhole := last-first+1 == uint(len(data))
		if len(data) <= minPart && !isWhole {
			return failure(gofakes3.ErrorMessagef(errInvalidRequest, "expected a source of over 5 MiB for a range, found %d bytes", len(data)))
		}
		data = bytes.Clone(data[first : last+1])
	}
	p, err := u.add(r, data)
	if err != nil {
		return failure(err)
	}
	return result{ETag: p.ETag, LastModified: p.LastModified, Checksum: p.Checksum}.response("CopyPartResult", u.attributes)
}

// listedParts returns the parts that the body of a completion lists.
func (u *upload) listedParts(body []byte) (parts []part, err error) {
	var list struct{ Part []part }
	if err := xml.Unmarshal(body, &list); err != nil || len(list.Part) == 0 {
		return nil, gofakes3.ErrMalformedXML
	}
	previous := 0
	for _, listed := range list.Part {
		if listed.PartNumber <= previous || u.ChecksumType == composite && listed.PartNumber != previous+1 {
			return nil, gofakes3.ErrInvalidPartOrder
		}
		previous = listed.PartNumber
	}
	for i, listed := range list.Part {
		p, ok := u.parts[listed.PartNumber]
		switch {
		case !ok || strings.Trim(listed.ETag, `"`) != strings.Trim(p.ETag, `"`):
			return nil, gofakes3.ErrInvalidPart
		case listed.Checksum.value == "" && u.ChecksumType == composite:
			return nil, gofakes3.ErrorMessagef(errInvalidRequest, "expected the checksum of part %d", p.PartNumber)
		case listed.Checksum.value != "" && listed.Checksum != p.Checksum:
			const format = "part %d has another checksum, or the upload was created without this algorithm"
			return nil, gofakes3.ErrorMessagef(gofakes3.ErrInvalidPart, format, p.PartNumber)
		case p.Size < minPart && i < len(list.Part)-1:
			return nil, gofakes3.ErrorCode("EntityTooSmall")
		}
		parts = append(parts, p)
	}
	return parts, nil
}

// assemble returns the object that consists of parts.
func (u *upload) assemble(parts []part) object {
	var contents [][]byte
	var digests, sums []byte
	for _, p := range parts {
		digest, _ := hex.DecodeString(strings.Trim(p.ETag, `"`))
		sum, _ := base64.StdEncoding.DecodeString(p.Checksum.value)
		contents = append(contents, p.data)
		digests = append(digests, digest...)
		sums = append(sums, sum...)
	}
	o := object{attributes: u.attributes, data: slices.Concat(contents...)}
	o.ETag = fmt.Sprintf(`"%x-%d"`, md5.Sum(digests), len(parts))
	o.LastModified = u.Initiated
	o.ChecksumType = cmp.Or(u.ChecksumType, fullObject)
	if o.ChecksumType == composite {
		o.Checksum = u.ChecksumAlgorithm.sum(sums)
		o.Checksum.value += fmt.Sprint("-", len(parts))
	} else {
		o.Checksum = cmp.Or(u.ChecksumAlgorithm, defaultAlgorithm).sum(o.data)
	}
	return o
}

func (s *Store) complete(r request, u *upload) Response {
	parts, err := u.listedParts(r.body)
	if err != nil {
		return failure(err)
	}
	o := u.assemble(parts)
	size := strconv.Itoa(len(o.data))
	if expected := cmp.Or(r.raw.Header.Get(objectSize), size); expected != size {
		return failure(gofakes3.ErrorMessagef(errInvalidRequest, "expected an object of %s bytes, found %s", expected, size))
	}
	// S3 verifies only a checksum that the upload was created for. It may lack the number of parts.
	short := o.Checksum
	short.value, _, _ = strings.Cut(short.value, "-")
	wrongSum := u.ChecksumAlgorithm != "" && !slices.Contains([]checksum{{}, o.Checksum, short}, r.checksum)
	wrongType := cmp.Or(coverage(r.raw.Header.Get(checksumType)), u.ChecksumType) != u.ChecksumType
	if wrongSum || wrongType {
		return failure(gofakes3.ErrBadDigest)
	}
	if resp := s.write(r, o); resp.Code != "" {
		return resp
	}
	scheme := "http"
	if r.raw.TLS != nil {
		scheme = "https"
	}
	o.Location = scheme + "://" + r.raw.Host + r.raw.URL.EscapedPath()
	o.Bucket = r.Bucket
	o.Key = r.Key
	return o.response("CompleteMultipartUploadResult", u.attributes)
}
