package dst_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/dstkit/dst"
)

// download returns the status and the body of a URL.
func download(ctx context.Context, url string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, "", err
	}
	data, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(data), errors.Join(err, resp.Body.Close())
}

// callsAPI reaches a stand-in for a public API with the default HTTP client.
func callsAPI(w *dst.World) {
	w.HTTPS("rates.example.com", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(rw, "1.08")
	}))
	w.Host("shop").Do(func() {
		if _, rate, err := download(context.Background(), "https://rates.example.com/eur"); rate != "1.08" {
			w.Failf("got %q, %v", rate, err)
		}
	})
}

func ExampleWorld_HTTPS() {
	var t *testing.T // of the test
	dst.Run(t, callsAPI)
}

// servesFiles checks the responses of a file server that loses power and connections.
func servesFiles(w *dst.World) {
	w.Host("www.example.com", func() error {
		return http.ListenAndServeTLS(":443", "/tls/cert.pem", "/tls/key.pem", http.FileServer(http.Dir("/srv")))
	}).CopyDir("testdata/site", "/srv").WriteCertificate("/tls/cert.pem", "/tls/key.pem").WaitTCP(443)

	get := func(file string, want int) func(context.Context, dst.Call) error {
		return func(ctx context.Context, _ dst.Call) error {
			status, _, err := download(ctx, "https://www.example.com/"+file)
			if err == nil && status != want {
				w.Failf("%s has status %d, want %d", file, status, want)
			}
			return err
		}
	}
	w.Chaos(dst.Chaos{Kinds: dst.PowerLosses | dst.Resets})
	w.Host("browser").Clients(dst.Workload{Clients: 2},
		dst.Op{Name: "hit", Weight: 3, Do: get("greeting.txt", http.StatusOK)},
		dst.Op{Name: "miss", Do: get("other.txt", http.StatusNotFound)},
	).Wait()
}

func ExampleHost_Clients() {
	var t *testing.T // of the test
	dst.Run(t, servesFiles)
}
