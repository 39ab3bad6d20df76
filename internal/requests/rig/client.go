package rig

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
)

const (
	maxRedirects = 10
	maxResponse  = 16 << 20 // bytes; the rest is not read
)

// fetch sends a request and follows its redirects within the service, as a browser does. It calls
// redirected before it follows one.
func (r *rig) fetch(req wire.Request, cookies *jar, redirected func()) (reply wire.Reply) {
	if req.NoCookieJar {
		cookies = new(jar)
	}
	for hop, more := 0, true; more && hop <= maxRedirects; hop++ {
		if hop > 0 {
			reply.First.Body = nil
			redirected()
		}
		if reply.Last = r.send(req, cookies); hop == 0 {
			reply.First = reply.Last
		}
		server.Atomically(func() { req, more = redirect(req, reply.Last) })
	}
	return reply
}

// redirect returns the request that follows a response, if there is one.
func redirect(req wire.Request, resp wire.Response) (next wire.Request, ok bool) {
	from, err := url.Parse(req.URL)
	location := resp.Header.Get("Location")
	if err != nil || req.NoRedirect || resp.Status/100 != 3 || location == "" {
		return req, false
	}
	to, err := from.Parse(location)
	if err != nil || to.Hostname() != from.Hostname() && !(customary.Address{Host: to.Hostname()}).Local() || !strings.HasPrefix(to.Scheme, "http") {
		return req, false
	}
	req.URL = to.String()
	if req.BecomesGet(resp.Status) {
		req.Method, req.Body, req.Header = http.MethodGet, nil, req.Header.Clone()
		req.Header.Del("Content-Type")
	}
	return req, true
}

// send makes one exchange on a new connection. Package http keeps state that outlives a world, so it
// is used only in kernel context.
func (r *rig) send(req wire.Request, cookies *jar) (resp wire.Response) {
	var data bytes.Buffer
	var out *http.Request
	var err error
	server.Atomically(func() {
		if out, err = http.NewRequest(req.Method, req.URL, bytes.NewReader(req.Body)); err != nil {
			return
		}
		for _, name := range slices.Sorted(maps.Keys(req.Header)) {
			out.Header[http.CanonicalHeaderKey(name)] = req.Header[name]
		}
		out.Header.Del("Accept-Encoding")
		out.Host, out.Close = cmp.Or(out.Header.Get("Host"), out.Host), true
		cookies.addTo(out)
		err = out.Write(&data)
	})
	if err != nil {
		return resp
	}
	port := max(0, slices.IndexFunc(r.setup.Ports, func(p wire.Port) bool { return fmt.Sprint(p.Number) == out.URL.Port() }))
	raw := r.roundTrip(r.setup.Ports[port], data.Bytes())
	now := time.Now() //dst:ignore wallclock virtual: it runs in a world
	server.Atomically(func() {
		if in, body := parseResponse(raw, out); in != nil {
			resp = wire.Response{Status: in.StatusCode, Header: in.Header, Body: body}
			cookies.store(out.URL.Path, in.Cookies(), now)
		}
	})
	return resp
}

// parseResponse returns the final response in data, or nil if that is not complete.
func parseResponse(data []byte, req *http.Request) (*http.Response, []byte) {
	for in := bufio.NewReader(bytes.NewReader(data)); ; {
		resp, err := http.ReadResponse(in, req) //nolint:bodyclose // it reads memory
		if err != nil {
			return nil, nil
		}
		body, err := io.ReadAll(resp.Body)
		if err != nil && len(data) < maxResponse {
			return nil, nil
		} else if resp.StatusCode >= http.StatusOK {
			return resp, body
		}
	}
}

// roundTrip writes a request from the service's own host, which reaches loopback ports too, and returns
// all that the service sends. Without a request, it only connects.
func (r *rig) roundTrip(port wire.Port, request []byte) []byte {
	var response bytes.Buffer
	// An error only leaves the response incomplete.
	_ = server.Connect(r.service, server.Endpoint{Port: port.Number}, func(conn io.ReadWriter) error {
		if request == nil {
			return nil
		} else if port.TLS {
			conn = tls.Client(stream{rw: conn}, &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // the service is simulated
		}
		_, _ = conn.Write(request) // the service may respond without reading it all
		_, err := response.ReadFrom(io.LimitReader(conn, maxResponse))
		return err
	})
	return response.Bytes()
}

// A stream is as much of a connection as a TLS client needs to read and write.
type stream struct {
	net.Conn
	rw io.ReadWriter
}

func (s stream) Read(b []byte) (int, error)  { return s.rw.Read(b) }
func (s stream) Write(b []byte) (int, error) { return s.rw.Write(b) }
func (s stream) RemoteAddr() net.Addr        { return &net.TCPAddr{} }

// A jar lists the cookies that responses have set or deleted. Each trial needs a copy, which a
// [cookiejar.Jar] cannot provide, so each request replays the list into a new one.
type jar []setCookie

type setCookie struct {
	url    *url.URL
	cookie *http.Cookie
}

// cookieURL gives all cookies one secure origin, since all requests go to one service.
func cookieURL(path string) *url.URL {
	return &url.URL{Scheme: "https", Host: serviceHost, Path: path}
}

// store adds the cookies of a response. They never expire later, since trials advance the clock.
func (j *jar) store(path string, cookies []*http.Cookie, now time.Time) {
	for _, c := range cookies {
		stored := &http.Cookie{Name: c.Name, Value: c.Value, Quoted: c.Quoted, Path: c.Path}
		expired := c.MaxAge == 0 && !c.Expires.IsZero() && !c.Expires.After(now)
		if expired || c.MaxAge < 0 {
			stored.MaxAge = -1
		}
		*j = append(*j, setCookie{cookieURL(path), stored})
	}
}

// addTo adds the cookies for a request's path, except those that it names itself.
func (j *jar) addTo(req *http.Request) {
	current, _ := cookiejar.New(nil) // it never fails
	for _, set := range *j {
		current.SetCookies(set.url, []*http.Cookie{set.cookie})
	}
	named := func(c *http.Cookie) bool { return len(req.CookiesNamed(c.Name)) > 0 }
	for _, c := range slices.DeleteFunc(current.Cookies(cookieURL(req.URL.Path)), named) {
		req.AddCookie(c)
	}
}
