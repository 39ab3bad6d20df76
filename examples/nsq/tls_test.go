//go:build dst

package nsq_test

import (
	"crypto/tls"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/nsqio/go-nsq"
)

// With mutual TLS, nsqd accepts messages only from clients that present a certificate.
func TestMutualTLS(t *testing.T) {
	publish := func(certs ...tls.Certificate) error {
		config := nsq.NewConfig()
		config.TlsV1, config.TlsConfig = true, &tls.Config{Certificates: certs}
		p, err := nsq.NewProducer("queue.example.com:4150", config)
		if err != nil {
			return err
		}
		defer p.Stop()
		return p.Publish("orders", []byte("hello"))
	}
	dst.Run(t, func(w *dst.World) {
		broker := w.Host("queue.example.com", dst.Main("github.com/nsqio/nsq/apps/nsqd@v1.3.0",
			"-tls-cert=/tls/cert.pem", "-tls-key=/tls/key.pem",
			"-tls-root-ca-file="+dst.CAFile, "-tls-client-auth-policy=require-verify"))
		broker.WriteCertificate("/tls/cert.pem", "/tls/key.pem")
		w.Chaos(dst.Chaos{Kinds: dst.PowerLosses}).Wait()
		broker.WaitTCP(4150)
		w.Host("client").Do(func() {
			w.Eventually("a client with a certificate publishes", time.Minute, func() error { return publish(w.Certificate("alice")) })
			if publish() == nil {
				t.Error("a client without a certificate published")
			}
		})
	})
}
