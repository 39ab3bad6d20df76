//go:build dst

package oras

import (
	"context"
	"errors"
	"testing"

	"oras.land/oras-go/v2"
	"oras.land/oras-go/v2/content/oci"
	"oras.land/oras-go/v2/errdef"

	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchTag(t *testing.T) {
	finding.Search(t, `^after a kill: open: invalid OCI Image Index`,
		finding.KV{Clients: 3, Open: openStore}.Run)
}

// openStore uses tags as keys.
func openStore() (finding.Store, error) {
	ctx := context.Background()
	s, err := oci.New(finding.Dir)
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				return ignoreMissing(s.Untag(ctx, key))
			}
			_, err := oras.TagBytes(ctx, s, "text/plain", []byte(value), key)
			return err
		},
		Read: finding.Each(func(key string) (string, error) {
			_, value, err := oras.FetchBytes(ctx, s, key, oras.DefaultFetchBytesOptions)
			return string(value), ignoreMissing(err)
		}),
	}, err
}

func ignoreMissing(err error) error {
	if errors.Is(err, errdef.ErrNotFound) {
		return nil
	}
	return err
}
