package s3store

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/base/s3op"
)

func (s *Store) serveRaw(r *http.Request, body []byte) Response {
	return s.Serve(s3op.Parse("s3", r), r, body, time.Now())
}

// client returns a function that sends requests to a new store with the bucket "bkt".
func client(t testing.TB) func(send, body string) Response {
	s := New()
	if err := s.CreateBucket("bkt"); err != nil {
		t.Fatal(err)
	}
	return func(send, body string) Response { return s.serveRaw(newRequest(send, body), []byte(body)) }
}

func TestInvalidBucketName(t *testing.T) {
	if New().CreateBucket("a/b") == nil {
		t.Error("created the bucket a/b")
	}
}

func TestEffects(t *testing.T) {
	do := client(t)
	for _, step := range []struct {
		send, body string
		want       Response
	}{
		{"HEAD /none", "", Response{Code: "NoSuchBucket"}},
		{"HEAD /bkt/a", "", Response{Code: "NoSuchKey", Missing: "bkt/a"}},
		{"PUT /bkt/a", "1", Response{}},
		{"PUT /bkt/a", "1", Response{}},
		{"PUT /bkt/a", "2", Response{}},
		{"PUT /bkt/", "", Response{}},
		{"HEAD /bkt/a | Range: bytes=9-", "", Response{Code: "InvalidRange"}},
		{"GET /bkt/a | If-None-Match: *", "", Response{Code: "NotModified"}},
		{"PUT /bkt/b | X-Amz-Copy-Source: /bkt/x%20y", "", Response{Code: "NoSuchKey", Missing: "bkt/x y"}},
		{"PUT /bkt/b | X-Amz-Copy-Source: bkt/a | If-Match: 0", "", Response{Code: "NoSuchKey", Missing: "bkt/b"}},
		{"PUT /bkt/b | X-Amz-Copy-Source: bkt/a", "", Response{}},
		{"POST /bkt/b?uploads", "", Response{}},
		{"PUT /bkt/b?uploadId=1&partNumber=2", parts[2], Response{}},
		{"DELETE /bkt/b?uploadId=", "", Response{Code: "NotImplemented"}},
		{"PUT /bkt/b?uploadId=&partNumber=2", "", Response{Code: "NotImplemented"}},
		{"POST /bkt/b?uploadId=1", completion(2), Response{}},
		{"POST /bkt/b?uploadId=1", completion(2), Response{}},
		{"DELETE /bkt/a", "", Response{Deleted: []string{"bkt/a"}}},
		{"DELETE /bkt/a", "", Response{}},
		{"POST /bkt?delete", deletion("b", "a", "b"), Response{Deleted: []string{"bkt/b"}}},
	} {
		resp := do(step.send, step.body)
		got := Response{Code: resp.Code, Missing: resp.Missing, Deleted: resp.Deleted}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.send, diff)
		}
		if resp.Header.Get("X-Amz-Request-Id")+resp.Header.Get("X-Amz-Id-2") != "" {
			t.Errorf("%s: request ID in %v", step.send, resp.Header)
		}
		if length := resp.Header.Get("Content-Length"); length != strconv.Itoa(len(resp.Body)) {
			t.Errorf("%s: Content-Length is %q for %d bytes", step.send, length, len(resp.Body))
		}
	}
}

func TestBucketsAreSorted(t *testing.T) {
	do := client(t)
	for i := range 20 {
		do(fmt.Sprint("PUT /bkt", i), "")
	}
	names := elements(do("GET /", "").Body)["Name"]
	if len(names) != 21 || !slices.IsSorted(names) {
		t.Errorf("got %v, want 21 sorted names", names)
	}
}

func TestMultipartObjectDatesFromInitiation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		do := client(t)
		do("POST /bkt/m?uploads", "")
		time.Sleep(time.Hour)
		do("PUT /bkt/m?uploadId=1&partNumber=2", parts[2])
		do("POST /bkt/m?uploadId=1", completion(2))
		head := do("HEAD /bkt/m", "").Header.Get("Last-Modified")
		listed := elements(do("GET /bkt", "").Body)["LastModified"][0]
		if head != "Sat, 01 Jan 2000 00:00:00 GMT" || listed != "2000-01-01T00:00:00Z" {
			t.Errorf("HEAD has %s and the listing has %s, want midnight", head, listed)
		}
	})
}

func BenchmarkPutAndGet(b *testing.B) {
	for _, mib := range []int{10, 100} {
		b.Run(fmt.Sprint(mib, "MiB"), func(b *testing.B) {
			do := client(b)
			body := strings.Repeat("x", mib<<20)
			for b.Loop() {
				do("PUT /bkt/k", body)
				do("GET /bkt/k", "")
			}
		})
	}
}

func BenchmarkList(b *testing.B) {
	for _, keys := range []int{1000, 10000} {
		b.Run(strconv.Itoa(keys), func(b *testing.B) {
			do := client(b)
			for i := range keys {
				do(fmt.Sprintf("PUT /bkt/%05d", i+1), "")
			}
			for b.Loop() {
				for i := 0; i < keys; i += 1000 {
					do(fmt.Sprintf("GET /bkt?marker=%05d", i), "")
				}
			}
		})
	}
}
