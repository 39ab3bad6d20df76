//go:build dst

package tusd_test

import (
	"errors"
	"log"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/tus/tusd/v2/pkg/filestore"
	"github.com/tus/tusd/v2/pkg/handler"
)

var control = os.Getenv("CONTROL") != ""

func serve() error {
	composer := handler.NewStoreComposer()
	filestore.New("/var/lib/uploads").UseIn(composer)
	h, err := handler.NewHandler(handler.Config{BasePath: "/files/", StoreComposer: composer})
	if err != nil {
		return err
	}
	return http.ListenAndServe(":80", http.StripPrefix("/files/", h))
}

// call sends a tus request, with headers given as pairs of name and value.
func call(method, url, body string, headers ...string) (http.Header, error) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Tus-Resumable", "1.0.0")
	if method == "PATCH" {
		req.Header.Set("Content-Type", "application/offset+octet-stream")
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	resp, err := (&http.Client{Timeout: 2 * time.Second}).Do(req)
	if err != nil {
		return nil, err
	}
	resp.Body.Close()
	if resp.StatusCode >= 300 {
		return nil, errors.New(resp.Status)
	}
	return resp.Header, nil
}

func TestStreamsAreResumable(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("tusd", serve)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 10 * time.Second})
		if control {
			chaos.Stop()
		}
		w.Host("client").Do(func() {
			var uploads []string
			for range 50 {
				time.Sleep(200 * time.Millisecond)
				h, err := call("POST", "http://tusd/files/", "", "Upload-Defer-Length", "1")
				if err != nil {
					continue
				}
				url := h.Get("Location")
				uploads = append(uploads, url)
				if _, err := call("PATCH", url, "video", "Upload-Offset", "0", "Upload-Length", "5"); err != nil {
					log.Print(err)
				}
			}
			chaos.Wait()
			time.Sleep(time.Second)
			for i, url := range uploads {
				if _, err := call("HEAD", url, ""); err != nil {
					w.Fatalf("cannot resume upload %d: %v", i, err)
				}
			}
		})
	})
}

func TestFinishedUploads(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("tusd", serve)
		kinds := dst.Crashes | dst.PowerLosses | dst.Partitions | dst.SlowLinks
		if control {
			kinds &^= dst.PowerLosses
		}
		chaos := w.Chaos(dst.Chaos{Kinds: kinds, Until: 10 * time.Second})
		w.Host("client").Do(func() {
			var finished []string
			for range 20 {
				time.Sleep(500 * time.Millisecond)
				h, err := call("POST", "http://tusd/files/", "", "Upload-Length", "5")
				if err != nil {
					continue
				}
				if _, err := call("PATCH", h.Get("Location"), "photo", "Upload-Offset", "0"); err == nil {
					finished = append(finished, h.Get("Location"))
				}
			}
			chaos.Wait()
			time.Sleep(time.Second)
			for i, url := range finished {
				if h, err := call("HEAD", url, ""); h.Get("Upload-Offset") != "5" {
					w.Fatalf("upload %d: offset %q, %v; want 5", i, h.Get("Upload-Offset"), err)
				}
			}
		})
	})
}
