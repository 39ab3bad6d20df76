//go:build dst && etcd

package etcd

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// TestSearchSelfCert needs -tags etcd, because building the server takes about a minute.
// TestSelfCert.diff does not reach a program that is named by version: to check the fix, name a copy
// of the server whose go.mod replaces the fixed module.
func TestSearchSelfCert(t *testing.T) { finding.Search(t, `failed to find any PEM data`, workload) }

// workload sends random puts, deletes and reads to an etcd server under Chaos. The server must
// respond again within a minute after the faults.
func workload(w *dst.World) (wrong error) {
	server := w.Host("etcd", dst.Main("go.etcd.io/etcd/server/v3@v3.7.4", "--data-dir=/data", "--auto-tls",
		"--listen-client-urls=https://0.0.0.0:2379", "--advertise-client-urls=https://etcd:2379"))
	host := w.Host("client")
	faults := w.Chaos(dst.Chaos{})
	host.Do(func() {
		client := &http.Client{
			Timeout:   5 * time.Second,
			Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}, // self-signed
		}
		for w.Elapsed() < 30*time.Second {
			_ = call(w, client, []string{"put", "deleterange", "range"}[w.Rand().IntN(3)]) // may fail during the faults
			time.Sleep(500 * time.Millisecond)
		}
		faults.Wait()
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Second) {
			if wrong = call(w, client, "put"); wrong == nil {
				return
			}
			if !server.Running() {
				server.Restart() // as a supervisor would
			}
		}
	})
	if wrong == nil {
		return nil
	}
	return fmt.Errorf("no response for a minute after the faults: %w; last fatal log entry: %s", wrong, lastFatal(server))
}

// call calls a method of the KV service with a random key, through etcd's JSON gateway.
func call(w *dst.World, client *http.Client, method string) error {
	request := map[string][]byte{"key": fmt.Appendf(nil, "key%d", w.Rand().IntN(8))}
	if method == "put" {
		request["value"] = []byte(finding.Value(w))
	}
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	response, err := client.Post("https://etcd:2379/v3/kv/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if body, err = io.ReadAll(response.Body); err == nil && response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, body)
	}
	return err
}

// lastFatal returns the message and error of the last entry in etcd's log that ended a process.
func lastFatal(server *dst.Host) string {
	last := "none"
	for _, line := range server.Output() {
		var entry struct{ Level, Msg, Error string }
		if json.Unmarshal([]byte(line.Text), &entry) == nil && (entry.Level == "fatal" || entry.Level == "panic") {
			last = entry.Msg + ": " + entry.Error
		}
	}
	return last
}
