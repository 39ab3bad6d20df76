//go:build dst

package goftp_test

import (
	"bytes"
	"io"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/jlaffaye/ftp"
	"goftp.io/server/v2"
	"goftp.io/server/v2/driver/file"
)

var control = os.Getenv("CONTROL") != ""

func serve() error {
	driver, err := file.NewDriver("/var/lib")
	if err != nil {
		return err
	}
	s, err := server.NewServer(&server.Options{
		Driver: driver,
		Port:   21,
		Auth:   &server.SimpleAuth{Name: "user", Password: "test"},
		Perm:   server.NewSimplePerm("root", "root"),
	})
	if err != nil {
		return err
	}
	return s.ListenAndServe()
}

func login(w *dst.World) *ftp.ServerConn {
	c, err := ftp.Dial("files:21")
	if err == nil {
		err = c.Login("user", "test")
	}
	if err != nil {
		w.Fatalf("login: %v", err)
	}
	return c
}

func TestPublishPrices(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(5 * time.Millisecond), Bandwidth: 10e6})
		files := w.Host("files", serve)
		time.Sleep(time.Second)
		prices := bytes.Repeat([]byte("widget,10\n"), 5000)
		w.Host("publisher").Go(func() {
			c := login(w)
			for {
				if control {
					if c.Stor("next.csv", bytes.NewReader(prices)) != nil || c.Rename("next.csv", "prices.csv") != nil {
						return
					}
				} else if c.Stor("prices.csv", bytes.NewReader(prices)) != nil {
					return
				}
				time.Sleep(300 * time.Millisecond)
			}
		})
		time.Sleep(time.Duration(500+w.Rand().IntN(1000)) * time.Millisecond)
		files.Crash()
		files.Restart()
		time.Sleep(time.Second)
		w.Host("shop").Do(func() {
			r, err := login(w).Retr("prices.csv")
			if err != nil {
				w.Fatalf("download: %v", err)
			}
			if got, err := io.ReadAll(r); !bytes.Equal(got, prices) {
				w.Failf("downloaded %d bytes, %v; want %d", len(got), err, len(prices))
			}
		})
	})
}
