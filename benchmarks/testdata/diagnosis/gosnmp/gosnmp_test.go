//go:build dst

package gosnmp_test

import (
	"fmt"
	"log"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gosnmp/gosnmp"
)

var control = os.Getenv("CONTROL") != ""

func TestAlarms(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("monitor", func() error {
			tickets := map[string]int{}
			l := gosnmp.NewTrapListener()
			l.Params = gosnmp.Default
			l.OnNewTrap = func(p *gosnmp.SnmpPacket, _ *net.UDPAddr) {
				alarm := fmt.Sprintf("%s", p.Variables[len(p.Variables)-1].Value)
				if tickets[alarm]++; tickets[alarm] > 1 {
					w.Fatalf("%s has %d tickets, want 1", alarm, tickets[alarm])
				}
			}
			return l.Listen("0.0.0.0:162")
		})
		var config dst.Chaos
		if control {
			config.Kinds = dst.Survivable &^ dst.Duplication
		}
		chaos := w.Chaos(config)
		w.Host("switch").Do(func() {
			agent := &gosnmp.GoSNMP{Target: "monitor", Port: 162, Community: "public", Version: gosnmp.Version2c, Timeout: time.Second}
			if err := agent.Connect(); err != nil {
				w.Fatalf("%v", err)
			}
			for i := range 60 {
				time.Sleep(500 * time.Millisecond)
				alarm := gosnmp.SnmpPDU{Name: ".1.3.6.1.4.1.32473.1", Type: gosnmp.OctetString, Value: fmt.Sprint("alarm ", i)}
				if _, err := agent.SendTrap(gosnmp.SnmpTrap{Variables: []gosnmp.SnmpPDU{alarm}}); err != nil {
					log.Print(err)
				}
			}
		})
		chaos.Wait()
	})
}

func TestReload(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("monitor").Do(func() {
			for range 2 {
				l := gosnmp.NewTrapListener()
				l.Params = gosnmp.Default
				go func() {
					if err := l.Listen("0.0.0.0:162"); err != nil {
						w.Failf("listener: %v", err)
					}
				}()
				log.Print("configuration loaded")
				if control {
					<-l.Listening()
				}
				l.Close()
				time.Sleep(time.Second)
			}
		})
	})
}
