//go:build dst

package mistakes_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
)

var (
	errNotFound = errors.New("not found")
	errConflict = errors.New("conflict")
	errBusy     = errors.New("too many requests")
)

// An endpoint handles a request that has one parameter.
type endpoint func(ctx context.Context, id int) error

// routes is an HTTP handler that gives each request two seconds.
type routes map[string]endpoint

func (rs routes) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	handle := rs[strings.TrimPrefix(r.URL.Path, "/")]
	id, err := strconv.Atoi(r.URL.Query().Get("id"))
	if handle == nil || err != nil {
		http.NotFound(rw, r)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), 2*time.Second)
	defer cancel()
	switch err := handle(ctx, id); {
	case errors.Is(err, errNotFound):
		http.Error(rw, err.Error(), http.StatusNotFound)
	case errors.Is(err, errConflict):
		http.Error(rw, err.Error(), http.StatusConflict)
	case errors.Is(err, errBusy):
		http.Error(rw, err.Error(), http.StatusTooManyRequests)
	case err != nil:
		http.Error(rw, err.Error(), http.StatusInternalServerError)
	}
}

func newServer(h http.Handler) *http.Server {
	return &http.Server{Handler: h, ReadHeaderTimeout: 3 * time.Second}
}

// serve runs srv on port 80 until SIGTERM, and then stops it gracefully.
func serve(srv *http.Server) error {
	term, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	failed := make(chan error, 1)
	go func() { failed <- srv.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-term.Done():
		return shutdown(srv)
	}
}

func shutdown(srv *http.Server) error {
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second)
	defer cancel()
	return srv.Shutdown(ctx)
}

// startHTTP starts a server that calls setup at each boot.
func startHTTP(w *dst.World, host string, setup func() http.Handler) {
	w.Host(host, func() error { return serve(newServer(setup())) }).WaitTCP(80)
}

// startEndpoint starts the host api with one route, and returns the operation that requests it.
func startEndpoint(w *dst.World, route string, handle endpoint) dst.Op {
	startHTTP(w, "api", func() http.Handler { return routes{route: handle} })
	return op(route)
}

// work takes as long as a small query.
func work(ctx context.Context, _ int) error { return sleep(ctx, 10*time.Millisecond) }

func startBackend(w *dst.World) {
	startHTTP(w, "backend", func() http.Handler { return routes{"item": work} })
}

func callBackend(ctx context.Context, id int) error { return request(ctx, "backend/item", id) }

// startTCP starts a server on port 7 that closes each connection when handle returns.
func startTCP(w *dst.World, host string, handle func(net.Conn)) {
	w.Host(host, func() error {
		l, err := net.Listen("tcp", ":7")
		if err != nil {
			return err
		}
		for {
			c, err := l.Accept()
			if err != nil {
				return err
			}
			go func() {
				defer closeQuietly(c)
				handle(c)
			}()
		}
	}).WaitTCP(7)
}

func startEcho(w *dst.World) { startTCP(w, "echo", echo) }

// echo returns each line to its sender.
func echo(c net.Conn) {
	for lines := bufio.NewScanner(c); lines.Scan(); {
		time.Sleep(5 * time.Millisecond)
		if _, err := fmt.Fprintln(c, lines.Text()); err != nil {
			return
		}
	}
}

func dial(ctx context.Context, network, host string) (net.Conn, error) {
	d := net.Dialer{Timeout: 2 * time.Second}
	return d.DialContext(ctx, network, host+":7")
}

// exchange sends a line, and waits for one until the deadline of ctx.
func exchange(ctx context.Context, c net.Conn, line string) error {
	deadline, _ := ctx.Deadline()
	if err := c.SetDeadline(deadline); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(c, line); err != nil {
		return err
	}
	_, err := bufio.NewReaderSize(c, 64).ReadString('\n')
	return err
}

// ping returns an operation that exchanges a line on a new connection.
func ping(network, host string) dst.Op {
	return dst.Op{Name: "ping", Do: func(ctx context.Context, _ dst.Call) error {
		c, err := dial(ctx, network, host)
		if err != nil {
			return err
		}
		defer closeQuietly(c)
		return exchange(ctx, c, "PING")
	}}
}
