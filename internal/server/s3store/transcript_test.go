package s3store

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/xml"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// The transcript is from versitygw v1.8.0. To record it again:
//
//	versitygw --access test --secret testtest --port 127.0.0.1:7070 posix EMPTY_DIRECTORY &
//	go test -run Transcript -record 127.0.0.1:7070
var record = flag.String("record", "", "record the transcript from the empty S3 server at `host:port`")

const transcriptFile = "testdata/versitygw.txt"

// A row is one request of the transcript. Its send field holds the request line and the headers,
// separated by " | ". There, $Name stands for the latest XML element Name in any response.
type row struct {
	send, body string
	want, why  string // the store's response and the reason, if it differs from the recording
}

func TestTranscript(t *testing.T) {
	if *record != "" {
		var text bytes.Buffer
		for i, got := range play(func(r *http.Request, body []byte) Response { return remote(t, r, body) }) {
			fmt.Fprintf(&text, "%s\n\t%s\n", rows[i].send, got)
		}
		if err := os.WriteFile(transcriptFile, text.Bytes(), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(transcriptFile)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for i, got := range play(New().serveRaw) {
		row := rows[i]
		if len(lines) != 2*len(rows) || lines[2*i] != row.send {
			t.Fatal("the transcript is out of date; use -record")
		}
		recorded := strings.TrimSpace(lines[2*i+1])
		if row.want == recorded {
			t.Errorf("%s: needless exception: %s", row.send, row.why)
		}
		if want := cmp.Or(row.want, recorded); got != want {
			t.Errorf("%s:%d: %s\n got %s\nwant %s", transcriptFile, 2*i+1, row.send, got, want)
		}
	}
}

// play sends all rows and returns the normalized responses.
func play(serve func(*http.Request, []byte) Response) []string {
	var responses []string
	latest := map[string]string{}
	for _, row := range rows {
		r := newRequest(os.Expand(row.send, func(name string) string { return latest[name] }), row.body)
		resp := serve(r, []byte(row.body))
		found := elements(resp.Body)
		for name, values := range found {
			latest[name] = values[0]
		}
		responses = append(responses, normalize(r, resp, found))
	}
	return responses
}

func newRequest(send, body string) *http.Request {
	lines := strings.Split(send, " | ")
	method, target, _ := strings.Cut(lines[0], " ")
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Header.Set("Content-Length", strconv.Itoa(len(body)))
	if r.URL.Query().Has("delete") {
		sum := md5.Sum([]byte(body))
		r.Header.Set("Content-MD5", base64.StdEncoding.EncodeToString(sum[:]))
	}
	for _, line := range lines[1:] {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Set(name, value)
	}
	return r
}

// elements returns the texts of the XML elements in body, by name.
func elements(body []byte) map[string][]string {
	found := map[string][]string{}
	decoder := xml.NewDecoder(bytes.NewReader(body))
	var name string
	for {
		token, err := decoder.Token()
		if err != nil {
			return found
		}
		switch token := token.(type) {
		case xml.StartElement:
			if name != "CommonPrefixes" {
				name = token.Name.Local
			}
		case xml.EndElement:
			name = ""
		case xml.CharData:
			if len(bytes.TrimSpace(token)) > 0 {
				found[name] = append(found[name], string(token))
			}
		}
	}
}

// normalize keeps the parts of a response that do not depend on the time or on the server.
func normalize(r *http.Request, resp Response, found map[string][]string) string {
	fields := []string{strconv.Itoa(resp.Status)}
	if resp.Status == http.StatusNotModified {
		return fields[0]
	}
	if resp.Status >= http.StatusBadRequest {
		return strings.Join(append(fields, found["Code"]...), " ")
	}
	headers := []string{"Content-Range", "Content-Encoding", "X-Amz-Meta-A", "X-Amz-Trailer", "X-Amz-Checksum-Algorithm"}
	if found["ETag"] == nil {
		headers = append(headers, "ETag")
	}
	if r.Method == "HEAD" && resp.Header.Get("ETag") != "" {
		headers = append(headers, "Content-Length")
	}
	for _, name := range headers {
		for _, value := range slices.Concat(resp.Header.Values(name), resp.Header[strings.ToLower(name)]) {
			fields = append(fields, name+"="+value)
		}
	}
	for _, name := range strings.Fields("Code Key Value CommonPrefixes PartNumber ETag KeyCount IsTruncated NextMarker EncodingType") {
		if found[name] != nil {
			fields = append(fields, name+"="+strings.Join(found[name], ","))
		}
	}
	if found[""] != nil {
		fields = append(fields, fmt.Sprintf("body=%.20q", resp.Body))
	}
	return strings.Join(fields, " ")
}

func remote(t *testing.T, r *http.Request, body []byte) Response {
	r.RequestURI = ""
	r.URL.Scheme = "http"
	r.URL.Host = *record
	r.Host = *record
	if len(body) == 0 {
		r.Body = http.NoBody
	}
	sign(r)
	transport := http.Transport{DisableKeepAlives: true, DisableCompression: true}
	resp, err := transport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(resp.Body)
	if err := cmp.Or(err, resp.Body.Close()); err != nil {
		t.Fatal(err)
	}
	return Response{Status: resp.StatusCode, Header: resp.Header, Body: data}
}

// sign adds a version 4 signature to r.
func sign(r *http.Request) {
	now := time.Now().UTC().Format("20060102T150405Z")
	payload := cmp.Or(r.Header.Get("X-Amz-Content-Sha256"), "UNSIGNED-PAYLOAD")
	r.Header.Set("X-Amz-Content-Sha256", payload)
	r.Header.Set("X-Amz-Date", now)
	names := "host"
	headers := "host:" + r.Host + "\n"
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		if strings.HasPrefix(name, "X-Amz-") {
			names += ";" + strings.ToLower(name)
			headers += strings.ToLower(name) + ":" + r.Header.Get(name) + "\n"
		}
	}
	query := strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20")
	canonical := strings.Join([]string{r.Method, r.URL.EscapedPath(), query, headers, names, payload}, "\n")
	scope := now[:8] + "/us-east-1/s3/aws4_request"
	text := fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", now, scope, sha256.Sum256([]byte(canonical)))
	key := []byte("AWS4testtest")
	for _, step := range append(strings.Split(scope, "/"), text) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(step))
		key = mac.Sum(nil)
	}
	const format = "AWS4-HMAC-SHA256 Credential=test/%s, SignedHeaders=%s, Signature=%x"
	r.Header.Set("Authorization", fmt.Sprintf(format, scope, names, key))
}
