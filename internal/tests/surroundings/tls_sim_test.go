//go:build dst

package surroundings

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// whoAmI responds with the protocol and the name in the client's certificate.
var whoAmI = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	fmt.Fprint(w, r.Proto)
	for _, c := range r.TLS.PeerCertificates {
		fmt.Fprint(w, " ", c.Subject.CommonName)
	}
})

// expectGet checks that the response or the error of a request from h contains want.
func expectGet(t *testing.T, h *dst.Host, url, want string, certs ...tls.Certificate) {
	h.Do(func() {
		client := &http.Client{Timeout: 10 * time.Second}
		if certs != nil {
			client.Transport = &http.Transport{TLSClientConfig: &tls.Config{Certificates: certs}}
		}
		resp, err := client.Get(url)
		got := fmt.Sprint(err)
		if err == nil {
			got = string(must(io.ReadAll(resp.Body)))
		}
		if !strings.Contains(got, want) {
			t.Errorf("GET %s from %s: got %q, want %q", url, h.Name(), got, want)
		}
	})
}

func TestHTTPS(t *testing.T) {
	const url, ok = "https://api.example.com/", "HTTP/2.0"
	dst.Run(t, func(w *dst.World) {
		early := w.Host("early")
		early.Do(func() { must(x509.SystemCertPool()); must(net.LookupHost("early")) }) // both cache
		api := w.HTTPS("api.example.com", whoAmI)
		expectGet(t, early, url, ok)
		expectGet(t, w.Host("late"), "https://API.example.com./", ok)

		for _, step := range []time.Duration{-365 * 24 * time.Hour, 2 * 365 * 24 * time.Hour} {
			early.PowerLoss()
			early.Boot(nil).Clock().Step(step)
			expectGet(t, early, url, ok)
		}
		api.Crash()
		expectGet(t, w.Host("during"), url, "connection refused")
		api.Restart()
		api.WaitTCP(443)
		expectGet(t, w.Host("during"), url, ok)

		w.Net().DNS().Add("other.example.com CNAME api.example.com")
		expectGet(t, early, "https://other.example.com/", "not other.example.com")
		check(w.Host("distrustful").Disk().WriteFile(dst.CAFile, nil))
		expectGet(t, w.Host("distrustful"), url, "unknown authority")
	}, dst.Twice())
}

// A process loads its roots once, so one disk error would break TLS for the rest of its life.
func TestRootsSurviveChaos(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a", func() error {
			if _, err := w.Certificate("a").Leaf.Verify(x509.VerifyOptions{}); err != nil {
				t.Error(err)
			}
			select {}
		})
		w.Chaos(dst.Chaos{Kinds: dst.FailingDisks | dst.RottingDisks | dst.PowerLosses | dst.ClockJumps}).Wait()
	}, dst.Seeds(20))
}

func mutualTLS(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		keyFile := []string{"/etc/ssl/private/key.pem", "/tls/cert.pem"}[w.Seed()%2]
		server := w.Host("server", func() error {
			config := &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: w.CertPool()}
			return (&http.Server{Handler: whoAmI, TLSConfig: config}).ListenAndServeTLS("/tls/cert.pem", keyFile)
		}).WriteCertificate("/tls/cert.pem", keyFile)
		server.PowerLoss()
		server.Restart()
		server.WaitTCP(443)
		alice := w.Certificate("alice")
		for _, name := range []string{"server", "server.sim.internal", server.Addr().String(), "localhost"} {
			expectGet(t, server, "https://"+name, "HTTP/1.1 alice", alice)
		}
		w.Host("anonymous").Do(func() {
			_, err := must(tls.Dial("tcp", "server:443", nil)).Read(make([]byte, 1))
			if !strings.Contains(fmt.Sprint(err), "certificate required") {
				t.Errorf("without a certificate: %v", err)
			}
		})
		fmt.Printf("result %d: %x %x\n", w.Seed(), w.Fingerprint(), sha256.Sum256(alice.Certificate[0]))
	})
}

func init() { child.Tests["mutual TLS"] = mutualTLS }

// A seed runs the same whether it issues the certificates or finds them in the cache.
func TestMutualTLS(t *testing.T) {
	cold := child.Run(t, "mutual TLS", "-dst.seed=3").Passes(t)
	result := regexp.MustCompile(`result 3: .*`).FindString(cold.Out)
	child.Run(t, "mutual TLS", "-dst.seeds=3", "-dst.workers=1").Passes(t).Says(t, "result 3: ", result)
}

func TestCertificateNames(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := w.Certificate("a", "*.example.com", "fd00::1", "spiffe://example.com/a", "a@example.com").Leaf
		const want = "CN=a [a *.example.com] [fd00::1] [spiffe://example.com/a] [a@example.com]"
		if got := fmt.Sprint(c.Subject, c.DNSNames, c.IPAddresses, c.URIs, c.EmailAddresses); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
	for _, name := range []string{"", "a:443", "a,b", "zürich", "x://%"} {
		failsWith(t, name, "expected a host name", func(w *dst.World) { w.Certificate(name) })
	}
	failsWith(t, "directory", "is a directory", func(w *dst.World) { w.Host("a").WriteCertificate("/etc", "/key") })
	failsWith(t, "nil handler", "found nil", func(w *dst.World) { w.HTTPS("a", nil) })
}

func TestRootsAndSnapshots(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		a, b := w.Host("a").Disk(), w.Host("b").Disk()
		must(a.List("/"))
		before := a.Snapshot().Digest()
		roots := must(a.ReadFile(dst.CAFile))
		if a.Snapshot().Digest() != before {
			t.Error("reading the roots changed the digest")
		}
		check(a.WriteFile("/etc/ssl/certs/own.pem", nil))
		if a.Snapshot().Digest() == before {
			t.Error("a new file did not change the digest")
		}
		b.Restore(a.Snapshot())
		must(b.Stat("/etc/ssl/certs/own.pem"))
		if !bytes.Equal(must(b.ReadFile(dst.CAFile)), roots) {
			t.Error("Restore changed the roots")
		}
	}, dst.Seeds(1))
}
