//go:build dst

package etcd

import (
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"

	"github.com/dstkit/dst/examples/internal/finding"
)

// The service loads its certificate at each start, as etcd's main does, and then has no more calls
// to make.
func TestSearchSelfCert(t *testing.T) {
	finding.Search(t, `^after a power loss: open: tls: `, finding.Service{Open: startMember}.Run)
}

func startMember(bool) (finding.Session, error) {
	info, err := transport.SelfCert(zap.NewNop(), finding.Dir+"/certs", []string{"db"}, 1)
	if err == nil {
		_, err = info.ServerConfig()
	}
	return finding.Session{Close: func() error { return nil }}, err
}
