package inside

import (
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// A proxy is the container's GOPROXY. It passes each request to the launcher.
type proxy struct {
	url string
	out *wire.Sender[wire.Output]

	mu      sync.Mutex
	waiting []chan *wire.Download // by ID
}

func startProxy(out *wire.Sender[wire.Output]) (*proxy, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{url: "http://" + listener.Addr().String(), out: out}
	go http.Serve(listener, p) //nolint:errcheck // it ends with the process
	return p, nil
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := make(chan *wire.Download, 1)
	p.mu.Lock()
	id := len(p.waiting)
	p.waiting = append(p.waiting, response)
	p.mu.Unlock()
	p.out.Send(wire.Output{Module: &wire.Request{ID: id, Path: strings.TrimPrefix(r.URL.Path, "/")}})
	if d := <-response; d.Error != "" {
		// With another status, the go command would not go on to shorter module paths.
		http.Error(w, d.Error, http.StatusNotFound)
	} else {
		_, _ = w.Write(d.Data) // the go command may have ended
	}
}

func (p *proxy) deliver(d *wire.Download) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting[d.ID] <- d
}
