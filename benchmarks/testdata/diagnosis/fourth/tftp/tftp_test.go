//go:build dst

package tftp_test

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/pin/tftp/v3"
)

var control = os.Getenv("CONTROL") != ""

func serve() error {
	return tftp.NewServer(func(_ string, out io.ReaderFrom) error {
		_, err := out.ReadFrom(strings.NewReader("vlan 7\n"))
		return err
	}, nil).ListenAndServe(":69")
}

// A switch fetches its configuration every few seconds, while the server is moved to another machine.
func TestProvisioning(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		server := w.Host("configs", serve).WaitUDP(69)
		connect := func() (*tftp.Client, error) { return tftp.NewClient("configs:69") }
		app := dst.Embed(w.Host("switch"), connect, func(*tftp.Client) error { return nil })
		fetch := func(_ context.Context, _ dst.Call, client *tftp.Client) (err error) {
			if control {
				if client, err = connect(); err != nil {
					return err
				}
			}
			client.SetTimeout(time.Second)
			client.SetRetries(2)
			file, err := client.Receive("switch.cfg", "octet")
			if err != nil {
				return err
			}
			_, err = file.WriteTo(io.Discard)
			return err
		}
		load := dst.Workload{Clients: 1, Interval: 3 * time.Second, Checks: dst.Returns | dst.Recovers}
		clients := w.Host("switch").Clients(load, app.Op("fetch", fetch))
		time.Sleep(time.Duration(5+w.Rand().IntN(10)) * time.Second)
		server.Stop()
		server.ChangeAddr()
		server.Restart()
		clients.Wait()
	})
}
