//go:build dstsim

package docker

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/server"
)

// A conn is a connection that is used in kernel context.
type conn struct{ socket server.Socket }

func (c conn) Read(b []byte) (n int, err error) {
	server.Blocking(func() { n, err = c.socket.Read(b) })
	return n, err
}

func (c conn) Write(b []byte) (n int, err error) {
	server.Blocking(func() { n, err = c.socket.Write(b) })
	return n, err
}

// limitReads makes each later read fail if nothing arrives in time.
func (c conn) limitReads(d time.Duration) {
	server.Blocking(func() {
		timeout := syscall.NsecToTimeval(int64(d))
		_ = syscall.SetsockoptTimeval(int(c.socket), syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout) // it is a socket
	})
}

// listen has serve called for each connection to an address of the calling host, on a goroutine of
// its own. It panics if the address is taken.
func listen(addr syscall.Sockaddr, serve func(conn)) {
	family := syscall.AF_INET6
	if _, ok := addr.(*syscall.SockaddrUnix); ok {
		family = syscall.AF_UNIX
	}
	var fd int
	server.Blocking(func() {
		var err error
		fd, err = syscall.Socket(family, syscall.SOCK_STREAM, 0)
		if err == nil && family == syscall.AF_INET6 {
			err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
		}
		if err = errors.Join(err, syscall.Bind(fd, addr), syscall.Listen(fd, syscall.SOMAXCONN)); err != nil {
			panic(err)
		}
	})
	spawn(func() {
		for {
			var accepted int
			var err error
			if server.Blocking(func() { accepted, _, err = syscall.Accept(fd) }); err == syscall.ECONNABORTED {
				continue
			} else if err != nil {
				panic(err)
			}
			spawn(func() {
				c := conn{server.Socket(accepted)}
				serve(c)
				server.Blocking(func() { _ = c.socket.Close() }) // the client has the response, or is gone
			})
		}
	})
}

// A call is a request and its response, which ends with the connection.
type call struct {
	conn
	in      *bufio.Reader // what follows the body
	method  string
	path    string // without the version of the API
	version int    // of the API, such as 44 for 1.44
	name    string // of the object in the path
	query   url.Values
	upgrade bool
	body    []byte
	headers string // of the response
	begun   bool   // the response
}

// An apiError is a response with a message.
type apiError struct {
	status  int
	Message string `json:"message"`
}

func (e *apiError) Error() string { return e.Message }

func fail(status int, format string, args ...any) error {
	return &apiError{status, fmt.Sprintf(format, args...)}
}

// largestBody bounds the memory of a request.
const largestBody = 256 << 20

func (e *engine) serve(c conn) {
	r := &call{conn: c, in: bufio.NewReader(c)}
	err := r.read()
	if err == nil {
		err = e.dispatch(r)
	}
	if err == nil || r.begun {
		return
	}
	response, ok := errors.AsType[*apiError](err)
	if !ok {
		response = &apiError{http.StatusBadRequest, err.Error()}
	}
	_ = r.reply(response.status, response) // the client may be gone
}

func (r *call) read() error {
	req, err := http.ReadRequest(r.in)
	if err != nil {
		return err
	}
	r.method, r.path, r.query, r.upgrade = req.Method, req.URL.Path, req.URL.Query(), req.Header.Get("Upgrade") != ""
	r.version = math.MaxInt
	if rest, ok := strings.CutPrefix(r.path, "/v1."); ok {
		r.path = strings.TrimLeft(rest, "0123456789")
		r.version, _ = strconv.Atoi(strings.TrimSuffix(rest, r.path)) // without digits, it is the oldest
	}
	if r.body, err = io.ReadAll(io.LimitReader(req.Body, largestBody+1)); len(r.body) > largestBody {
		return fmt.Errorf("expected a request of at most %d MiB", largestBody>>20)
	}
	return err
}

// flag returns a boolean parameter.
func (r *call) flag(name string) bool {
	return !slices.Contains([]string{"", "0", "no", "false", "none"}, strings.ToLower(r.query.Get(name)))
}

// decode reads the body into v. An empty one changes nothing.
func decode[T any](r *call, v *T) error {
	if len(r.body) == 0 {
		return nil
	} else if err := json.Unmarshal(r.body, v); err != nil {
		return fmt.Errorf("invalid JSON: %w", err)
	}
	return nil
}

// fields are a JSON object.
type fields map[string]json.RawMessage

// overlay returns the object with the fields of v, which is a struct, in place of its own.
func overlay[T any](object fields, v T) fields {
	merged := fields{}
	maps.Copy(merged, object)
	data, _ := json.Marshal(v) // plain data always encodes, and decodes
	_ = json.Unmarshal(data, &merged)
	return merged
}

// begin sends the head of the response, and the start of its body.
func (r *call) begin(status int, contentType string, body []byte) error {
	connection := "close"
	if status == http.StatusSwitchingProtocols {
		connection = "Upgrade\r\nUpgrade: tcp"
	}
	if r.begun = true; r.method == http.MethodHead {
		body = nil
	}
	_, err := r.Write(fmt.Appendf(nil, "HTTP/1.1 %d %s\r\nApi-Version: %s\r\nOstype: linux\r\nConnection: %s\r\nContent-Type: %s\r\n%s\r\n%s",
		status, http.StatusText(status), apiVersion, connection, contentType, r.headers, body))
	return err
}

// send sends a whole response.
func (r *call) send(status int, contentType string, body []byte) error {
	if status != http.StatusNoContent && status != http.StatusNotModified {
		r.headers += fmt.Sprintf("Content-Length: %d\r\n", len(body))
	}
	return r.begin(status, contentType, body)
}

const jsonType = "application/json"

// reply sends v as JSON.
func (r *call) reply(status int, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return r.send(status, jsonType, append(body, '\n'))
}

// done sends a response without a body.
func (r *call) done(status int) error { return r.send(status, "text/plain", nil) }
