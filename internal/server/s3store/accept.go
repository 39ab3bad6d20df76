package s3store

import (
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/johannesboyne/gofakes3"

	"github.com/dstkit/dst/internal/base/s3op"
)

// A fields value lists names of headers and query parameters. A final * matches any suffix.
type fields []string

func (f fields) has(name string) bool {
	return slices.ContainsFunc(f, func(field string) bool {
		prefix, isPattern := strings.CutSuffix(field, "*")
		return name == field || isPattern && strings.HasPrefix(name, prefix)
	})
}

// from returns the part of header that f lists.
func (f fields) from(header http.Header) http.Header {
	part := header.Clone()
	maps.DeleteFunc(part, func(name string, _ []string) bool { return !f.has(name) })
	return part
}

var (
	// everywhere holds signatures, the parameters that select an operation, and what S3 ignores for
	// the owner of an ordinary bucket.
	everywhere = fields{
		"X-Amz-Date", "X-Amz-Content-Sha256", "X-Amz-Security-Token", "X-Amz-Algorithm", "X-Amz-Credential",
		"X-Amz-Expires", "X-Amz-Signedheaders", "X-Amz-Signature", "AWSAccessKeyId", "Expires", "Signature",
		"delete", "location", "partNumber", "tagging", "uploadId", "uploads", "versioning",
		"x-*", "X-Amz-Api-Version", "X-Amz-Request-Payer", "X-Amz-Te", "X-Amz-User-Agent",
	}

	// A copy takes metadata from its source by default, but never settings.
	metadata = fields{
		"Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Type", "Expires",
		userMetadata + "*",
	}
	settings   = slices.Concat(encryption, fields{storageClass, redirect})
	encryption = fields{cipher, kmsKey, cipher + "-Context", cipher + "-Bucket-Key-Enabled"}

	// MinIO's client also sends checksumAlgorithm and checksumType with a body, where S3 ignores them.
	payload = fields{
		"X-Amz-Checksum-Crc32", "X-Amz-Checksum-Crc32c", "X-Amz-Checksum-Crc64nvme", "X-Amz-Checksum-Sha1",
		"X-Amz-Checksum-Sha256", sdkAlgorithm, trailer, decodedLength, checksumAlgorithm, checksumType,
	}
	overrides = fields{
		"response-cache-control", "response-content-disposition", "response-content-encoding",
		"response-content-language", "response-content-type", "response-expires",
	}
	creation       = slices.Concat(metadata, settings, fields{tagging, "X-Amz-Acl", checksumAlgorithm})
	etagConditions = fields{"If-Match", "If-None-Match"}
	readConditions = slices.Concat(etagConditions, fields{"If-Modified-Since", "If-Unmodified-Since"})
	reading        = slices.Concat(readConditions, overrides, fields{checksumMode, "versionId"})
	copying        = fields{copySource, copySource + "-If-*"}
	listing        = fields{"prefix", "delimiter", "encoding-type", "X-Amz-Optional-Object-Attributes"}
	listingV1      = fields{"marker"}
	listingV2      = fields{"list-type", "continuation-token", "start-after", "fetch-owner"}
)

// accepted holds what each operation takes besides the fields in everywhere. MinIO's client repeats
// the encryption of an upload in its completion.
var accepted = map[s3op.Op]fields{
	s3op.CreateBucket:            {"X-Amz-Acl", "X-Amz-Object-Ownership", "X-Amz-Bucket-Object-Lock-Enabled"},
	s3op.ListObjects:             slices.Concat(listing, fields{"max-keys"}),
	s3op.GetObject:               reading,
	s3op.HeadObject:              reading,
	s3op.PutObject:               slices.Concat(creation, payload, etagConditions),
	s3op.CopyObject:              slices.Concat(creation, copying, etagConditions, fields{metadataDirective, taggingDirective}),
	s3op.DeleteObject:            {"If-Match", "versionId", "X-Amz-Bypass-Governance-Retention"},
	s3op.DeleteObjects:           slices.Concat(payload, fields{"X-Amz-Bypass-Governance-Retention"}),
	s3op.GetObjectTagging:        {"versionId"},
	s3op.PutObjectTagging:        slices.Concat(payload, fields{"versionId"}),
	s3op.DeleteObjectTagging:     {"versionId"},
	s3op.CreateMultipartUpload:   slices.Concat(creation, fields{checksumType}),
	s3op.UploadPart:              payload,
	s3op.UploadPartCopy:          slices.Concat(copying, fields{copyRange}),
	s3op.CompleteMultipartUpload: slices.Concat(payload, etagConditions, encryption, fields{objectSize}),
	s3op.ListParts:               {"max-parts", "part-number-marker"},
	s3op.ListMultipartUploads:    slices.Concat(listing, fields{"max-uploads", "key-marker", "upload-id-marker"}),
}

