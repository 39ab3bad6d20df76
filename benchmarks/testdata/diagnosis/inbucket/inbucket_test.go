//go:build dst

package inbucket_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/smtp"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/inbucket/inbucket/v3/pkg/config"
	"github.com/inbucket/inbucket/v3/pkg/server"
	"github.com/inbucket/inbucket/v3/pkg/storage"
	"github.com/inbucket/inbucket/v3/pkg/storage/file"
)

var control = os.Getenv("CONTROL") != ""

// start boots Inbucket with its file store. Like the command, it exits if a service fails.
func start(w *dst.World, env ...string) *dst.Host {
	host := w.Host("mail", func() error {
		storage.Constructors["file"] = file.New
		conf, err := config.Process()
		if err != nil {
			return err
		}
		services, err := server.FullAssembly(conf)
		if err != nil {
			return err
		}
		services.Start(context.Background(), func() {})
		<-services.Notify()
		log.Fatal("shutting down")
		return nil
	})
	host.Env(append(env, "INBUCKET_STORAGE_TYPE=file", "INBUCKET_STORAGE_PARAMS=path:/var/lib/inbucket")...)
	time.Sleep(time.Second)
	return host
}

func send(n int) error {
	body := fmt.Appendf(nil, "From: shop@example.com\r\nSubject: order %d\r\n\r\nThank you.\r\n", n)
	return smtp.SendMail("mail:2500", nil, "shop@example.com", []string{"ann@example.com"}, body)
}

func checkMailbox(w *dst.World, want int) {
	resp, err := http.Get("http://mail:9000/api/v1/mailbox/ann")
	if err != nil {
		w.Fatalf("%v", err)
	}
	defer resp.Body.Close()
	var list []struct{ ID string }
	if err := json.NewDecoder(resp.Body).Decode(&list); err != nil || len(list) < want {
		w.Failf("mailbox: %s with %d messages, want %d", resp.Status, len(list), want)
	}
}

func TestMailboxListing(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		start(w)
		kinds := dst.Crashes | dst.Pauses | dst.SlowDisks | dst.SlowLinks
		if control {
			kinds &^= dst.Crashes
		}
		chaos := w.Chaos(dst.Chaos{Kinds: kinds, Until: 10 * time.Second})
		w.Host("shop").Do(func() {
			accepted := 0
			for i := range 30 {
				if send(i) == nil {
					accepted++
				}
				time.Sleep(300 * time.Millisecond)
			}
			chaos.Wait()
			time.Sleep(time.Second)
			checkMailbox(w, accepted)
		})
	})
}

func TestAcceptedMail(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		mail, shop := start(w), w.Host("shop")
		shop.Do(func() {
			for i := range 6 {
				if err := send(i); err != nil {
					w.Fatalf("%v", err)
				}
				time.Sleep(2 * time.Second)
			}
		})
		if !control {
			mail.PowerLoss()
		}
		mail.Restart()
		time.Sleep(time.Second)
		shop.Do(func() { checkMailbox(w, 6) })
	})
}

func TestDeployment(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		addr := "10.0.0.25:1100"
		if control {
			addr = "0.0.0.0:1100"
		}
		start(w, "INBUCKET_POP3_ADDR="+addr)
		w.Eventually("mail is accepted", 10*time.Second, func() (err error) {
			w.Host("shop").Do(func() { err = send(0) })
			return err
		})
	})
}
