//go:build dst

package observer

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/dbwire"
)

// standIn declares a host that listens on a port, unless it is 0, and on socket files. It records how
// each client tries to log in, and hangs up. That tells which server a client expects, even on an
// unusual port, and which account, without the cost of a real server.
func (o *observer) standIn(host string, withTLS bool, port uint16, sockets ...string) {
	var config *tls.Config
	if withTLS {
		config = &tls.Config{Certificates: []tls.Certificate{o.w.Certificate(host, "localhost", "127.0.0.1", "::1")}}
	}
	h := o.w.Host(host).Env(o.plan.Env...) // a library under test initializes here too
	listen := func(network, addr, socket string) {
		l, err := net.Listen(network, addr)
		if err != nil {
			return // two paths name one file
		}
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				o.noteContact(Contact{Host: host, Socket: socket}) // the service may end at once
				go func() {
					defer func() { _ = conn.Close() }()
					v := visit{Contact: Contact{Host: host, Socket: socket}, conn: conn, config: config}
					v.receive()
					o.noteContact(v.Contact)
				}()
			}
		}()
	}
	h.Do(func() {
		if port != 0 {
			listen("tcp", fmt.Sprint(":", port), "")
		}
		for _, file := range sockets {
			if file != "" && os.MkdirAll(path.Dir(file), 0o777) == nil {
				listen("unix", file, file)
			}
		}
	})
}

// A visit is a connection to a stand-in. Errors only end it, with what is known by then.
type visit struct {
	Contact
	conn   net.Conn
	config *tls.Config // nil to refuse TLS
}

// read returns the client's next write. Clients send each message of a login in one.
func (v *visit) read(patience time.Duration) ([]byte, error) {
	_ = v.conn.SetDeadline(time.Now().Add(patience))
	b := make([]byte, 1<<16)
	n, err := v.conn.Read(b)
	_ = v.conn.SetDeadline(time.Now().Add(time.Second))
	return b[:n], err
}

func (v *visit) receive() {
	b, err := v.read(50 * time.Millisecond)
	if errors.Is(err, os.ErrDeadlineExceeded) { // in MySQL's protocol, the server speaks first
		v.mysql()
		return
	}
	for dbwire.RequestsEncryption(b) {
		if v.Kind = customary.Postgres; v.config != nil && string(b) == dbwire.SSLRequest {
			_, _ = v.conn.Write([]byte("S"))
			v.conn = tls.Server(v.conn, v.config)
		} else {
			_, _ = v.conn.Write([]byte("N"))
		}
		b, _ = v.read(time.Second)
	}
	const tlsHandshake = 22
	if !v.readLogin(customary.Postgres, b) && !v.readRedis(b) && len(b) > 0 && (b[0] == tlsHandshake || bytes.Contains(b, []byte(" HTTP/"))) {
		v.Kind = Other
	}
}

// readLogin reads a login to a SQL server, and reports whether b is one.
func (c *Contact) readLogin(kind customary.Server, b []byte) (ok bool) {
	var l dbwire.Login
	switch kind {
	case customary.Postgres:
		l, ok = dbwire.PostgresLogin(b)
	case customary.MySQL:
		l, _, ok = dbwire.MySQLLogin(b)
	}
	if ok {
		c.Kind, c.User, c.Database = kind, l.User, l.Database
	}
	return ok
}

// readRedis reads a command, and reports whether b starts with one. A client that has a password
// sends it first, with AUTH or in HELLO.
func (c *Contact) readRedis(b []byte) bool {
	r := bufio.NewReader(bytes.NewReader(b))
	var count, size int
	if _, err := fmt.Fscanf(r, "*%d\n", &count); err != nil {
		return false
	}
	var words []string
	for range min(count, 5) {
		if _, err := fmt.Fscanf(r, "$%d\n", &size); err != nil || size < 0 || size > len(b) {
			break
		}
		word := make([]byte, size+len("\r\n"))
		_, _ = io.ReadFull(r, word)
		words = append(words, string(word[:size]))
	}
	switch is := func(i int, name string) bool { return len(words) > i && strings.EqualFold(words[i], name) }; {
	case len(words) == 0:
		return false
	case is(0, "AUTH") && len(words) == 2:
		c.Password = words[1]
	case is(0, "AUTH") && len(words) == 3, is(0, "HELLO") && is(2, "AUTH") && len(words) == 5:
		c.User, c.Password = words[len(words)-2], words[len(words)-1]
	}
	c.Kind = customary.Redis
	return true
}

// mysql takes a login. The real server cannot be told to accept any password, so the stand-in asks
// for the method sha256_password, in which the client sends the password itself.
func (v *visit) mysql() {
	const header, start, salt = dbwire.MySQLHeader, dbwire.MySQLLoginStart, "abcdefghijklmnopqrst"
	exchange := func(sequence byte, payload string) []byte {
		_, _ = v.conn.Write(dbwire.MySQLPacket(sequence, []byte(payload)))
		b, _ := v.read(time.Second)
		return b
	}
	capabilities := uint32(dbwire.LongPassword | dbwire.WithDatabase | dbwire.Protocol41 | dbwire.SecureConnection | dbwire.PluginAuth)
	if v.config != nil {
		capabilities |= dbwire.SSL
	}
	flags := string(binary.LittleEndian.AppendUint32(nil, capabilities))
	b := exchange(0, "\x0a8.0.0\x00\x01\x00\x00\x00"+salt[:8]+"\x00"+flags[:2]+"\x2d\x02\x00"+flags[2:]+
		"\x15"+strings.Repeat("\x00", 10)+salt[8:]+"\x00caching_sha2_password\x00")
	if v.config != nil && len(b) >= header+start && b[0] == start {
		// The client starts its handshake without waiting for a response.
		v.conn = tls.Server(resumed{v.conn, io.MultiReader(bytes.NewReader(b[header+start:]), v.conn)}, v.config)
		b, _ = v.read(time.Second)
	}
	if !v.readLogin(customary.MySQL, b) {
		return
	}
	if b = exchange(b[3]+1, "\xfesha256_password\x00"+salt+"\x00"); len(b) <= header {
		return
	}
	password := b[header:]
	if string(password) == "\x01" { // without TLS, the client requests a key
		key, err := rsa.GenerateKey(rand.Reader, 2048)
		if err != nil {
			return
		}
		public, _ := x509.MarshalPKIXPublicKey(key.Public()) // it supports RSA
		b = exchange(b[3]+1, "\x01"+string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})))
		password, _ = rsa.DecryptOAEP(sha1.New(), nil, key, b[min(header, len(b)):], nil)
		for i := range password {
			password[i] ^= salt[i%len(salt)]
		}
	}
	v.Password = strings.TrimSuffix(string(password), "\x00")
}

// A resumed connection reads from r, which starts with bytes that have been read too early.
type resumed struct {
	net.Conn
	r io.Reader
}

func (c resumed) Read(b []byte) (int, error) { return c.r.Read(b) }