// choices holds the values of the fields that take only a few, and the error for any other.
var choices = map[string]struct {
	values    string
	otherwise gofakes3.ErrorCode
}{
	"encoding-type":                     {values: "url", otherwise: gofakes3.ErrInvalidArgument},
	"list-type":                         {values: "2", otherwise: gofakes3.ErrInvalidArgument},
	"versionId":                         {values: "null", otherwise: gofakes3.ErrNotImplemented},
	"X-Amz-Acl":                         {values: "private bucket-owner-full-control", otherwise: gofakes3.ErrNotImplemented},
	"X-Amz-Bucket-Object-Lock-Enabled":  {values: "false", otherwise: gofakes3.ErrNotImplemented},
	"X-Amz-Bypass-Governance-Retention": {values: "false", otherwise: gofakes3.ErrNotImplemented},
	"X-Amz-Object-Ownership":            {values: "BucketOwnerEnforced", otherwise: gofakes3.ErrNotImplemented},
	checksumAlgorithm:                   {values: algorithms, otherwise: gofakes3.ErrNotImplemented},
	sdkAlgorithm:                        {values: algorithms, otherwise: gofakes3.ErrNotImplemented},
	checksumMode:                        {values: "ENABLED", otherwise: errInvalidRequest},
	checksumType:                        {values: "COMPOSITE FULL_OBJECT", otherwise: errInvalidRequest},
	cipher:                              {values: "AES256 aws:kms aws:kms:dsse", otherwise: gofakes3.ErrInvalidArgument},
	metadataDirective:                   {values: "COPY REPLACE", otherwise: gofakes3.ErrInvalidArgument},
	taggingDirective:                    {values: "COPY REPLACE", otherwise: gofakes3.ErrInvalidArgument},
	storageClass: {
		values:    "STANDARD REDUCED_REDUNDANCY STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER_IR GLACIER DEEP_ARCHIVE",
		otherwise: "InvalidStorageClass",
	},
}

// accept returns an error unless the store understands the operation and all of its fields.
func (r request) accept() error {
	if r.Op == "" || slices.Contains(r.query["uploadId"], "") {
		return unsupported("this operation")
	}
	version := listingV1
	if r.query.Has("list-type") {
		version = listingV2
	}
	known := slices.Concat(everywhere, accepted[r.Op], version)
	given := fields{"X-Amz-*", "If-*"}.from(r.raw.Header) // S3 ignores other unknown headers
	maps.Copy(given, r.query)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		value := strings.Join(given[name], ",")
		choice, isChoice := choices[name]
		if name == checksumAlgorithm || name == sdkAlgorithm {
			value = strings.ToUpper(value)
		}
		switch {
		case value == "": // as if absent
		case !known.has(name):
			return unsupported(name)
		case isChoice && !slices.Contains(strings.Fields(choice.values), value):
			return gofakes3.ErrorMessagef(choice.otherwise, "%s: expected one of [%s], found %q", name, choice.values, value)
		case r.Op.Stores() && isReadCondition(name, value):
			return unsupported(name + ": " + value) // nor does S3 implement it
		}
	}
	return nil
}

// checkExpiry returns an error for a presigned URL that has expired, in either version of signatures.
func (r request) checkExpiry() error {
	const longest = 7 * 24 * 60 * 60 // seconds
	end, err := strconv.ParseInt(r.query.Get("Expires"), 10, 64)
	isPresigned := err == nil && r.query.Has("Signature")
	if value := r.raw.Header.Get("X-Amz-Expires"); value != "" && r.raw.Header.Get("X-Amz-Signature") != "" {
		signed, dateErr := time.Parse("20060102T150405Z", r.raw.Header.Get("X-Amz-Date"))
		seconds, err := strconv.ParseInt(value, 10, 64)
		if dateErr != nil || err != nil || seconds < 0 || seconds > longest {
			const format = "expected X-Amz-Date, and X-Amz-Expires of at most %d seconds, found %q"
			return gofakes3.ErrorMessagef("AuthorizationQueryParametersError", format, longest, value)
		}
		end = signed.Unix() + seconds
		isPresigned = true
	}
	if isPresigned && r.arrived.Unix() > end {
		return gofakes3.ErrorMessage(errAccessDenied, "the presigned URL has expired")
	}
	return nil
}

func unsupported(feature string) error {
	return gofakes3.ErrorMessage(gofakes3.ErrNotImplemented, feature+" is not implemented")
}

// isReadCondition reports whether a header is a condition that only a read may have.
func isReadCondition(name, value string) bool {
	switch name {
	case "If-None-Match":
		return value != "*"
	case "If-Match":
		return value == "*"
	}
	return false
}
