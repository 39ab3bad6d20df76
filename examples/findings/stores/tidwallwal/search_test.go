//go:build dst

package tidwallwal

import (
	"strings"
	"testing"

	"github.com/tidwall/wal"

	"github.com/dstkit/dst/examples/internal/finding"
)

// Entries need consecutive indexes, so there is one client.
func TestSearchAppend(t *testing.T) {
	finding.Search(t, `^after a power loss: open: log corrupt`,
		finding.KV{Clients: 1, Durable: true, Open: openStore}.Run)
}

// openStore appends an entry for each change, and replays the log to read.
func openStore() (finding.Store, error) {
	l, err := wal.Open(finding.Dir, nil)
	if err != nil {
		return finding.Store{}, err
	}
	return finding.Store{
		Set: func(key, value string) error {
			last, err := l.LastIndex()
			if err != nil {
				return err
			}
			return l.Write(last+1, []byte(key+"="+value))
		},
		Read: func([]string) (map[string]string, error) {
			values := make(map[string]string)
			last, err := l.LastIndex()
			for i := uint64(1); i <= last && err == nil; i++ {
				var entry []byte
				entry, err = l.Read(i)
				key, value, _ := strings.Cut(string(entry), "=")
				values[key] = value
			}
			return values, err
		},
		Close: l.Close,
	}, nil
}
