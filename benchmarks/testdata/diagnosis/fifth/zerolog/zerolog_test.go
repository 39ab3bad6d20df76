//go:build dst

package zerolog_test

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/rs/zerolog"
	"github.com/rs/zerolog/diode"
)

var control = os.Getenv("CONTROL") != ""

// An uploader posts each log line to the collector.
type uploader struct{ client http.Client }

func (u *uploader) Write(line []byte) (int, error) {
	resp, err := u.client.Post("http://collector/logs", "application/json", bytes.NewReader(line))
	if err != nil {
		return 0, err
	}
	return len(line), resp.Body.Close()
}

// open puts a ring buffer before the uploader, so that logging never blocks.
func open() (diode.Writer, error) {
	u := new(uploader)
	if control {
		u.client.Timeout = 200 * time.Millisecond
	}
	return diode.NewWriter(u, 16, 0, nil), nil
}

// The service is stopped for a deployment while the collector is frozen.
func TestDeployment(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		collector := w.Host("collector", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		}).WaitTCP(80)
		app := dst.Embed(w.Host("tickets"), open, diode.Writer.Close)
		clients := w.Host("user").Clients(dst.Workload{Clients: 1, Interval: time.Second, Until: 15 * time.Second},
			app.Op("book", func(_ context.Context, c dst.Call, out diode.Writer) error {
				new(zerolog.New(out)).Info().Int("ticket", c.ID).Msg("booked")
				return nil
			}))
		time.Sleep(time.Duration(5+w.Rand().IntN(5)) * time.Second)
		collector.Pause()
		clients.Wait()
		start := time.Now()
		if w.Host("tickets").Stop(); time.Since(start) >= 10*time.Second {
			w.Fatalf("tickets needed SIGKILL")
		}
	})
}
