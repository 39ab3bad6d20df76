//go:build dst && linux

package portable

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// lossyLink uses the distributions that are computed in floating point.
var lossyLink = simnet.Link{
	Latency: simnet.Normal(5*time.Millisecond, time.Millisecond), Bandwidth: 10 << 20,
	Loss: 0.02, Duplicate: 0.02, Reorder: 0.1, ReorderDelay: simnet.Pareto(time.Millisecond, 1.5),
}

func sendDatagrams(w *dst.World) {
	w.Net().SetDefault(lossyLink)
	w.Host("server", func() error {
		conn := must(net.ListenPacket("udp", ":7000"))
		for buf := make([]byte, 5000); ; {
			n, _, err := conn.ReadFrom(buf)
			if err != nil {
				return err
			}
			observe(buf[:n])
		}
	})
	w.Host("client").Do(func() {
		observe(must(net.Interfaces()))
		conn := must(net.Dial("udp", "server:7000"))
		for i := range 50 {
			_, err := conn.Write(randomBytes(100 * i))
			observe(err)
		}
	})
}

func serveHTTPS(w *dst.World) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		w.Host("a").Do(func() {
			server := httptest.NewUnstartedServer(http.HandlerFunc(store))
			server.EnableHTTP2 = version == tls.VersionTLS13
			server.TLS = &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: version}
			server.StartTLS()
			defer server.Close()
			for range 3 {
				check(post(server.Client(), server.URL))
			}
		})
	}
}

func serveUnderChaos(w *dst.World) {
	w.Net().SetDefault(lossyLink)
	servers := []string{"a", "b", "c"}
	for _, name := range servers {
		w.Host(name, func() error {
			server := &http.Server{Handler: http.HandlerFunc(store), ReadHeaderTimeout: time.Second}
			return server.ListenAndServe()
		})
	}
	faults := w.Chaos(dst.Chaos{})
	for _, name := range servers {
		w.Host("client").Go(func() {
			client := &http.Client{Timeout: time.Second}
			for range time.Tick(time.Second) {
				observe(post(client, "http://"+name) == nil)
			}
		})
	}
	faults.Wait()
}

func store(w http.ResponseWriter, r *http.Request) {
	if err := appendSynced(r.Body); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func post(client *http.Client, url string) error {
	resp, err := client.Post(url, "application/octet-stream", bytes.NewReader(randomBytes(5000)))
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return errors.Join(err, resp.Body.Close())
}
