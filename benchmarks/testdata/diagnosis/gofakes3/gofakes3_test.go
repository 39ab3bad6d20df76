//go:build dst

package gofakes3_test

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3afero"
)

var control = os.Getenv("CONTROL") != ""

func serve() error {
	fs, err := s3afero.FsPath("/var/lib/s3", s3afero.FsPathCreateAll)
	if err != nil {
		return err
	}
	backend, err := s3afero.MultiBucket(fs)
	if err != nil {
		return err
	}
	s3 := gofakes3.New(backend, gofakes3.WithAutoBucket(true))
	return (&http.Server{Handler: s3.Server(), ReadTimeout: 5 * time.Second}).ListenAndServe()
}

func call(method, key, body string) (string, error) {
	req, err := http.NewRequest(method, "http://s3/data/"+key, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := (&http.Client{Timeout: 5 * time.Second}).Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", errors.New(resp.Status)
	}
	data, err := io.ReadAll(resp.Body)
	return string(data), err
}

func TestListBucket(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("s3", serve)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.Loss, Until: 10 * time.Second})
		if control {
			chaos.Stop()
		}
		w.Host("client").Do(func() {
			for i := range 40 {
				time.Sleep(250 * time.Millisecond)
				if _, err := call("PUT", fmt.Sprint("report", i), "totals"); err != nil {
					log.Print(err)
				}
			}
			chaos.Wait()
			time.Sleep(time.Second)
			if _, err := call("GET", "", ""); err != nil {
				w.Failf("list: %v", err)
			}
		})
	})
}

func TestBackup(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(10*time.Millisecond, 12*time.Millisecond), Bandwidth: 5e6})
		w.Host("s3", serve)
		time.Sleep(time.Second)
		backup := strings.Repeat("row\n", 15000)
		w.Host("db").Go(func() {
			for range 5 {
				if _, err := call("PUT", "backup", backup); err != nil {
					log.Print(err)
					return
				}
				time.Sleep(500 * time.Millisecond)
			}
		})
		time.Sleep(time.Duration(500+w.Rand().IntN(2000)) * time.Millisecond)
		if !control {
			w.Net().Partition([]string{"db"})
		}
		time.Sleep(20 * time.Second)
		w.Host("standby").Do(func() {
			if got, err := call("GET", "backup", ""); got != backup {
				w.Failf("restored %d bytes, %v; want %d", len(got), err, len(backup))
			}
		})
	})
}
