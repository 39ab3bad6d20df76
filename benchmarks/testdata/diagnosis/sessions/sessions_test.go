//go:build dst

package sessions_test

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/cookiejar"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/gorilla/sessions"
)

var control = os.Getenv("CONTROL") != ""

// serve adds the requested item to the session's cart and returns the number of items.
func serve() error {
	store := sessions.NewFilesystemStore("/var/lib", []byte("key for this test"))
	store.Options.Secure = false
	var mu sync.Mutex
	return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if control {
			mu.Lock()
			defer mu.Unlock()
		}
		s, err := store.Get(r, "cart")
		if err == nil {
			s.Values[r.URL.Path] = true
			err = s.Save(r, rw)
		}
		if err != nil {
			log.Print(err)
			rw.WriteHeader(http.StatusInternalServerError)
		}
		fmt.Fprint(rw, len(s.Values))
	}))
}

func newBrowser() *http.Client {
	jar, _ := cookiejar.New(nil)
	return &http.Client{Jar: jar, Timeout: time.Second}
}

func add(c *http.Client, item string) (count int, err error) {
	resp, err := c.PostForm("http://shop/cart/"+item, nil)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return 0, errors.New(resp.Status)
	}
	_, err = fmt.Fscan(resp.Body, &count)
	return count, err
}

func TestLongVisit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("shop", serve)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.SlowLinks, Until: 10 * time.Second})
		if control {
			chaos.Stop()
		}
		w.Host("browser").Do(func() {
			c := newBrowser()
			for range 40 {
				time.Sleep(250 * time.Millisecond)
				if _, err := add(c, "tea"); err != nil {
					log.Print(err)
				}
			}
			chaos.Wait()
			time.Sleep(time.Second)
			if _, err := add(c, "cup"); err != nil {
				w.Failf("cannot add to the cart: %v", err)
			}
		})
	})
}

func TestTwoTabs(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("shop", serve)
		time.Sleep(time.Second)
		w.Net().SetDefault(simnet.Link{})
		w.Host("browser").Do(func() {
			c := newBrowser()
			add(c, "tea")
			var wg sync.WaitGroup
			wg.Go(func() { add(c, "cup") })
			wg.Go(func() { add(c, "pot") })
			wg.Wait()
			if got, err := add(c, "milk"); got != 4 {
				w.Failf("the cart has %d items, %v; want 4", got, err)
			}
		})
	})
}
