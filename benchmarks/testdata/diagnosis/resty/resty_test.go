//go:build dst

package resty_test

import (
	"crypto/tls"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/go-resty/resty/v2"
)

var control = os.Getenv("CONTROL") != ""

func TestShipments(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var shipped sync.Map
		w.Host("warehouse", func() error {
			l, err := net.Listen("tcp", ":443")
			if err != nil {
				return err
			}
			ship := func(rw http.ResponseWriter, r *http.Request) {
				order := r.FormValue("order")
				if _, again := shipped.LoadOrStore(order, true); again {
					w.Fatalf("order %s has two shipments", order)
				}
				rw.WriteHeader(http.StatusCreated)
			}
			s := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(ship)}}
			s.StartTLS()
			select {}
		})
		chaos := w.Chaos(dst.Chaos{})
		w.Host("shop").Do(func() {
			client := resty.New().SetTimeout(time.Second).SetTLSClientConfig(&tls.Config{InsecureSkipVerify: true})
			if !control {
				client.SetRetryCount(3)
			}
			for i := range 60 {
				time.Sleep(500 * time.Millisecond)
				form := map[string]string{"order": strconv.Itoa(i)}
				if _, err := client.R().SetFormData(form).Post("https://warehouse/shipments"); err != nil {
					log.Print(err)
				}
			}
		})
		chaos.Wait()
	})
}
