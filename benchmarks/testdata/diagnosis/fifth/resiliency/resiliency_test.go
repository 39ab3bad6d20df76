//go:build dst

package resiliency_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/eapache/go-resiliency/deadline"
)

var control = os.Getenv("CONTROL") != ""

// suggest gives the recommender a second, since the page can do without it.
func suggest(context.Context, dst.Call) error {
	results := make(chan string, 1)
	if !control {
		defer close(results)
	}
	err := deadline.New(time.Second).Run(func(<-chan struct{}) error {
		resp, err := (&http.Client{Timeout: 10 * time.Second}).Get("http://recommender/top")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		results <- string(body)
		return err
	})
	if err == nil {
		fmt.Println("suggesting", <-results)
	}
	return err
}

func TestSuggestions(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("recommender", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { fmt.Fprint(rw, "socks") }))
		}).WaitTCP(80)
		clients := w.Host("page").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "suggest", Do: suggest})
		w.Chaos(dst.Chaos{Clients: []string{"page"}})
		clients.Wait()
	})
}
