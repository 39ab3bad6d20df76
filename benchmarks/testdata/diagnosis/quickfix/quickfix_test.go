//go:build dst

package quickfix_test

import (
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/quickfixgo/quickfix"
	"github.com/quickfixgo/quickfix/store/file"
)

var control = os.Getenv("CONTROL") != ""

// application counts the application messages of a session.
type application struct{ received *atomic.Int64 }

func (application) OnCreate(quickfix.SessionID)                       {}
func (application) OnLogon(id quickfix.SessionID)                     { log.Print("logon ", id) }
func (application) OnLogout(id quickfix.SessionID)                    { log.Print("logout ", id) }
func (application) ToAdmin(*quickfix.Message, quickfix.SessionID)     {}
func (application) ToApp(*quickfix.Message, quickfix.SessionID) error { return nil }
func (application) FromAdmin(*quickfix.Message, quickfix.SessionID) quickfix.MessageRejectError {
	return nil
}
func (a application) FromApp(*quickfix.Message, quickfix.SessionID) quickfix.MessageRejectError {
	a.received.Add(1)
	return nil
}

var session = quickfix.SessionID{BeginString: "FIX.4.2", SenderCompID: "TRADER", TargetCompID: "VENUE"}

func settings(w *dst.World, sender, target string, extra ...string) *quickfix.Settings {
	lines := append([]string{"[DEFAULT]", "SocketAcceptPort=5001", "SocketConnectHost=venue",
		"SocketConnectPort=5001", "HeartBtInt=30", "FileStorePath=/var/lib/fix", "[SESSION]",
		"BeginString=FIX.4.2", "SenderCompID=" + sender, "TargetCompID=" + target}, extra...)
	s, err := quickfix.ParseSettings(strings.NewReader(strings.Join(lines, "\n")))
	if err != nil {
		w.Fatalf("%v", err)
	}
	return s
}

func TestResendHistory(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		open := func() quickfix.MessageStore {
			store, err := file.NewStoreFactory(settings(w, "TRADER", "VENUE")).Create(session)
			if err != nil {
				w.Fatalf("%v", err)
			}
			return store
		}
		trader := w.Host("trader", func() error {
			store := open()
			for n := store.NextSenderMsgSeqNum(); n <= 20; n++ {
				if err := store.SaveMessageAndIncrNextSenderMsgSeqNum(n, fmt.Append(nil, "order ", n)); err != nil {
					return err
				}
				time.Sleep(10 * time.Millisecond)
			}
			return store.Close()
		})
		trader.Disk().SetFaults(simfs.Faults{SyncLatency: simnet.Uniform(time.Millisecond, 3*time.Millisecond)})
		time.Sleep(time.Duration(50+w.Rand().IntN(200)) * time.Millisecond)
		if !control {
			trader.Crash()
			trader.Restart()
		}
		time.Sleep(time.Second)
		trader.Boot(nil)
		trader.Do(func() {
			if got, err := open().GetMessages(1, 20); err != nil || len(got) != 20 {
				w.Failf("got %d messages, %v; want 20", len(got), err)
			}
		})
	})
}

func TestSessionResumes(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := application{new(atomic.Int64)}
		w.Host("venue", func() error {
			s := settings(w, "VENUE", "TRADER")
			acceptor, err := quickfix.NewAcceptor(app, file.NewStoreFactory(s), s, quickfix.NewNullLogFactory())
			if err != nil {
				return err
			}
			if err := acceptor.Start(); err != nil {
				return err
			}
			select {}
		})
		time.Sleep(time.Second)
		trader := w.Host("trader", func() error {
			option := "FileStoreSync=N"
			if control {
				option = "FileStoreSync=Y"
			}
			s := settings(w, "TRADER", "VENUE", option)
			initiator, err := quickfix.NewInitiator(app, file.NewStoreFactory(s), s, quickfix.NewNullLogFactory())
			if err != nil {
				return err
			}
			if err := initiator.Start(); err != nil {
				return err
			}
			select {}
		})
		order := func() {
			m := quickfix.NewMessage()
			m.Header.SetString(35, "D")
			m.Body.SetString(55, "ACME")
			if err := quickfix.SendToTarget(m, session); err != nil {
				w.Fatalf("%v", err)
			}
		}
		time.Sleep(45 * time.Second)
		for range 20 {
			trader.Do(order)
			time.Sleep(100 * time.Millisecond)
		}
		trader.PowerLoss()
		trader.Restart()
		time.Sleep(90 * time.Second)
		trader.Do(order)
		w.Eventually("the venue has all orders", time.Minute, func() error {
			if n := app.received.Load(); n != 21 {
				return fmt.Errorf("got %d, want 21", n)
			}
			return nil
		})
	})
}
