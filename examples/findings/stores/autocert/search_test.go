//go:build dst

package autocert

import (
	"context"
	"errors"
	"testing"

	"golang.org/x/crypto/acme/autocert"

	"github.com/dstkit/dst/examples/internal/finding"
)

// An entry of the cache may be missing after a power loss, but must not be damaged.
func TestSearchAccountKey(t *testing.T) {
	finding.Search(t, `^after a power loss: open: read: \w+ is empty`,
		finding.KV{Clients: 3, Open: openCache}.Run)
}

func openCache() (finding.Store, error) {
	ctx, cache := context.Background(), autocert.DirCache(finding.Dir)
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				return cache.Delete(ctx, key)
			}
			return cache.Put(ctx, key, []byte(value))
		},
		Read: finding.Each(func(key string) (string, error) {
			value, err := cache.Get(ctx, key)
			if errors.Is(err, autocert.ErrCacheMiss) {
				return "", nil
			} else if err == nil && len(value) == 0 {
				err = errors.New(key + " is empty")
			}
			return string(value), err
		}),
	}, nil
}
