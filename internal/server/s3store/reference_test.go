package s3store

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/s3op"
)

// The checksums of "hello".
const (
	helloCRC32  = "NhCmhg=="
	helloCRC32C = "mnG7TA=="
	helloCRC64  = "M3eFcAZSQlc="
	helloSHA1   = "qvTGHdzF6KLavt4PO0gs2a6pQ00="
	helloSHA256 = "LPJNul+wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ="
)

const (
	headWithChecksum = "HEAD /bkt/k | X-Amz-Checksum-Mode: ENABLED"
	copyOfSource     = "PUT /bkt/k | X-Amz-Copy-Source: bkt/src"
	copyInPlace      = "PUT /bkt/src | X-Amz-Copy-Source: bkt/src"
	createUpload     = "POST /bkt/k?uploads"
	putFirstPart     = "PUT /bkt/k?uploadId=1&partNumber=1"
	copyFirstPart    = putFirstPart + " | X-Amz-Copy-Source: bkt/src"
	presigned        = "GET /bkt/src?X-Amz-Signature=s&X-Amz-Date="
	completeUpload   = "POST /bkt/k?uploadId=1"
)

// A step is a request in the form of a row. Its want field lists words of the response: the status,
// and Name=value for a header or all XML elements with a name. After a !, no word may start so.
type step struct{ send, body, want string }

func words(resp Response) []string {
	list := []string{fmt.Sprint(resp.Status)}
	values := elements(resp.Body)
	maps.Copy(values, resp.Header)
	for name, value := range values {
		list = append(list, name+"="+strings.Join(value, ","))
	}
	slices.Sort(list)
	return list
}

// listPart returns a completion whose only part holds "hello".
func listPart(number int, checksum string) string {
	const format = "<CompleteMultipartUpload><Part><PartNumber>%d</PartNumber><ETag>%s</ETag>%s</Part></CompleteMultipartUpload>"
	return fmt.Sprintf(format, number, hello, checksum)
}

func base64SHA256(data []byte) string {
	sum := sha256.Sum256(data)
	return base64.StdEncoding.EncodeToString(sum[:])
}

