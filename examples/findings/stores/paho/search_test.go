//go:build dst

package paho

import (
	"errors"
	"slices"
	"testing"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	"github.com/eclipse/paho.mqtt.golang/packets"

	"github.com/dstkit/dst/examples/internal/finding"
)

// A message may be missing after a power loss, but one that the store lists must be readable.
func TestSearchFileStore(t *testing.T) {
	finding.Search(t, `^after a power loss: open: read: \w+ is listed`,
		finding.KV{Clients: 3, Open: openStore}.Run)
}

func openStore() (finding.Store, error) {
	s := mqtt.NewFileStore(finding.Dir)
	s.Open()
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				s.Del(key)
				return nil
			}
			p := packets.NewControlPacket(packets.Publish).(*packets.PublishPacket)
			p.Qos, p.TopicName, p.MessageID, p.Payload = 1, "topic", 1, []byte(value)
			s.Put(key, p)
			return nil
		},
		Read: func(keys []string) (map[string]string, error) {
			values := make(map[string]string)
			for _, key := range s.All() {
				if !slices.Contains(keys, key) {
					continue
				}
				p, ok := s.Get(key).(*packets.PublishPacket)
				if !ok {
					return nil, errors.New(key + " is listed but unreadable")
				}
				values[key] = string(p.Payload)
			}
			return values, nil
		},
		Close: func() error { s.Close(); return nil },
	}, nil
}
