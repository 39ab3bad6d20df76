//go:build dst

package grab_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/cavaliergopher/grab/v3"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

var control = os.Getenv("CONTROL") != ""

// startMirror serves an image that is replaced by a new release after five seconds.
func startMirror(w *dst.World) *dst.Host {
	w.Net().SetDefault(simnet.Link{Bandwidth: 1_000_000})
	h := w.Host("mirror", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
			release := "1"
			if w.Elapsed() > 5*time.Second {
				release = "2"
			}
			rw.Header().Set("ETag", `"`+release+`"`)
			http.ServeContent(rw, r, "", time.Time{}, strings.NewReader(strings.Repeat(release, 100_000)))
		}))
	})
	time.Sleep(time.Second)
	return h
}

func download(timeout time.Duration) error {
	req, err := grab.NewRequest("/var/lib/latest.img", "http://mirror/latest.img")
	if err != nil {
		return err
	}
	req.NoResume = control
	client := grab.NewClient()
	client.HTTPClient = &http.Client{Timeout: timeout}
	return client.Do(req).Err()
}

func TestImage(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		startMirror(w)
		device := w.Host("device")
		device.Go(func() {
			for download(3*time.Second) != nil {
				time.Sleep(time.Second)
			}
		})
		time.Sleep(time.Duration(w.Rand().IntN(2000)) * time.Millisecond)
		w.Net().Partition([]string{"device"}, []string{"mirror"})
		time.Sleep(6 * time.Second)
		w.Net().Heal()
		time.Sleep(20 * time.Second)
		data, err := device.Disk().ReadFile("/var/lib/latest.img")
		if len(data) != 100_000 || data[0] != data[len(data)-1] {
			w.Failf("the image matches no release (error: %v)", err)
		}
	})
}

func TestUpdateEnds(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		mirror := startMirror(w)
		done := make(chan error, 1)
		w.Host("device").Go(func() {
			var timeout time.Duration
			if control {
				timeout = time.Minute
			}
			done <- download(timeout)
		})
		time.Sleep(time.Duration(w.Rand().IntN(200)) * time.Millisecond)
		mirror.Pause()
		select {
		case <-done:
		case <-time.After(5 * time.Minute):
			w.Failf("the update is still running after five minutes")
		}
	})
}