// reference holds what AWS's API reference says. Each list starts with the object bkt/src.
func reference() map[string][]step {
	digest := sha256.Sum256([]byte("hello"))
	compositeSum := base64SHA256(digest[:])
	listedSHA256 := "<ChecksumSHA256>" + helloSHA256 + "</ChecksumSHA256>"
	return map[string][]step{
		"copy keeps metadata": {
			{send: copyOfSource + " | X-Amz-Meta-A: 2 | X-Amz-Meta-B: 2 | Content-Type: a/b | X-Amz-Tagging: t=2",
				want: "200 ChecksumCRC32=" + helloCRC32 + " ChecksumType=FULL_OBJECT ETag=" + hello},
			{send: "HEAD /bkt/k", want: "x-amz-meta-a=1 !x-amz-meta-b Content-Type=text/plain !X-Amz-Storage !X-Amz-Website"},
			{send: "GET /bkt/k?tagging", want: "Value=1"},
		},
		"copy replaces metadata": {
			{send: copyOfSource + " | X-Amz-Metadata-Directive: REPLACE | X-Amz-Meta-B: 2", want: "200"},
			{send: "HEAD /bkt/k", want: "!x-amz-meta-a x-amz-meta-b=2 Content-Type=binary/octet-stream X-Amz-Tagging-Count=1"},
			{send: copyOfSource + " | X-Amz-Tagging-Directive: REPLACE | X-Amz-Tagging: t=2", want: "200"},
			{send: "GET /bkt/k?tagging", want: "Value=2"},
			{send: copyOfSource + " | X-Amz-Checksum-Algorithm: SHA1", want: "ChecksumSHA1=" + helloSHA1},
			{send: headWithChecksum, want: "X-Amz-Checksum-Sha1=" + helloSHA1 + " !X-Amz-Checksum-Crc32"},
			{send: copyOfSource + " | X-Amz-Metadata-Directive: replace", want: "400 Code=InvalidArgument"},
			{send: "PUT /bkt/k | X-Amz-Copy-Source: src", want: "400 Code=InvalidArgument"},
			{send: copyOfSource + "?versionId=null", want: "200"},
		},
		"copy in place": {
			{send: copyInPlace + " | X-Amz-Meta-A: 2", want: "400 Code=InvalidRequest"},
			{send: copyInPlace + " | X-Amz-Metadata-Directive: COPY", want: "400 Code=InvalidRequest"},
			{send: copyInPlace + " | X-Amz-Storage-Class: ONEZONE_IA | X-Amz-Meta-A: 2", want: "200"},
			{send: "HEAD /bkt/src", want: "x-amz-meta-a=1 X-Amz-Storage-Class=ONEZONE_IA"},
			{send: copyInPlace + " | X-Amz-Metadata-Directive: REPLACE | X-Amz-Meta-A: 2", want: "200"},
			{send: "HEAD /bkt/src", want: "x-amz-meta-a=2"},
		},
		"checksum of an object": {
			{send: "PUT /bkt/k", body: "hello", want: "X-Amz-Checksum-Crc64nvme=" + helloCRC64},
			{send: "PUT /bkt/k | X-Amz-Checksum-Crc32c: " + helloCRC32C, body: "hello", want: "X-Amz-Checksum-Crc32c=" + helloCRC32C},
			{send: "PUT /bkt/k" + chunked, body: chunks(helloCRC32), want: "X-Amz-Checksum-Crc32=" + helloCRC32},
			{send: headWithChecksum, want: "X-Amz-Checksum-Crc32=" + helloCRC32 + " X-Amz-Checksum-Type=FULL_OBJECT"},
			{send: headWithChecksum + " | Range: bytes=0-1", want: "206 !X-Amz-Checksum"},
			{send: "GET /bkt/k", want: "200 !X-Amz-Checksum"},
		},
		"wrong checksum of an object": {
			{send: "PUT /bkt/k | X-Amz-Checksum-Crc64nvme: " + helloCRC64, body: "other", want: "400 Code=BadDigest"},
			{send: "PUT /bkt/k | X-Amz-Checksum-Sha256: " + fmt.Sprintf("%x", digest), body: "hello", want: "400 Code=InvalidRequest"},
			{send: "PUT /bkt/k | X-Amz-Sdk-Checksum-Algorithm: CRC32", body: "hello", want: "400 Code=InvalidRequest"},
			{send: "PUT /bkt/k | X-Amz-Sdk-Checksum-Algorithm: SHA1 | X-Amz-Checksum-Crc32: " + helloCRC32, body: "hello",
				want: "400 Code=BadDigest"},
			{send: "PUT /bkt/k | X-Amz-Checksum-Sha1: " + helloSHA1 + chunked, body: chunks(helloCRC32), want: "400 Code=InvalidRequest"},
			{send: "PUT /bkt/k | X-Amz-Trailer: x-amz-checksum-crc32", body: "hello", want: "400 Code=InvalidRequest"},
			{send: "PUT /bkt/k" + chunked, body: "5\r\nhello\r\n0\r\n\r\n", want: "400 Code=MalformedTrailerError"},
			{send: "PUT /bkt/k" + chunked, body: "4\r\nhell\r\n0\r\n\r\n", want: "400 Code=IncompleteBody"},
			{send: "PUT /bkt/k" + chunked + " | X-Amz-Trailer:  | X-Amz-Checksum-Crc32: AAAAAA==", body: "5\r\nhello\r\n0\r\n\r\n",
				want: "400 Code=BadDigest"},
			{send: "HEAD /bkt/k", want: "404"},
		},
		"composite checksum": {
			{send: createUpload + " | X-Amz-Checksum-Algorithm: SHA256", want: "X-Amz-Checksum-Algorithm=SHA256 X-Amz-Checksum-Type=COMPOSITE"},
			{send: putFirstPart, body: "hello", want: "400 Code=InvalidRequest"},
			{send: putFirstPart + chunked, body: chunks(helloCRC32), want: "400 Code=InvalidRequest"},
			{send: putFirstPart + " | X-Amz-Checksum-Sha256: " + helloSHA256, body: "hello", want: "X-Amz-Checksum-Sha256=" + helloSHA256},
			{send: "PUT /bkt/k?uploadId=1&partNumber=2 | X-Amz-Copy-Source: bkt/src", want: "ChecksumSHA256=" + helloSHA256},
			{send: "GET /bkt/k?uploadId=1&max-parts=1",
				want: "ChecksumAlgorithm=SHA256 ChecksumSHA256=" + helloSHA256 + " IsTruncated=true NextPartNumberMarker=1"},
			{send: completeUpload, body: listPart(1, ""), want: "400 Code=InvalidRequest"},
			{send: completeUpload, body: listPart(2, listedSHA256), want: "400 Code=InvalidPartOrder"},
			{send: completeUpload, body: listPart(1, "<ChecksumSHA256>"+compositeSum+"</ChecksumSHA256>"), want: "400 Code=InvalidPart"},
			{send: completeUpload + " | X-Amz-Checksum-Sha256: " + helloSHA256, body: listPart(1, listedSHA256), want: "400 Code=BadDigest"},
			{send: completeUpload + " | X-Amz-Checksum-Type: FULL_OBJECT", body: listPart(1, listedSHA256), want: "400 Code=BadDigest"},
			{send: completeUpload + " | X-Amz-Checksum-Sha256: " + compositeSum, body: listPart(1, listedSHA256),
				want: "200 ChecksumSHA256=" + compositeSum + "-1 ChecksumType=COMPOSITE"},
			{send: headWithChecksum, want: "X-Amz-Checksum-Sha256=" + compositeSum + "-1 X-Amz-Checksum-Type=COMPOSITE"},
			{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/k", want: "ChecksumSHA256=" + helloSHA256 + " ETag=" + hello},
		},
		"full-object checksum": {
			{send: createUpload + " | X-Amz-Checksum-Type: FULL_OBJECT", want: "400 Code=InvalidRequest"},
			{send: createUpload + " | X-Amz-Checksum-Type: FULL_OBJECT | X-Amz-Checksum-Algorithm: SHA1", want: "400 Code=InvalidRequest"},
			{send: createUpload + " | X-Amz-Checksum-Type: COMPOSITE | X-Amz-Checksum-Algorithm: CRC64NVME", want: "400 Code=InvalidRequest"},
			{send: createUpload + " | X-Amz-Checksum-Type: FULL_OBJECT | X-Amz-Checksum-Algorithm: CRC32", want: "200"},
			{send: putFirstPart, body: "hello", want: "200"},
			{send: completeUpload + " | X-Amz-Checksum-Crc32: AAAAAA==", body: listPart(1, ""), want: "400 Code=BadDigest"},
			{send: completeUpload + " | X-Amz-Mp-Object-Size: 6", body: listPart(1, ""), want: "400 Code=InvalidRequest"},
			{send: "HEAD /bkt/k", want: "404"},
			{send: completeUpload + " | X-Amz-Mp-Object-Size: 5 | X-Amz-Checksum-Crc32: " + helloCRC32, body: listPart(1, ""),
				want: "200 ChecksumCRC32=" + helloCRC32 + " ChecksumType=FULL_OBJECT"},
		},
		"upload without an algorithm": {
			{send: createUpload, want: "200 !X-Amz-Checksum"},
			{send: putFirstPart + chunked, body: chunks("AAAAAA=="), want: "400 Code=BadDigest"},
			{send: putFirstPart + chunked, body: chunks(helloCRC32), want: "X-Amz-Checksum-Crc32=" + helloCRC32},
			{send: "PUT /bkt/k?uploadId=1&partNumber=10001", want: "400 Code=InvalidArgument"},
			{send: completeUpload, body: listPart(1, "<ChecksumCRC32>"+helloCRC32+"</ChecksumCRC32>"), want: "400 Code=InvalidPart"},
			{send: completeUpload, body: listPart(1, ""), want: "200 ChecksumCRC64NVME=" + helloCRC64},
		},
		"range of a copied part": {
			{send: createUpload, want: "200"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=0-5", want: "400 Code=InvalidArgument"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=1-", want: "400 Code=InvalidArgument"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=-2", want: "400 Code=InvalidArgument"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=0-1,3-4", want: "400 Code=InvalidArgument"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=1-4", want: "400 Code=InvalidRequest"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=0-4", want: "200"},
			{send: "PUT /bkt/src", body: strings.Repeat("x", minPart+1), want: "200"},
			{send: copyFirstPart + " | X-Amz-Copy-Source-Range: bytes=1-4", want: "200"},
			{send: "GET /bkt/k?uploadId=1", want: "Size=4"},
		},
		"redirect": {
			{send: "PUT /bkt/k | X-Amz-Website-Redirect-Location: x", want: "400 Code=InvalidRedirectLocation"},
			{send: "PUT /bkt/k | X-Amz-Website-Redirect-Location: https://example.com/", want: "200"},
		},
		"presigned URL": {
			{send: presigned + "19990101T000000Z&X-Amz-Expires=60", want: "403 Code=AccessDenied"},
			{send: presigned + "29990101T000000Z&X-Amz-Expires=604800", want: "200"},
			{send: presigned + "29990101T000000Z&X-Amz-Expires=604801", want: "400 Code=AuthorizationQueryParametersError"},
			{send: "GET /bkt/src?Signature=s&Expires=1", want: "403 Code=AccessDenied"},
			{send: "GET /bkt/src?Signature=s&Expires=99999999999", want: "200"},
		},
		"metadata": {
			{send: "PUT /bkt/k | X-Amz-Meta-Ab: " + strings.Repeat("x", 2046), want: "200"},
			{send: "PUT /bkt/k | X-Amz-Meta-Ab: " + strings.Repeat("x", 2047), want: "400 Code=MetadataTooLarge"},
			{send: createUpload + " | X-Amz-Meta-Ab: " + strings.Repeat("x", 2047), want: "400 Code=MetadataTooLarge"},
			{send: "PUT /bkt/k | X-Amz-Meta-A: Ä", want: "200"},
			{send: "HEAD /bkt/k", want: "x-amz-meta-a==?UTF-8?b?w4PChA==?="},
			{send: "PUT /bkt/k?X-Amz-Signature=0&x-amz-meta-a=presigned", want: "200"},
			{send: "HEAD /bkt/k?response-content-type=a/b", want: "x-amz-meta-a=presigned Content-Type=a/b"},
		},
		"settings": {
			{send: "PUT /bkt/k | X-Amz-Storage-Class: COLD", want: "400 Code=InvalidStorageClass"},
			{send: "PUT /bkt/k | X-Amz-Storage-Class: STANDARD | X-Amz-Acl: private", want: "X-Amz-Server-Side-Encryption=AES256"},
			{send: "HEAD /bkt/k", want: "200 !X-Amz-Storage-Class !X-Amz-Acl"},
			{send: "GET /bkt", want: "StorageClass=STANDARD,STANDARD_IA ChecksumAlgorithm=CRC64NVME,CRC32"},
			{send: "PUT /bkt/k | X-Amz-Storage-Class: GLACIER", want: "200"},
			{send: "HEAD /bkt/k", want: "200 X-Amz-Storage-Class=GLACIER"},
			{send: "GET /bkt/k", want: "403 Code=InvalidObjectState"},
			{send: "PUT /bkt/k | X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id: a", want: "400 Code=InvalidArgument"},
			{send: "PUT /bkt/k | X-Amz-Server-Side-Encryption: aws:kms", body: "hello",
				want: "X-Amz-Server-Side-Encryption=aws:kms !Etag=" + hello},
		},
		"listing of objects": {
			{send: "PUT /bkt/a%20%01+/b", want: "200"},
			{send: "GET /bkt?list-type=2&encoding-type=url&prefix=a+&start-after=a+",
				want: "Key=a+%01%2B/b Prefix=a+ StartAfter=a+ EncodingType=url !ID"},
			{send: "GET /bkt?encoding-type=url&delimiter=%2B&max-keys=1", want: "CommonPrefixes=a+%01%2B NextMarker=a+%01%2B Delimiter=%2B"},
			{send: "GET /bkt?prefix=s", want: "ID=" + owner.ID},
			{send: "GET /bkt?prefix=s&list-type=2&fetch-owner=true", want: "ID=" + owner.ID},
			{send: "GET /bkt?encoding-type=xml", want: "400 Code=InvalidArgument"},
			{send: "GET /bkt?max-keys=-1", want: "400 Code=InvalidArgument"},
			{send: "GET /bkt?list-type=2&continuation-token=", want: "400 Code=InvalidArgument"},
		},
		"listing of uploads": {
			{send: "POST /bkt/b?uploads | X-Amz-Storage-Class: ONEZONE_IA", want: "UploadId=1"},
			{send: "POST /bkt/b?uploads", want: "UploadId=2"},
			{send: "POST /bkt/a+/1?uploads", want: "UploadId=3"},
			{send: "GET /bkt?uploads&encoding-type=url", want: "Key=a%2B/1,b,b StorageClass=STANDARD,ONEZONE_IA,STANDARD"},
			{send: "GET /bkt?uploads&delimiter=/&max-uploads=2",
				want: "CommonPrefixes=a+/ UploadId=1 IsTruncated=true NextKeyMarker=b NextUploadIdMarker=1"},
			{send: "GET /bkt?uploads&key-marker=b&upload-id-marker=1", want: "UploadId=2 IsTruncated=false"},
			{send: "GET /bkt?uploads&key-marker=b", want: "200 !UploadId="},
			{send: "DELETE /bkt/b?uploadId=1", want: "204"},
			{send: "GET /bkt?uploads&prefix=b", want: "UploadId=2"},
		},
		"deletion": {
			{send: "POST /bkt?delete | Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==", body: deletion("src"), want: "400 Code=BadDigest"},
			{send: "POST /bkt?delete | X-Amz-Checksum-Crc32: AAAAAA==", body: deletion("src"), want: "400 Code=BadDigest"},
			{send: "POST /bkt?delete", body: "<Delete><Object><Key>src</Key><VersionId>1</VersionId></Object></Delete>", want: "501"},
			{send: "POST /bkt?delete", body: "<Delete><Object><Key>src</Key><Size>1</Size></Object></Delete>", want: "501"},
			{send: "DELETE /bkt | X-Minio-Force-Delete: true", want: "409 Code=BucketNotEmpty"},
			{send: "HEAD /bkt/src", want: "200"},
			{send: "POST /bkt?delete", body: "<Delete><Object><Key>src</Key><VersionId>null</VersionId></Object></Delete>", want: "200"},
			{send: "HEAD /bkt/src", want: "404"},
		},
		"buckets": {
			{send: "HEAD /bkt", want: "X-Amz-Bucket-Region=us-east-1"},
			{send: "PUT /new", body: "<C><LocationConstraint>us-east-1</LocationConstraint></C>", want: "400 Code=InvalidLocationConstraint"},
			{send: "PUT /new", body: "<C><LocationConstraint>eu-west-1</LocationConstraint></C>", want: "501"},
			{send: "PUT /new", body: "<C><Tags/></C>", want: "501"},
			{send: "PUT /new", want: "200 Location=/new"},
		},
		"refusals": {
			{send: "PUT /bkt/k | If-None-Match: " + hello, want: "501"},
			{send: copyOfSource + " | If-None-Match: " + hello, want: "501"},
			{send: completeUpload + " | If-None-Match: " + hello, want: "501"},
			{send: "PUT /bkt/src | If-Match: *", want: "501"},
			{send: "PUT /bkt/k | If-Unmodified-Since: " + past, want: "501"},
			{send: "PUT /bkt/k | X-Amz-Acl: public-read", want: "501"},
			{send: "PUT /bkt/k | X-Amz-Invented: 1", want: "501"},
			{send: "PUT /bkt/k?x-amz-invented=1", want: "501"},
			{send: "PUT /bkt/k | X-Amz-Checksum-Sha512: AAAA", want: "501"},
			{send: createUpload + " | If-None-Match: *", want: "501"},
			{send: copyOfSource + " | X-Amz-Copy-Source-Range: bytes=0-1", want: "501"},
			{send: "DELETE /bkt/src | If-None-Match: *", want: "501"},
			{send: "GET /bkt/src | X-Amz-Expected-Bucket-Owner: 1", want: "501"},
			{send: "GET /bkt?list-type=2&marker=a", want: "501"},
			{send: "GET /?prefix=a", want: "501"},
			{send: "GET /bkt/src?x-custom=1 | X-Amz-Request-Payer: requester | X-Custom: 1", want: "200"},
		},
	}
}

func TestReference(t *testing.T) {
	const source = "PUT /bkt/src | X-Amz-Meta-A: 1 | Content-Type: text/plain | X-Amz-Tagging: t=1" +
		" | X-Amz-Storage-Class: STANDARD_IA | X-Amz-Website-Redirect-Location: /a | X-Amz-Checksum-Crc32: " + helloCRC32
	for name, steps := range reference() {
		t.Run(name, func(t *testing.T) {
			do := client(t)
			do(source, "hello")
			for _, step := range steps {
				got := words(do(step.send, step.body))
				for want := range strings.FieldsSeq(step.want) {
					ok := slices.Contains(got, want)
					if prefix, isAbsent := strings.CutPrefix(want, "!"); isAbsent {
						ok = !slices.ContainsFunc(got, func(word string) bool { return strings.HasPrefix(word, prefix) })
					}
					if !ok {
						t.Errorf("%.150s: want %s, got %q", step.send, want, got)
					}
				}
			}
		})
	}
}

func TestDeleteObjectsNeedsChecksum(t *testing.T) {
	s := New()
	if err := s.CreateBucket("bkt"); err != nil {
		t.Fatal(err)
	}
	r := newRequest("POST /bkt?delete", deletion("k"))
	r.Header.Del("Content-MD5")
	if code := s.serveRaw(r, []byte(deletion("k"))).Code; code != "InvalidRequest" {
		t.Errorf("got %q, want InvalidRequest", code)
	}
}

func TestPresignedURLExpiresAtTheStartOfARequest(t *testing.T) {
	s := New()
	if err := s.CreateBucket("bkt"); err != nil {
		t.Fatal(err)
	}
	r := newRequest("PUT /bkt/k?Signature=s&Expires=10", "hello")
	if code := s.Serve(s3op.Parse("s3", r), r, []byte("hello"), time.Unix(9, 0)).Code; code != "" {
		t.Errorf("got %q for a slow upload that began in time", code)
	}
}
