//go:build dst

package colly_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gocolly/colly/v2"
)

var control = os.Getenv("CONTROL") != ""

// page is one page of an archive, and links to the next.
func page(rw http.ResponseWriter, r *http.Request) {
	rw.Header().Set("Content-Type", "text/html")
	if n, _ := strconv.Atoi(r.PathValue("n")); n < 20 {
		fmt.Fprintf(rw, `<a href="/archive/%d">older</a>`, n+1)
	}
}

// crawl follows the links, and tries each page until it gets it.
func crawl() (pages int) {
	c := colly.NewCollector()
	c.AllowURLRevisit = control
	c.SetRequestTimeout(3 * time.Second)
	next := "http://blog/archive/1"
	c.OnResponse(func(*colly.Response) { pages, next = pages+1, "" })
	c.OnHTML("a", func(e *colly.HTMLElement) { next = e.Request.AbsoluteURL(e.Attr("href")) })
	for ; next != ""; time.Sleep(time.Second) {
		var visited *colly.AlreadyVisitedError
		if err := c.Visit(next); errors.As(err, &visited) {
			break // the links form a cycle
		}
	}
	return pages
}

func TestArchive(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("blog", func() error {
			http.HandleFunc("/archive/{n}", page)
			return http.ListenAndServe(":80", nil)
		}).WaitTCP(80)
		crawler := w.Host("crawler")
		faults := w.Chaos(dst.Chaos{Clients: []string{"crawler"}})
		crawler.Do(func() {
			if n := crawl(); n != 20 {
				w.Fatalf("the crawl ended after %d of 20 pages", n)
			}
		})
		faults.Wait()
	})
}
