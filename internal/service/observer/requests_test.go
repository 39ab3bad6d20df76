//go:build dst

// The functions of this file are copied, with their comments, into the tests that use them.

package observer

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"time"

	"github.com/dstkit/dst"
)

var _, _, _ = expectStatus, roundTrip, anyPort // only generated tests call these

// httpGet requests a URL and returns the status. It accepts any certificate.
func httpGet(url string) (status int, err error) {
	client := http.Client{
		Timeout:       5 * time.Second,
		Transport:     &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	resp, err := client.Get(url)
	if err != nil {
		return 0, err
	}
	return resp.StatusCode, resp.Body.Close()
}

// expectStatus checks the status of the response to a GET request.
func expectStatus(url string, want int) error {
	status, err := httpGet(url)
	if err == nil && status != want {
		return fmt.Errorf("GET %s: status %d, want %d", url, status, want)
	}
	return err
}

// exchange sends a request and waits for the start of a response.
func exchange(network, addr, request string) error {
	conn, err := net.DialTimeout(network, addr, 5*time.Second)
	if err != nil {
		return err
	}
	_ = conn.SetDeadline(time.Now().Add(5 * time.Second))
	if _, err = conn.Write([]byte(request)); err == nil {
		_, err = conn.Read(make([]byte, 4096))
	}
	return errors.Join(err, conn.Close())
}

// roundTrip sends a datagram and returns the first response. Each call has its own socket, so that
// it does not read a late or duplicated response to an earlier call.
func roundTrip(addr, request string) (response string, err error) {
	conn, err := net.DialTimeout("udp", addr, 5*time.Second)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(5 * time.Second))
	if _, err := conn.Write([]byte(request)); err != nil {
		return "", err
	}
	buf := make([]byte, 64<<10)
	n, err := conn.Read(buf)
	return string(buf[:n]), err
}

// deliver checks that the server accepts a connection or reads a datagram. It needs no response.
func deliver(server *dst.Host, network, addr, request string) error {
	conn, err := net.DialTimeout(network, addr, 5*time.Second)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(time.Second))
	if _, err = conn.Write([]byte(request)); err == nil {
		_, err = conn.Read(make([]byte, 4096))
	}
	if network == "udp" && !errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	port := netip.MustParseAddrPort(conn.RemoteAddr().String()).Port()
	err = fmt.Errorf("%s port %d is closed", network, port)
	for _, l := range server.Listeners() {
		if l.Network == network && l.Addr.Port() == port {
			if err = nil; l.Backlog > 0 {
				return fmt.Errorf("%s port %d is open, but the service does not take its input", network, port)
			}
		}
	}
	return err
}

// anyPort tries a request on each of the server's ports, which differ from boot to boot.
func anyPort(server *dst.Host, network, host string, request func(addr string) error) error {
	err := fmt.Errorf("no %s port is open", network)
	for _, l := range server.Listeners() {
		if err != nil && l.Network == network {
			err = request(net.JoinHostPort(host, fmt.Sprint(l.Addr.Port())))
		}
	}
	return err
}
