//go:build dst

package workload

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
)

// TestUpload checks that an upload either sends the whole file or returns an error.
func TestUpload(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var succeeded atomic.Bool
		w.Host("server", serve)
		w.Host("client", func() error {
			content := make([]byte, 100_000)
			for {
				time.Sleep(2 * time.Second)
				n, err := upload(content)
				if err != nil {
					continue
				}
				if n != int64(len(content)) {
					w.Fatalf("uploaded %d of %d bytes without an error", n, len(content))
				}
				succeeded.Store(true)
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		// SSH has no timeouts, so a dead connection lasts until TCP gives up.
		w.Eventually("the client recovers", 20*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no upload succeeded")
			}
			return nil
		})
	})
}

func upload(content []byte) (int64, error) {
	conn, err := ssh.Dial("tcp", "server:22", &ssh.ClientConfig{
		HostKeyCallback: ssh.InsecureIgnoreHostKey(), Timeout: time.Second,
	})
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	client, err := sftp.NewClient(conn)
	if err != nil {
		return 0, err
	}
	file, err := client.Create("/tmp/report")
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.ReadFrom(bytes.NewReader(content))
}

func serve() error {
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		return err
	}
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(key)
	listener, err := net.Listen("tcp", ":22")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go session(conn, config)
	}
}

func session(conn net.Conn, config *ssh.ServerConfig) {
	defer conn.Close()
	_, channels, global, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(global)
	for offer := range channels {
		channel, requests, err := offer.Accept()
		if err != nil {
			return
		}
		go func() {
			for request := range requests {
				request.Reply(request.Type == "subsystem", nil)
			}
		}()
		if server, err := sftp.NewServer(channel); err == nil {
			server.Serve()
		}
	}
}
