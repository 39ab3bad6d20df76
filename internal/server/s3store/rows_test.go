package s3store

import (
	"crypto/md5"
	"fmt"
	"slices"
	"strings"
)

const (
	hello   = `"5d41402abc4b2a76b9719d911017c592"` // the ETag of "hello"
	other   = `"00000000000000000000000000000000"`
	past    = "Mon, 01 Jan 1990 00:00:00 GMT"
	future  = "Fri, 01 Jan 2100 00:00:00 GMT"
	chunked = " | Content-Encoding: aws-chunked | X-Amz-Decoded-Content-Length: 5" +
		" | X-Amz-Content-Sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER | X-Amz-Trailer: x-amz-checksum-crc32"

	refused = "501 NotImplemented"
	rare    = "the store refuses this rare feature"
)

// parts holds the contents of uploaded parts, by number.
var parts = []string{1: strings.Repeat("x", 5<<20), 2: "hello", 4: strings.Repeat("y", 5<<20)}

func chunks(checksum string) string {
	return "5\r\nhello\r\n0\r\nx-amz-checksum-crc32:" + checksum + "\r\n\r\n"
}

func completion(numbers ...int) string {
	body := "<CompleteMultipartUpload>"
	for _, n := range numbers {
		body += fmt.Sprintf(`<Part><PartNumber>%d</PartNumber><ETag>"%x"</ETag></Part>`, n, md5.Sum([]byte(parts[n])))
	}
	return body + "</CompleteMultipartUpload>"
}

func deletion(keys ...string) string {
	return "<Delete><Object><Key>" + strings.Join(keys, "</Key></Object><Object><Key>") + "</Key></Object></Delete>"
}

