//go:build dst

package groupcache_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/golang/groupcache/consistenthash"
)

var control = os.Getenv("CONTROL") != ""

// put stores a photo on the shard that owns it, or else on the other one.
func put(ring *consistenthash.Map, path string) error {
	client, owner := http.Client{Timeout: 2 * time.Second}, ring.Get(path)
	resp, err := client.Post("http://"+owner+path, "image/png", nil)
	if err != nil && !control {
		resp, err = client.Post("http://"+map[string]string{"east": "west", "west": "east"}[owner]+path, "image/png", nil)
	}
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func TestPhotos(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		ring, stored, paths := consistenthash.New(20, nil), new(sync.Map), []string{} // stored is the shards' disks
		for _, shard := range []string{"east", "west"} {
			ring.Add(shard)
			w.Host(shard, func() error {
				return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { stored.Store(shard+r.URL.Path, true) }))
			}).WaitTCP(80)
		}
		clients := w.Host("gallery").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			dst.Op{Name: "upload", Do: func(_ context.Context, c dst.Call) error {
				path := fmt.Sprint("/photos/", c.ID)
				err := put(ring, path)
				if err == nil {
					paths = append(paths, path)
				}
				return err
			}})
		w.Chaos(dst.Chaos{Clients: []string{"gallery"}})
		clients.Wait()
		for _, path := range paths { // as a reader looks for them
			if _, ok := stored.Load(ring.Get(path) + path); !ok {
				w.Fatalf("%s was uploaded, but is not found", path)
			}
		}
	})
}
