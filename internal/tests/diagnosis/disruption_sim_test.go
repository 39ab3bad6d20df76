//go:build dst

package diagnosis

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/dstkit/dst"
)

// thirdResponse returns a test with three requests on one connection, of which the last meets a fault.
func thirdResponse(fault func(*dst.Scenario)) func(*dst.World) {
	return func(w *dst.World) {
		api := w.Host("api", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
				fmt.Fprint(rw, "balance 1000000")
			}))
		}).WaitTCP(80)
		fault(w.At(api.BeforeResponse("POST /charge")))
		w.Host("shop").Do(func() {
			client := http.Client{Timeout: time.Second}
			for _, path := range []string{"login", "cart", "charge"} {
				response, err := client.Post("http://api/"+path, "", nil)
				if err == nil {
					_, err = io.ReadAll(response.Body)
				}
				if err != nil {
					time.Sleep(time.Second)
					w.Fatalf("no receipt")
				}
			}
		})
	}
}

func init() {
	const because, response = "It fails because a connection from shop to api:80 ", `…; the response to "POST /charge" from api to shop`
	add("truncation", scenario{
		body: thirdResponse(func(s *dst.Scenario) { s.Truncate(7) }),
		want: []string{because + "was closed after 7 bytes" + response + "…was cut short", "POST /charge → response interrupted"},
	})
	add("truncation of a whole message", scenario{
		body: thirdResponse(func(s *dst.Scenario) { s.Truncate(0) }),
		want: []string{because + "was closed" + response + "…did not arrive", "POST /charge → response lost"},
	})
	add("late reply", scenario{
		body: thirdResponse(func(s *dst.Scenario) { s.Delay(1500 * time.Millisecond) }),
		want: []string{because + "delayed what api sent by 1.5" + response + "…did not arrive in time"},
		not:  []string{"response lost"},
	})
}
