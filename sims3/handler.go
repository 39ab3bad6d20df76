package sims3

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/s3op"
	"github.com/dstkit/dst/internal/server/s3store"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// A request takes this long before its effect, and again after it, so that those of clients overlap.
const latency = 5 * time.Millisecond

// The names of the faults follow that of the host. Saved failures hold them.
const (
	errorBefore = " error"
	errorAfter  = " error after a write"
	outage      = " outage"
)

// A failure is an error of the service itself.
type failure struct {
	status int
	code   string
}

var (
	internalError = failure{http.StatusInternalServerError, "InternalError"}
	slowDown      = failure{http.StatusServiceUnavailable, "SlowDown"}
	unavailable   = failure{http.StatusServiceUnavailable, "ServiceUnavailable"}
)

// A handler puts latency and faults in front of a store.
type handler struct {
	w       *dst.World
	name    string
	store   *s3store.Store
	history history

	hasFaults atomic.Bool
	outages   atomic.Int64 // in progress
}

func (h *handler) addFaults() {
	hosts := []string{h.name}
	h.w.AddFault(dst.Fault{Name: h.name + errorBefore, Hosts: hosts})
	h.w.AddFault(dst.Fault{Name: h.name + errorAfter, Hosts: hosts})
	h.w.AddFault(dst.Fault{
		Name:   h.name + outage,
		Hosts:  hosts,
		Inject: func(*dst.Host) { h.outages.Add(1) },
		Heal:   func(*dst.Host) { h.outages.Add(-1) },
	})
	h.hasFaults.Store(true)
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	arrived := time.Now() //dst:ignore wallclock virtual: it runs in a world
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler) // an incomplete upload has no effect
	}
	time.Sleep(latency) //dst:ignore wallclock virtual: it runs in a world
	response := h.perform(r, body, arrived)
	time.Sleep(latency) //dst:ignore wallclock likewise

	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.Status)
	_, _ = w.Write(response.Body) // the client may be gone
}

func (h *handler) perform(r *http.Request, body []byte, arrived time.Time) s3store.Response {
	parsed := s3op.Parse(h.name, r)
	name := parsed.String()
	applies := func(fault string) bool { return h.hasFaults.Load() && h.w.FaultApplies(h.name+fault, name) }
	if h.outages.Load() > 0 {
		return unavailable.response()
	}
	if applies(errorBefore) {
		return h.either(slowDown, internalError).response()
	}
	response := h.store.Serve(parsed, r, body, arrived)
	h.record(parsed, r, response)
	if response.Status == http.StatusNotImplemented {
		detail := fmt.Sprintf("%s %s: %s", r.Method, r.RequestURI, response.Message)
		(*world.World)(h.w).Notice(notice.S3Unsupported, detail, h.name)
	}
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	if !reads && response.Code == "" && applies(errorAfter) {
		return h.either(internalError, unavailable).response()
	}
	return response
}

// either lets the seed alone choose, so that the choice outlasts minimization and edits.
func (h *handler) either(odd, even failure) failure {
	if h.w.Seed()%2 == 1 {
		return odd
	}
	return even
}

func (f failure) response() s3store.Response {
	const format = "<Error><Code>%s</Code><Message>%s</Message></Error>"
	return s3store.Response{
		Status: f.status,
		Header: http.Header{"Content-Type": {"application/xml"}},
		Body:   fmt.Appendf(nil, format, f.code, http.StatusText(f.status)),
	}
}

// record adds a request that the store has performed to the history.
func (h *handler) record(parsed s3op.Request, r *http.Request, response s3store.Response) {
	client, _ := netip.ParseAddrPort(r.RemoteAddr)
	network := h.w.Net()
	now := h.w.Elapsed()
	sched.Enter()
	defer sched.Leave()
	h.history.add(access{request: parsed, host: network.HostAt(client.Addr()), at: now}, response)
}
