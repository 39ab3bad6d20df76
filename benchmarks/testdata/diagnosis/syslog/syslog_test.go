//go:build dst

package syslog_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"gopkg.in/mcuadros/go-syslog.v2"
)

var control = os.Getenv("CONTROL") != ""

func TestLoginOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("collector", func() error {
			records := make(syslog.LogPartsChannel)
			s := syslog.NewServer()
			s.SetFormat(syslog.RFC5424)
			s.SetHandler(syslog.NewChannelHandler(records))
			if err := errors.Join(s.ListenUDP(":514"), s.ListenTCP(":514"), s.Boot()); err != nil {
				return err
			}
			last := map[string]string{}
			for r := range records {
				action, user, _ := strings.Cut(strings.TrimSpace(fmt.Sprint(r["message"])), " ")
				if action == "login" && last[user] == "logout" {
					w.Fatalf("%s is listed as logged in after leaving", user)
				}
				last[user] = action
			}
			return nil
		})
		time.Sleep(time.Second)
		chaos := w.Chaos(dst.Chaos{})
		w.Host("gateway").Do(func() {
			network := "udp"
			if control {
				network = "tcp"
			}
			for i := range 60 {
				time.Sleep(500 * time.Millisecond)
				c, err := net.Dial(network, "collector:514")
				if err != nil {
					continue
				}
				for _, action := range []string{"login", "logout"} {
					fmt.Fprintf(c, "<38>1 - gateway sshd - - - %s user%d\n", action, i)
					time.Sleep(20 * time.Millisecond)
				}
				c.Close()
			}
		})
		chaos.Wait()
	})
}