var rows = []row{
	// Buckets.
	{send: "HEAD /bkt"},
	{send: "GET /bkt/k"},
	{send: "PUT /B_"},
	{send: "PUT /bkt"},
	{send: "PUT /bkt", want: "200", why: "AWS documents 200 in us-east-1"},
	{send: "HEAD /bkt"},
	{send: "GET /bkt?location"},
	{send: "GET /bkt?uploads"},
	{send: "GET /bkt?list-type=2"},

	// Reads.
	{send: "GET /bkt/k"},
	{send: "HEAD /bkt/k"},
	{send: "GET /bkt/k | If-Match: " + hello},
	{send: "PUT /bkt/k?x-id=PutObject | X-Amz-Meta-A: 1", body: "hello"},
	{send: "HEAD /bkt/k"},
	{send: "PUT /bkt/k", body: "hello"},
	{send: "GET /bkt/k"},
	{send: "DELETE /bkt"},
	{send: "GET /bkt/k | If-Match: " + hello},
	{send: "GET /bkt/k | If-Match: " + other},
	{send: "HEAD /bkt/k | If-Match: " + other},
	{send: "GET /bkt/k | If-None-Match: " + hello},
	{send: "HEAD /bkt/k | If-None-Match: *"},
	{send: "GET /bkt/k | If-Unmodified-Since: " + past},
	{send: "GET /bkt/k | If-Modified-Since: " + past},
	{send: "GET /bkt/k | If-Match: " + hello + " | If-Unmodified-Since: " + past},
	{send: "GET /bkt/k | If-None-Match: " + hello + " | If-Modified-Since: " + past},
	{send: "GET /bkt/k | If-None-Match: " + other + " | If-Modified-Since: " + future},
	{send: "GET /bkt/k | If-Match: " + other + " | If-None-Match: " + hello},
	{send: "GET /bkt/k | Range: bytes=1-2"},
	{send: "HEAD /bkt/k | Range: bytes=1-2"},
	{send: "GET /bkt/k | Range: bytes=3-"},
	{send: "GET /bkt/k | Range: bytes=-2"},
	{send: "GET /bkt/k | Range: bytes=-99"},
	{send: "GET /bkt/k | Range: bytes=1-9223372036854775807"},
	{send: "GET /bkt/k | Range: bytes=5-"},
	{send: "GET /bkt/k | Range: bytes=9-99"},
	{send: "GET /bkt/k | Range: bytes=3-1"},

	// Writes.
	{send: "PUT /bkt/k | If-None-Match: *", body: "hello"},
	{send: "PUT /bkt/k | If-Match: " + other, body: "hello"},
	{send: "PUT /bkt/k | If-Match: " + hello, body: "hello"},
	{send: "PUT /bkt/n | If-Match: " + hello, body: "hello"},
	{send: "PUT /bkt/n | If-None-Match: *", body: "hello"},
	{send: "PUT /bkt/n | Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==", body: "hello"},
	{send: "PUT /bkt/n | X-Amz-Checksum-Crc32: NhCmhg==", body: "hello"},
	{send: "PUT /bkt/n | X-Amz-Checksum-Crc32: AAAAAA==", body: "hello"},
	{send: "PUT /bkt/n | X-Amz-Content-Sha256: " + strings.Repeat("0", 64), body: "hello"},
	{send: "PUT /bkt/n" + chunked, body: chunks("AAAAAA==")},
	{send: "PUT /bkt/n" + chunked, body: chunks("NhCmhg==")},
	{send: "GET /bkt/n",
		want: "200 ETag=" + hello + ` body="hello"`, why: "AWS documents that aws-chunked is not stored"},
	{send: "PUT /bkt/n?tagging", body: "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"},
	{send: "GET /bkt/n?tagging"},
	{send: "HEAD /bkt/n",
		want: "200 ETag=" + hello + " Content-Length=5", why: "AWS documents that aws-chunked is not stored"},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/none"},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/k"},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/k | If-None-Match: *",
		want: "412 PreconditionFailed", why: "AWS documents conditional copies"},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/k | If-Match: " + other,
		want: "412 PreconditionFailed", why: "AWS documents conditional copies"},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/k | X-Amz-Copy-Source-If-Match: " + other},
	{send: "PUT /bkt/c | X-Amz-Copy-Source: bkt/c"},

	// Deletes.
	{send: "DELETE /bkt/c | If-Match: " + other},
	{send: "DELETE /bkt/c | If-Match: " + hello},
	{send: "DELETE /bkt/c | If-Match: " + hello,
		want: "404 NoSuchKey", why: "AWS documents 404 if another delete came first"},
	{send: "DELETE /bkt/c"},
	{send: "POST /bkt?delete", body: deletion("n", "none")},
	{send: "POST /bkt?delete", body: deletion(slices.Repeat([]string{"n"}, 1001)...),
		want: "400 MalformedXML", why: "AWS documents a limit of 1000 keys"},
	{send: "POST /bkt?delete", body: "<Delete><Object><Key>n</Key><ETag>0</ETag></Object></Delete>",
		want: refused, why: rare},

	// Multipart uploads.
	{send: "POST /bkt/m?uploads | X-Amz-Meta-A: 2"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=1", body: parts[1]},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=2" + chunked, body: chunks("NhCmhg==")},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=3"},
	{send: "GET /bkt?uploads"},
	{send: "GET /bkt/m?uploadId=$UploadId&part-number-marker=0"},
	{send: "GET /bkt/m?uploadId=$UploadId&part-number-marker=1"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=5 | X-Amz-Copy-Source: bkt/k"},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion()},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion(1, 4)},
	{send: "PUT /bkt/m", body: "hello"},
	{send: "POST /bkt/m?uploadId=$UploadId | If-None-Match: *", body: completion(1, 2)},
	{send: "POST /bkt/m?uploadId=$UploadId | If-Match: " + hello, body: completion(1, 2)},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion(1, 2)},
	{send: "POST /bkt/m?uploadId=$UploadId | If-None-Match: *", body: completion(1, 2)},
	{send: "HEAD /bkt/m | If-None-Match: $ETag"},
	{send: "GET /bkt/m | If-Match: $ETag | Range: bytes=-7"},
	{send: "GET /bkt?prefix=m"},
	{send: "PUT /bkt/m | If-Match: $ETag", body: "hello"},
	{send: "DELETE /bkt/m?uploadId=$UploadId"},
	{send: "POST /bkt/m?uploads"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=2", body: "hello"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=4", body: parts[4]},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion(2, 4)},
	{send: "POST /bkt/m?uploads"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=2", body: "hello"},
	{send: "PUT /bkt/m?uploadId=$UploadId&partNumber=4", body: parts[4]},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion(4, 2)},
	{send: "POST /bkt/m?uploads"},
	{send: "DELETE /bkt/m?uploadId=$UploadId"},
	{send: "POST /bkt/m?uploadId=$UploadId", body: completion(1),
		want: "404 NoSuchUpload", why: "AWS documents 404 for an aborted upload"},

	// Listings.
	{send: "PUT /list"},
	{send: "PUT /list/a"},
	{send: "PUT /list/b/1"},
	{send: "PUT /list/b/2"},
	{send: "PUT /list/c/"},
	{send: "PUT /list/d%2Be", body: "hello"},
	{send: "GET /list"},
	{send: "GET /list?delimiter=/"},
	{send: "GET /list?delimiter=/&prefix=b"},
	{send: "GET /list?delimiter=/&prefix=b/"},
	{send: "GET /list?delimiter=/&prefix=c/"},
	{send: "GET /list?delimiter=/&prefix=/b/"},
	{send: "GET /list?delimiter=/&max-keys=2"},
	{send: "GET /list?delimiter=/&marker=b/"},
	{send: "GET /list?delimiter=/&marker=b/1"},
	{send: "GET /list?marker=z"},
	{send: "GET /list?list-type=2&max-keys=0"},
	{send: "GET /list?list-type=2&max-keys=5"},
	{send: "GET /list?list-type=2&start-after=b/1"},
	{send: "GET /list?list-type=2&max-keys=2"},
	{send: "DELETE /list/b/1"},
	{send: "GET /list?list-type=2&continuation-token=$NextContinuationToken"},
	{send: "GET /list?prefix=d&encoding-type=url",
		want: "200 Key=d%2Be ETag=" + hello + " IsTruncated=false EncodingType=url", why: "AWS documents encoded keys"},

	// Requests that gofakes3 mistakes for others.
	{send: "PUT /bkt/k?retention", body: "<Retention/>", want: refused, why: rare},
	{send: "GET /bkt/k"},
	{send: "GET /bkt/k?partNumber=1", want: refused, why: rare},
	{send: "GET /bkt/k?acl"},
	{send: "GET /bkt?policy", want: refused, why: rare},
	{send: "PUT /empty"},
	{send: "DELETE /empty?lifecycle"},
	{send: "DELETE /empty"},
}
