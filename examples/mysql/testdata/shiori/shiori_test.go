//go:build dst

// Package shiori_test runs the bookmark manager Shiori, unmodified, on simmysql. It is below testdata
// so that "./..." does not build the program.
package shiori_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simmysql"
)

const shiori = "github.com/go-shiori/shiori@v1.8.0"

// Without readTimeout, a login that is black-holed keeps Shiori from starting until TCP gives up.
var env = []string{
	"SHIORI_DATABASE_URL=mysql://shiori:secret@tcp(db)/shiori?readTimeout=30s",
	"SHIORI_DIR=/data", "SHIORI_HTTP_SECRET_KEY=key", "HOSTNAME=shiori",
}

type client struct{ token string }

// call sends a request, and decodes the response into result.
func (c *client) call(method, path, body string, result any) error {
	req, err := http.NewRequest(method, "http://shiori:8080"+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	resp, err := (&http.Client{Timeout: 5 * time.Second}).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close() //nolint:errcheck // it is only read
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, text)
	}
	return json.Unmarshal(text, &struct{ Message any }{result})
}

func (c *client) login() error {
	var response struct{ Token string }
	err := c.call("POST", "/api/v1/auth/login", `{"username": "shiori", "password": "gopher"}`, &response)
	c.token = response.Token
	return err
}

type bookmark struct {
	URL  string
	Tags []struct{ Name string }
}

func (c *client) bookmarks() (all []bookmark, err error) {
	for page := 1; ; page++ {
		var response struct{ Bookmarks []bookmark }
		if err := c.call("GET", fmt.Sprint("/api/bookmarks?page=", page), "", &response); err != nil || len(response.Bookmarks) == 0 {
			return all, err
		}
		all = append(all, response.Bookmarks...)
	}
}

// Shiori only logs an error from COMMIT, and then reports the bookmark as saved.
func TestBookmarks(t *testing.T) {
	if os.Getenv("SLOW") != "1" {
		t.Skip("set SLOW=1 to run it")
	}
	const duration = 15 * time.Second
	dst.Run(t, func(w *dst.World) {
		simmysql.Start(w, "db", simmysql.Options{
			Database: "shiori", User: "shiori", Password: "secret",
			Setup: dst.Main(shiori, "print"), SetupEnv: env, // every command migrates
		})
		w.Host("shiori", dst.Main(shiori, "server")).Env(env...).WaitTCP(8080)
		var (
			host  = w.Host("client")
			c     client
			mu    sync.Mutex
			saved []string
		)
		host.Do(func() { w.Eventually("logged in", time.Minute, c.login) })
		kinds := dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks) // MariaDB itself may not recover from these
		faults, end := w.Chaos(dst.Chaos{Until: duration, Kinds: kinds}), w.Elapsed()+duration
		host.Do(func() {
			var users sync.WaitGroup
			for user := range 2 {
				users.Go(func() {
					for i := 0; w.Elapsed() < end; i++ {
						url := fmt.Sprintf("http://example.invalid/%d/%d", user, i)
						body := fmt.Sprintf(`{"url": %q, "title": "page", "tags": [{"name": "tag%d"}]}`, url, w.Rand().IntN(3))
						if c.call("POST", "/api/bookmarks", body, new(bookmark)) == nil {
							mu.Lock()
							saved = append(saved, url)
							mu.Unlock()
						}
						time.Sleep(time.Duration(w.Rand().IntN(1e9)))
					}
				})
			}
			users.Wait()
			faults.Wait()
			var found []bookmark
			w.Eventually("the bookmarks are readable", 2*time.Minute, func() (err error) {
				found, err = c.bookmarks()
				return err
			})
			for _, url := range saved {
				if i := slices.IndexFunc(found, func(b bookmark) bool { return b.URL == url }); i < 0 {
					w.Fatalf("the saved bookmark %s is missing", url)
				} else if len(found[i].Tags) != 1 {
					w.Fatalf("the bookmark %s has the tags %v, want one", url, found[i].Tags)
				}
			}
		})
	}, dst.Seeds(300), dst.ExpectFailure("the saved bookmark .* is missing"),
		// If Shiori cannot read the schema's version, it repeats its migrations and never starts again.
		dst.KnownFailure(`Error running migration|"the bookmarks are readable" .*connection refused`))
}
