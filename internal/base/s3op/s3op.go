// Package s3op tells which operation of S3 an HTTP request is.
package s3op

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// An Op is an operation, by its name in S3's reference. It is empty if it is unknown.
type Op string

// The operations that other packages refer to. Both versions of ListObjects have one name.
const (
	CreateBucket            Op = "CreateBucket"
	HeadBucket              Op = "HeadBucket"
	ListObjects             Op = "ListObjects"
	GetObject               Op = "GetObject"
	HeadObject              Op = "HeadObject"
	PutObject               Op = "PutObject"
	CopyObject              Op = "CopyObject"
	DeleteObject            Op = "DeleteObject"
	DeleteObjects           Op = "DeleteObjects"
	GetObjectTagging        Op = "GetObjectTagging"
	PutObjectTagging        Op = "PutObjectTagging"
	DeleteObjectTagging     Op = "DeleteObjectTagging"
	CreateMultipartUpload   Op = "CreateMultipartUpload"
	UploadPart              Op = "UploadPart"
	UploadPartCopy          Op = "UploadPartCopy"
	CompleteMultipartUpload Op = "CompleteMultipartUpload"
	AbortMultipartUpload    Op = "AbortMultipartUpload"
	ListParts               Op = "ListParts"
	ListMultipartUploads    Op = "ListMultipartUploads"
)

// Stores reports whether the operation creates or replaces an object.
func (op Op) Stores() bool {
	return op == PutObject || op == CopyObject || op == CompleteMultipartUpload
}

// A route selects operations by a method and the parameters that are not mere arguments.
type route struct{ method, selectors string }

var routes = map[route]struct{ onBucket, onObject Op }{
	{"GET", ""}:                    {ListObjects, GetObject},
	{"HEAD", ""}:                   {HeadBucket, HeadObject},
	{"PUT", ""}:                    {CreateBucket, PutObject},
	{"DELETE", ""}:                 {"DeleteBucket", DeleteObject},
	{"POST", "delete"}:             {DeleteObjects, ""},
	{"GET", "location"}:            {"GetBucketLocation", ""},
	{"GET", "versioning"}:          {"GetBucketVersioning", ""},
	{"GET", "tagging"}:             {"GetBucketTagging", GetObjectTagging},
	{"PUT", "tagging"}:             {"", PutObjectTagging},
	{"DELETE", "tagging"}:          {"", DeleteObjectTagging},
	{"GET", "uploads"}:             {ListMultipartUploads, ""},
	{"POST", "uploads"}:            {"", CreateMultipartUpload},
	{"PUT", "partNumber&uploadId"}: {"", UploadPart},
	{"GET", "uploadId"}:            {"", ListParts},
	{"POST", "uploadId"}:           {"", CompleteMultipartUpload},
	{"DELETE", "uploadId"}:         {"", AbortMultipartUpload},
}

var copies = map[Op]Op{PutObject: CopyObject, UploadPart: UploadPartCopy}

// isArgument reports whether a query parameter leaves the operation as it is.
func isArgument(name string) bool {
	switch name {
	case "prefix", "delimiter", "start-after", "continuation-token", "fetch-owner", "list-type", "encoding-type":
		return true
	case "marker", "key-marker", "upload-id-marker", "part-number-marker", "versionId":
		return true
	case "Signature", "Expires", "AWSAccessKeyId":
		return true
	}
	group, _, _ := strings.Cut(strings.ToLower(name), "-")
	return group == "x" || group == "response" || group == "max"
}

// amazon holds the endpoints of the default region. Clients differ in which one they use.
var amazon = []string{"s3.amazonaws.com", "s3.us-east-1.amazonaws.com", "s3.dualstack.us-east-1.amazonaws.com"}

// Names returns all domain names of a server.
func Names(server string) []string {
	if slices.Contains(amazon, server) {
		return amazon
	}
	return []string{server}
}

// A Request is what an HTTP request asks for.
type Request struct {
	Op          Op
	Bucket, Key string // either may be empty

	method, prefix string
}

// Parse describes a request to the server with a name, whose subdomains are buckets.
func Parse(server string, r *http.Request) Request {
	path := strings.TrimPrefix(r.URL.Path, "/")
	host, _, _ := strings.Cut(r.Host, ":")
	for _, name := range Names(server) {
		if bucket, ok := strings.CutSuffix(host, "."+name); ok {
			path = bucket + "/" + path
		}
	}
	query := r.URL.Query()
	parsed := Request{method: r.Method, prefix: query.Get("prefix")}
	parsed.Bucket, parsed.Key, _ = strings.Cut(path, "/")

	selectors := slices.DeleteFunc(slices.Sorted(maps.Keys(query)), isArgument)
	ops := routes[route{r.Method, strings.Join(selectors, "&")}]
	switch {
	case parsed.Bucket == "" && r.Method == http.MethodGet:
		parsed.Op = "ListBuckets"
	case parsed.Key == "":
		parsed.Op = ops.onBucket
	case r.Header.Get("X-Amz-Copy-Source") != "":
		parsed.Op = copies[ops.onObject]
	default:
		parsed.Op = ops.onObject
	}
	return parsed
}

// Object returns "bucket/key".
func (r Request) Object() string { return r.Bucket + "/" + r.Key }

// String returns the operation with its key or prefix, as in "PutObject /bucket/key".
func (r Request) String() string {
	if r.Bucket == "" {
		return cmp.Or(string(r.Op), r.method)
	}
	subject := url.URL{Path: "/" + r.Bucket + "/" + cmp.Or(r.Key, r.prefix)}
	return cmp.Or(string(r.Op), r.method) + " " + subject.EscapedPath()
}
