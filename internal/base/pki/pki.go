// Package pki is the certificate authority of simulated worlds.
//
// Keys and signatures are functions of the certified names alone, so all seeds and processes get the
// same bytes. Anyone can derive the keys: nothing outside a simulation may trust them.
//
// The functions are called in kernel context. There they cost no virtual time and draw no random
// numbers from a host, so a run does not depend on what earlier seeds left in the cache.
package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"
)

// A Pair is a certificate and its private key in PEM format.
type Pair struct{ Cert, Key string }

// An identity is a certificate that has yet to be signed, with its key.
type identity struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// maxCached bounds the cache for tests whose names depend on the seed.
const maxCached = 1024

var (
	issued = map[string]Pair{} // by list of names

	authority = sync.OnceValue(func() identity {
		id := newIdentity("dst simulation CA", "root")
		id.cert.IsCA, id.cert.KeyUsage = true, x509.KeyUsageCertSign
		return id
	})
	root = sync.OnceValue(func() Pair { return must(authority().sign()) })
)

// Root returns the authority's certificate in PEM format.
func Root() []byte { return []byte(root().Cert) }

// Issue returns a certificate for servers and clients. There must be at least one name, and the
// first is also the common name.
func Issue(names []string) (Pair, error) {
	label := fmt.Sprintf("%q", names)
	if p, ok := issued[label]; ok {
		return p, nil
	}
	id := newIdentity(names[0], label)
	id.cert.KeyUsage = x509.KeyUsageDigitalSignature
	id.cert.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	for _, name := range names {
		if !id.addName(name) {
			return Pair{}, fmt.Errorf("expected a host name without a port, an IP address, a URI or an email address, in ASCII; found %q", name)
		}
	}
	p, err := id.sign()
	if err != nil {
		return Pair{}, err
	}
	if len(issued) == maxCached {
		clear(issued)
	}
	issued[label] = p
	return p, nil
}

// newIdentity derives a key and a serial number from label.
func newIdentity(commonName, label string) identity {
	secret := sha256.Sum256([]byte(label))
	secret[0] &= 0x7f // below the order of the curve
	public := sha256.Sum256(secret[:])
	return identity{
		key: must(ecdsa.ParseRawPrivateKey(elliptic.P256(), secret[:])),
		cert: &x509.Certificate{
			Subject:      pkix.Name{CommonName: commonName},
			SerialNumber: new(big.Int).SetBytes(public[:16]),
			SubjectKeyId: public[16:],
			// Worlds begin in 2026, and no plausible clock fault leaves this range.
			NotBefore:             time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC),
			NotAfter:              time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC),
			BasicConstraintsValid: true,
		},
	}
}

// addName adds a subject alternative name, and reports whether it is valid.
func (id identity) addName(name string) bool {
	c := id.cert
	switch addr, err := netip.ParseAddr(name); {
	case name == "" || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' }):
		return false
	case err == nil:
		c.IPAddresses = append(c.IPAddresses, addr.AsSlice())
	case strings.Contains(name, "://"):
		uri, err := url.Parse(name)
		if err != nil {
			return false
		}
		c.URIs = append(c.URIs, uri)
	case strings.ContainsAny(name, ":/,"):
		return false
	case strings.Contains(name, "@"):
		c.EmailAddresses = append(c.EmailAddresses, name)
	default:
		c.DNSNames = append(c.DNSNames, strings.TrimSuffix(name, "."))
	}
	return true
}

func (id identity) sign() (Pair, error) {
	ca := authority()
	// Without a source of randomness, ECDSA signs deterministically (RFC 6979).
	der, err := x509.CreateCertificate(nil, id.cert, ca.cert, id.key.Public(), ca.key)
	if err != nil {
		return Pair{}, err
	}
	if _, err := x509.ParseCertificate(der); err != nil { // which is stricter about names
		return Pair{}, err
	}
	return Pair{encode("CERTIFICATE", der), encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(id.key)))}, nil
}

func encode(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// must is for calls that no input can make fail.
func must[T any](v T, err error) T {
	if err != nil {
		panic("pki: " + err.Error())
	}
	return v
}
