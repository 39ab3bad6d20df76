//go:build dst

package addresses

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

var shutdownSeeds = flag.Int("shutdown-seeds", 10, "number of seeds that TestShutdownReplays compares")

const clients = 50

type subscriber struct{ messages chan string }

// A hub streams messages to its clients until the server shuts down.
type hub struct {
	mu          sync.Mutex
	subscribers map[*subscriber]struct{}
	sessions    sync.Map // set of *subscriber
	joined      sync.WaitGroup
}

func (h *hub) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	s := &subscriber{make(chan string, 2)}
	h.mu.Lock()
	h.subscribers[s] = struct{}{}
	h.mu.Unlock()
	h.sessions.Store(s, true)
	defer h.sessions.Delete(s)
	h.joined.Done()
	for message := range s.messages {
		_, _ = fmt.Fprintf(w, "%p: %s\n", s, message) // the client checks what arrives
	}
}

// dismiss sends each subscriber its position in both maps, and ends its stream.
func (h *hub) dismiss() {
	h.mu.Lock()
	defer h.mu.Unlock()
	position := 0
	for s := range h.subscribers {
		position++
		s.messages <- fmt.Sprint("closing ", position)
	}
	for key := range h.sessions.Range {
		s, _ := key.(*subscriber)
		position++
		s.messages <- fmt.Sprint("goodbye ", position)
		close(s.messages)
	}
}

func serve() error {
	h := &hub{subscribers: map[*subscriber]struct{}{}}
	h.joined.Add(clients)
	server := &http.Server{Handler: h, ReadHeaderTimeout: time.Minute}
	done := make(chan error)
	go func() {
		h.joined.Wait()
		h.dismiss()
		time.Sleep(time.Second) // Shutdown then finds idle connections to close
		done <- server.Shutdown(context.Background())
	}()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-done
}

// subscribe returns all that the server sends before it closes the connection.
func subscribe() (string, error) {
	conn, err := new(net.Dialer).DialContext(context.Background(), "tcp", "server:80")
	if err != nil {
		return "", err
	}
	_, sendErr := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: server\r\n\r\n")
	response, err := io.ReadAll(conn)
	return string(response), errors.Join(sendErr, err, conn.Close())
}

func shutdown(t *testing.T) {
	var results []string
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond)})
		w.Host("server", serve)
		time.Sleep(time.Second)
		var received [clients]string
		w.Host("clients").Do(func() {
			var wg sync.WaitGroup
			for i := range clients {
				wg.Go(func() {
					response, err := subscribe()
					if err != nil || !strings.Contains(response, "goodbye") {
						w.Failf("client %d: %q, %v", i, response, err)
					}
					received[i] = fmt.Sprint(response, w.Elapsed())
				})
			}
			wg.Wait()
		})
		sum := crc32.ChecksumIEEE(fmt.Append(nil, received))
		results = append(results, fmt.Sprintf("result of seed %d: fingerprint %#x, responses %#x", w.Seed(), w.Fingerprint(), sum))
	})
	t.Log(strings.Join(results, "\n"))
}

func init() { child.Tests["shutdown"] = shutdown }

func TestChild(t *testing.T) { child.Main(t) }

// TestShutdownReplays compares two processes that collect garbage at different times.
func TestShutdownReplays(t *testing.T) {
	seeds := *shutdownSeeds
	run := func(gogc string) []string {
		env := []string{gogc, "DST_WORKERS=0", fmt.Sprint("DST_SEEDS=", seeds)}
		out := child.RunEnv(t, "shutdown", env, "-test.v", "-test.timeout=20m").Passes(t).Out
		results := regexp.MustCompile(`result of seed .*`).FindAllString(out, -1)
		if len(results) != seeds {
			t.Fatalf("%s: %d seeds ran, want %d", gogc, len(results), seeds)
		}
		return results
	}
	rare, frequent := run("GOGC=400"), run("GOGC=10")
	for i := range rare {
		if rare[i] != frequent[i] {
			t.Errorf("GOGC=400: %s\nGOGC=10: %s", rare[i], frequent[i])
		}
	}
}
