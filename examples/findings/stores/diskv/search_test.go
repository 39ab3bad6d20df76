//go:build dst

package diskv

import (
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/peterbourgon/diskv/v3"

	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchSync(t *testing.T) {
	finding.Search(t, `^after a power loss: open: read: lost write`,
		finding.KV{Clients: 3, Durable: true, Open: openStore}.Run)
}

func openStore() (finding.Store, error) {
	// TempDir is the documented way to make writes atomic.
	d := diskv.New(diskv.Options{BasePath: finding.Dir + "/db", TempDir: finding.Dir + "/tmp"})
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				return ignoreMissing(d.Erase(key))
			}
			return d.WriteStream(key, strings.NewReader(value), true)
		},
		Read: finding.Each(func(key string) (string, error) {
			value, err := d.Read(key)
			return string(value), ignoreMissing(err)
		}),
	}, nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
