//go:build dst

// Package notls imports no TLS package, so its hosts have not initialized any.
package notls

import (
	"bytes"
	"os"
	"testing"

	"github.com/dstkit/dst"
)

func TestCertificatesFromHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			h.WriteCertificate("/cert.pem", "/key.pem")
			for _, name := range []string{dst.CAFile, "/cert.pem", "/key.pem"} {
				if data, err := os.ReadFile(name); !bytes.HasPrefix(data, []byte("-----BEGIN ")) {
					t.Errorf("%s holds %q, error %v", name, data, err)
				}
			}
		})
	}, dst.Twice())
}
