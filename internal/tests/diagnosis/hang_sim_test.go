//go:build dst

package diagnosis

import (
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// stuckBehindHandler has a handler that waits for its own goroutine, which no worker receives from.
func stuckBehindHandler(w *dst.World) {
	w.Host("api", func() error {
		jobs := make(chan int)
		go func() { <-jobs }()
		return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			done := make(chan struct{})
			go func() {
				jobs <- 1 // @stuckSend
				close(done)
			}()
			<-done
		}))
	}).WaitTCP(80)
	w.Host("client").Do(func() {
		w.Within("two requests", time.Minute, func() {
			for range 2 {
				check(must(http.Get("http://api/")).Body.Close()) // @clientGet
			}
		})
	})
}

// abandonedRequest has a handler that is stuck after its client has timed out, and a harmless long poll.
func abandonedRequest(w *dst.World) {
	w.Host("api", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/watch" {
				<-make(chan int)
			}
			<-make(chan int) // @abandoned
		}))
	}).WaitTCP(80)
	w.Host("watcher").Go(func() { check(must(http.Get("http://api/watch")).Body.Close()) })
	time.Sleep(time.Second)
	client := &http.Client{Timeout: time.Second}
	w.Host("client").Do(func() {
		w.Eventually("a call", 10*time.Second, func() error {
			response, err := client.Get("http://api/work")
			if err != nil {
				return err
			}
			return response.Body.Close()
		})
	})
}

func init() {
	add("abandoned-request", scenario{body: abandonedRequest, want: []string{"\n        api has been blocked …@abandoned"}})
	add("stuck-behind-handler", scenario{
		body: stuckBehindHandler,
		want: []string{"\n        api has been blocked on chan send … (@stuckSend)", "@clientGet", `no response to "GET /" has come from api`},
	})
	add("wrong-answer", scenario{
		body: func(w *dst.World) {
			watch := func(events chan int) { <-events }
			w.Host("client").Go(func() { watch(make(chan int)) })
			time.Sleep(time.Minute)
			w.Failf("the sum is 3, want 4")
		},
		not: []string{"blocked"},
	})
}

func TestReportHasStacksWithoutDiagnosis(t *testing.T) {
	reportOf(t, "stuck-behind-handler").Says(t, "of api [chan send since", "of api [chan receive since", "of client [select since")
}
