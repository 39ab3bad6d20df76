//go:build dst && kine

package kine_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// keepsKeys checks that every acknowledged key survives Chaos.
func keepsKeys(t *testing.T, args []string, chaos dst.Chaos, options ...dst.Option) {
	if os.Getenv("SLOW") == "" {
		t.Skip("set SLOW=1")
	}
	dst.Run(t, func(w *dst.World) {
		w.Host("kine", dst.Executable("github.com/k3s-io/kine@v0.17.6", args...)).WaitTCP(2379)
		client, transport := w.Host("client"), newTransport()
		var mu sync.Mutex
		var acknowledged []string
		faults := w.Chaos(chaos)
		client.Clients(dst.Workload{}, dst.Op{Name: "put", Do: func(ctx context.Context, c dst.Call) error {
			key := fmt.Sprintf("/registry/test/%d", c.ID)
			if _, err := call(ctx, transport, "Put", field(1, key)+field(2, valueOf(key))); err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			acknowledged = append(acknowledged, key)
			return nil
		}}).Wait()
		faults.Wait()

		client.Do(func() {
			var stored []byte
			w.Eventually("the keys can be listed", time.Minute, func() (err error) {
				ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
				defer cancel()
				stored, err = call(ctx, newTransport(), "Range", field(1, "/registry/test/")+field(2, "/registry/test0"))
				return err
			})
			mu.Lock()
			defer mu.Unlock()
			for _, key := range acknowledged {
				if !bytes.Contains(stored, []byte(valueOf(key))) {
					w.Fatalf("acknowledged key %s is lost", key)
				}
			}
		})
	}, options...)
}

func valueOf(key string) string { return "<value of " + key + ">" }

// newTransport returns a transport for gRPC without TLS, which notices a dead connection.
func newTransport() *http.Transport {
	t := &http.Transport{Protocols: new(http.Protocols), HTTP2: &http.HTTP2Config{SendPingTimeout: 10 * time.Second, PingTimeout: 5 * time.Second}}
	t.Protocols.SetUnencryptedHTTP2(true)
	return t
}

// field encodes a string field of a protocol buffer.
func field(number byte, value string) string {
	const lengthDelimited = 2
	return string(binary.AppendUvarint([]byte{number<<3 | lengthDelimited}, uint64(len(value)))) + value
}

// call calls a method of etcd's service KV, and returns the encoded response.
func call(ctx context.Context, transport *http.Transport, method, message string) ([]byte, error) {
	frame := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	req, err := http.NewRequestWithContext(ctx, "POST", "http://kine:2379/etcdserverpb.KV/"+method, bytes.NewReader(frame))
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.Trailer.Get("Grpc-Status") != "0" {
		err = fmt.Errorf("%s failed: %s%s", method, resp.Header.Get("Grpc-Message"), resp.Trailer.Get("Grpc-Message"))
	}
	return body, err
}

// With synchronous=FULL, and otherwise the default parameters, kine keeps every key.
func TestFullSync(t *testing.T) {
	const endpoint = "sqlite:///state.db?_journal_mode=WAL&_busy_timeout=30000&_synchronous=FULL&_txlock=immediate&_stmt_cache_size=20&cache=shared"
	keepsKeys(t, []string{"--endpoint", endpoint}, dst.Chaos{})
}

// The default is synchronous=NORMAL, with which SQLite does not sync a commit.
func TestDefaults(t *testing.T) {
	keepsKeys(t, nil, dst.Chaos{}, dst.Seeds(50), dst.ExpectFailure(`acknowledged key \S+ is lost`))
}
